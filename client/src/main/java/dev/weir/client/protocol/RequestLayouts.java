package dev.weir.client.protocol;

import dev.weir.messages.Append;
import dev.weir.messages.AppendAll;
import dev.weir.messages.AppendBatches;
import dev.weir.messages.ChannelNames;
import dev.weir.messages.Channels;
import dev.weir.messages.Delete;
import dev.weir.messages.DeleteBulk;
import dev.weir.messages.Edit;
import dev.weir.messages.FindUsedChannels;
import dev.weir.messages.Get;
import dev.weir.messages.GetChannelNames;
import dev.weir.messages.History;
import dev.weir.messages.ImportChannels;
import dev.weir.messages.ImportInto;
import dev.weir.messages.ImportProgress;
import dev.weir.messages.MessageId;
import dev.weir.messages.NameChannels;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/** The body layouts of all requests, as listed in {@code docs/chat/protocol.md}. */
final class RequestLayouts {

  static final int HELLO = 1;

  static final BodyLayout.Table TABLE =
      new BodyLayout.Table(
          List.of(
              new BodyLayout<>(
                  HELLO, Query.Hello.class, RequestLayouts::hello, RequestLayouts::hello),
              new BodyLayout<>(2, Query.Ping.class, (sink, ping) -> {}, source -> new Query.Ping()),
              new BodyLayout<>(
                  3,
                  Query.NameMessage.class,
                  (sink, name) -> sink.i64(name.seenMicros()),
                  source -> new Query.NameMessage(source.i64())),
              new BodyLayout<>(
                  4, Query.FollowTable.class, RequestLayouts::follow, RequestLayouts::follow),
              new BodyLayout<>(
                  5, Query.LeaseWorker.class, RequestLayouts::lease, RequestLayouts::lease),
              new BodyLayout<>(
                  6,
                  Query.Authenticate.class,
                  (sink, authenticate) -> sink.bytes(authenticate.credentials()),
                  source -> new Query.Authenticate(source.bytes())),
              new BodyLayout<>(
                  7,
                  Query.ReturnWorker.class,
                  RequestLayouts::returnWorker,
                  RequestLayouts::returnWorker),
              new BodyLayout<>(16, History.class, RequestLayouts::history, RequestLayouts::history),
              new BodyLayout<>(17, Get.class, RequestLayouts::get, RequestLayouts::get),
              new BodyLayout<>(18, Append.class, RequestLayouts::append, RequestLayouts::append),
              new BodyLayout<>(
                  19, AppendAll.class, RequestLayouts::appendAll, RequestLayouts::appendAll),
              new BodyLayout<>(20, Edit.class, RequestLayouts::edit, RequestLayouts::edit),
              new BodyLayout<>(21, Delete.class, RequestLayouts::delete, RequestLayouts::delete),
              new BodyLayout<>(
                  22,
                  DeleteBulk.class,
                  MessageFields::writeDeleteBulk,
                  MessageFields::readDeleteBulk),
              new BodyLayout<>(
                  23, Channels.class, RequestLayouts::channels, RequestLayouts::channels),
              new BodyLayout<>(
                  24, ImportInto.class, RequestLayouts::importInto, RequestLayouts::importInto),
              new BodyLayout<>(
                  25,
                  ImportProgress.class,
                  RequestLayouts::importProgress,
                  RequestLayouts::importProgress),
              new BodyLayout<>(
                  26,
                  ImportChannels.class,
                  RequestLayouts::importChannels,
                  RequestLayouts::importChannels),
              new BodyLayout<>(
                  27,
                  NameChannels.class,
                  (sink, request) -> ChannelFields.writeNames(sink, request.names()),
                  source -> new NameChannels(ChannelFields.readNames(source))),
              new BodyLayout<>(
                  28,
                  GetChannelNames.class,
                  (sink, request) -> ChannelFields.writeList(sink, request.channels()),
                  source ->
                      new GetChannelNames(
                          ChannelFields.readList(source, ChannelNames.MAX_CHANNELS))),
              new BodyLayout<>(
                  29, AppendBatches.class, RequestLayouts::batches, RequestLayouts::batches),
              new BodyLayout<>(
                  30,
                  FindUsedChannels.class,
                  (sink, request) -> ChannelFields.writeList(sink, request.channels()),
                  source ->
                      new FindUsedChannels(
                          ChannelFields.readList(source, FindUsedChannels.MAX_CHANNELS)))));

  private static final int NEWEST = 0;
  private static final int BEFORE = 1;
  private static final int AFTER = 2;
  private static final int AROUND = 3;
  private static final int SINCE = 4;

  private RequestLayouts() {}

  private static void hello(FieldSink sink, Query.Hello hello) {
    sink.u8(hello.minVersion());
    sink.u8(hello.maxVersion());
    sink.bytes(hello.credentials());
    sink.text(hello.client());
  }

  private static Query.Hello hello(FieldSource source) {
    return new Query.Hello(source.u8(), source.u8(), source.bytes(), source.text());
  }

  private static void follow(FieldSink sink, Query.FollowTable follow) {
    sink.flag(follow.known().isPresent());
    follow.known().ifPresent(known -> RangeTableFields.writeEpoch(sink, known));
  }

  private static Query.FollowTable follow(FieldSource source) {
    return new Query.FollowTable(
        source.flag() ? Optional.of(RangeTableFields.readEpoch(source)) : Optional.empty());
  }

  private static void lease(FieldSink sink, Query.LeaseWorker lease) {
    uuid(sink, lease.holder());
    sink.flag(lease.kept().isPresent());
    lease.kept().ifPresent(sink::u16);
  }

  private static Query.LeaseWorker lease(FieldSource source) {
    UUID holder = uuid(source);
    return new Query.LeaseWorker(
        holder, source.flag() ? OptionalInt.of(source.u16()) : OptionalInt.empty());
  }

  private static void returnWorker(FieldSink sink, Query.ReturnWorker back) {
    sink.i64(back.holder().getMostSignificantBits());
    sink.i64(back.holder().getLeastSignificantBits());
    MessageFields.writeLease(sink, back.rest());
  }

  private static Query.ReturnWorker returnWorker(FieldSource source) {
    return new Query.ReturnWorker(
        new UUID(source.i64(), source.i64()), MessageFields.readLease(source));
  }

  private static void history(FieldSink sink, History request) {
    sink.i64(request.channel().value());
    sink.u32(request.limit());
    Slice slice = request.slice();
    if (slice instanceof Slice.Before before) {
      sink.u8(BEFORE);
      sink.i64(before.id().value());
    } else if (slice instanceof Slice.After after) {
      sink.u8(AFTER);
      sink.i64(after.id().value());
    } else if (slice instanceof Slice.Around around) {
      sink.u8(AROUND);
      sink.i64(around.id().value());
    } else if (slice instanceof Slice.Since since) {
      sink.u8(SINCE);
      sink.i64(since.id().value());
    } else {
      sink.u8(NEWEST);
    }
  }

  private static History history(FieldSource source) {
    ChannelId channel = new ChannelId(source.i64());
    int limit = source.count32();
    int kind = source.u8();
    Slice slice =
        switch (kind) {
          case NEWEST -> Slice.newest();
          case BEFORE -> Slice.before(MessageFields.readId(source));
          case AFTER -> Slice.after(MessageFields.readId(source));
          case AROUND -> Slice.around(MessageFields.readId(source));
          case SINCE -> Slice.since(MessageFields.readId(source));
          default -> throw source.malformed("slice %d does not exist".formatted(kind));
        };
    return new History(channel, slice, limit);
  }

  private static void get(FieldSink sink, Get request) {
    sink.i64(request.channel().value());
    sink.i64(request.id().value());
  }

  private static Get get(FieldSource source) {
    return new Get(new ChannelId(source.i64()), MessageFields.readId(source));
  }

  private static void append(FieldSink sink, Append request) {
    sink.i64(request.channel().value());
    sink.i64(request.id().value());
    sink.i64(request.author());
    MessageFields.writeBody(sink, request.body());
  }

  private static Append append(FieldSource source) {
    return new Append(
        new ChannelId(source.i64()),
        MessageFields.readId(source),
        source.i64(),
        MessageFields.readBody(source));
  }

  private static void appendAll(FieldSink sink, AppendAll request) {
    sink.i64(request.channel().value());
    MessageFields.writeMessages(sink, request.messages());
  }

  private static AppendAll appendAll(FieldSource source) {
    return new AppendAll(
        new ChannelId(source.i64()),
        source.list(AppendAll.MAX_MESSAGES, MessageFields.MIN_MESSAGE, MessageFields::readMessage));
  }

  private static void batches(FieldSink sink, AppendBatches request) {
    sink.u32(request.batches().size());
    request.batches().forEach(batch -> appendAll(sink, batch));
  }

  private static AppendBatches batches(FieldSource source) {
    return new AppendBatches(
        source.list(
            AppendBatches.MAX_BATCHES, Long.BYTES + Integer.BYTES, RequestLayouts::appendAll));
  }

  private static void edit(FieldSink sink, Edit request) {
    sink.i64(request.channel().value());
    sink.i64(request.id().value());
    sink.i64(request.atMicros());
    MessageFields.writeBody(sink, request.body());
  }

  private static Edit edit(FieldSource source) {
    ChannelId channel = new ChannelId(source.i64());
    MessageId id = MessageFields.readId(source);
    long atMicros = source.i64();
    return new Edit(channel, id, MessageFields.readBody(source), atMicros);
  }

  private static void delete(FieldSink sink, Delete request) {
    sink.i64(request.channel().value());
    sink.i64(request.id().value());
    sink.i64(request.atMicros());
  }

  private static Delete delete(FieldSource source) {
    return new Delete(new ChannelId(source.i64()), MessageFields.readId(source), source.i64());
  }

  private static void channels(FieldSink sink, Channels request) {
    sink.u32(request.limit());
    sink.flag(request.after().isPresent());
    request.after().ifPresent(after -> sink.i64(after.value()));
  }

  private static Channels channels(FieldSource source) {
    int limit = source.count32();
    Optional<ChannelId> after =
        source.flag() ? Optional.of(new ChannelId(source.i64())) : Optional.empty();
    return new Channels(after, limit);
  }

  private static void importInto(FieldSink sink, ImportInto request) {
    sink.i64(request.channel().value());
    uuid(sink, request.importId());
    sink.i64(request.from().value());
  }

  private static ImportInto importInto(FieldSource source) {
    return new ImportInto(new ChannelId(source.i64()), uuid(source), MessageFields.readId(source));
  }

  private static void importProgress(FieldSink sink, ImportProgress request) {
    uuid(sink, request.importId());
    sink.flag(request.previous().isPresent());
    request.previous().ifPresent(previous -> uuid(sink, previous));
    sink.i64(request.done());
    sink.flag(request.running());
  }

  private static ImportProgress importProgress(FieldSource source) {
    UUID importId = uuid(source);
    Optional<UUID> previous = source.flag() ? Optional.of(uuid(source)) : Optional.empty();
    return new ImportProgress(importId, previous, source.i64(), source.flag());
  }

  private static void importChannels(FieldSink sink, ImportChannels request) {
    uuid(sink, request.importId());
    ChannelFields.writeList(sink, request.channels());
  }

  private static ImportChannels importChannels(FieldSource source) {
    return new ImportChannels(
        uuid(source), ChannelFields.readList(source, ImportChannels.MAX_CHANNELS));
  }

  private static void uuid(FieldSink sink, UUID uuid) {
    sink.i64(uuid.getMostSignificantBits());
    sink.i64(uuid.getLeastSignificantBits());
  }

  private static UUID uuid(FieldSource source) {
    return new UUID(source.i64(), source.i64());
  }
}
