package dev.weir.client.protocol;

import dev.weir.client.ids.EighthGrant;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.BulkProgress;
import dev.weir.messages.ChannelNames;
import dev.weir.messages.ChannelPage;
import dev.weir.messages.Channels;
import dev.weir.messages.DeleteBulk;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Found;
import dev.weir.messages.History;
import dev.weir.messages.ImportDeletions;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The body layouts of all replies, as listed in {@code docs/chat/protocol.md}. */
final class ReplyLayouts {

  static final BodyLayout.Table TABLE =
      new BodyLayout.Table(
          List.of(
              new BodyLayout<>(
                  129, Reply.Welcome.class, ReplyLayouts::welcome, ReplyLayouts::welcome),
              new BodyLayout<>(
                  130, Reply.Pong.class, (sink, pong) -> {}, source -> new Reply.Pong()),
              new BodyLayout<>(
                  131,
                  Reply.Named.class,
                  (sink, named) -> sink.i64(named.id().value()),
                  source -> new Reply.Named(MessageFields.readId(source))),
              new BodyLayout<>(
                  132, Reply.Refused.class, ReplyLayouts::refused, ReplyLayouts::refused),
              new BodyLayout<>(
                  133,
                  Reply.Table.class,
                  (sink, reply) -> RangeTableFields.write(sink, reply.table()),
                  source -> new Reply.Table(RangeTableFields.read(source))),
              new BodyLayout<>(134, Reply.Leased.class, ReplyLayouts::leased, ReplyLayouts::leased),
              new BodyLayout<>(135, Reply.Ditto.class, ReplyLayouts::ditto, ReplyLayouts::ditto),
              new BodyLayout<>(
                  136, Reply.LeasedEighth.class, ReplyLayouts::eighth, ReplyLayouts::eighth),
              new BodyLayout<>(144, Page.class, ReplyLayouts::page, ReplyLayouts::page),
              new BodyLayout<>(145, Found.class, ReplyLayouts::found, ReplyLayouts::found),
              new BodyLayout<>(
                  146, Acknowledged.class, (sink, done) -> {}, source -> new Acknowledged()),
              new BodyLayout<>(
                  147, BulkProgress.class, ReplyLayouts::progress, ReplyLayouts::progress),
              new BodyLayout<>(
                  148, ChannelPage.class, ReplyLayouts::channelPage, ReplyLayouts::channelPage),
              new BodyLayout<>(
                  149, ImportDeletions.class, ReplyLayouts::deletions, ReplyLayouts::deletions),
              new BodyLayout<>(
                  150,
                  ChannelNames.class,
                  (sink, answer) -> ChannelFields.writeNames(sink, answer.names()),
                  source -> new ChannelNames(ChannelFields.readNames(source)))));

  private ReplyLayouts() {}

  private static void welcome(FieldSink sink, Reply.Welcome welcome) {
    sink.u8(welcome.version());
    sink.u32(welcome.maxInFlight());
    sink.text(welcome.node().name());
    sink.text(welcome.region().name());
  }

  private static Reply.Welcome welcome(FieldSource source) {
    int version = source.u8();
    int maxInFlight = source.count32();
    return new Reply.Welcome(
        version, new NodeId(source.text()), new Region(source.text()), maxInFlight);
  }

  private static void refused(FieldSink sink, Reply.Refused refused) {
    sink.u16(refused.code().number());
    sink.u32(refused.retryAfter().toMillis());
    sink.text(refused.message());
  }

  private static Reply.Refused refused(FieldSource source) {
    int number = source.u16();
    Duration retryAfter = Duration.ofMillis(source.u32());
    String message = source.text();
    return ErrorCode.of(number)
        .map(code -> new Reply.Refused(code, message, retryAfter))
        .orElseGet(() ->
            new Reply.Refused(
                ErrorCode.INTERNAL, "error %d: %s".formatted(number, message), retryAfter));
  }

  private static void leased(FieldSink sink, Reply.Leased leased) {
    MessageFields.writeLease(sink, leased.lease());
    sink.u32(leased.left().toMillis());
  }

  private static Reply.Leased leased(FieldSource source) {
    return new Reply.Leased(MessageFields.readLease(source), Duration.ofMillis(source.u32()));
  }

  private static void eighth(FieldSink sink, Reply.LeasedEighth leased) {
    MessageFields.writeLease(sink, leased.grant().lease());
    sink.u8(leased.grant().eighth());
    sink.u32(leased.grant().left().toMillis());
  }

  private static Reply.LeasedEighth eighth(FieldSource source) {
    return new Reply.LeasedEighth(
        new EighthGrant(
            MessageFields.readLease(source), source.u8(), Duration.ofMillis(source.u32())));
  }

  private static void ditto(FieldSink sink, Reply.Ditto ditto) {
    sink.u32(ditto.ids().size());
    ditto.ids().forEach(sink::i64);
  }

  private static Reply.Ditto ditto(FieldSource source) {
    return new Reply.Ditto(source.list(Reply.Ditto.MAX_IDS, Long.BYTES, FieldSource::i64));
  }

  private static void page(FieldSink sink, Page page) {
    pageHead(sink, page, page.messages().size());
    page.messages().forEach(message -> MessageFields.writeMessage(sink, message));
  }

  /** Writes the fields that precede a page's messages. */
  static void pageHead(FieldSink sink, Page page, int count) {
    sink.flag(page.partial());
    sink.flag(page.older().isPresent());
    page.older().ifPresent(older -> sink.i64(older.id().value()));
    sink.flag(page.newer().isPresent());
    page.newer().ifPresent(newer -> sink.i64(newer.id().value()));
    sink.u32(count);
  }

  private static Page page(FieldSource source) {
    boolean partial = source.flag();
    Optional<Slice.Before> older =
        source.flag()
            ? Optional.of(new Slice.Before(MessageFields.readId(source)))
            : Optional.empty();
    Optional<Slice.After> newer =
        source.flag()
            ? Optional.of(new Slice.After(MessageFields.readId(source)))
            : Optional.empty();
    return new Page(
        source.list(History.MAX_LIMIT, MessageFields.MIN_MESSAGE, MessageFields::readMessage),
        older,
        newer,
        partial);
  }

  private static void found(FieldSink sink, Found found) {
    sink.flag(found.message().isPresent());
    found.message().ifPresent(message -> MessageFields.writeMessage(sink, message));
  }

  private static Found found(FieldSource source) {
    return new Found(
        source.flag() ? Optional.of(MessageFields.readMessage(source)) : Optional.empty());
  }

  private static void progress(FieldSink sink, BulkProgress progress) {
    sink.flag(progress.rest().isPresent());
    progress.rest().ifPresent(rest -> MessageFields.writeDeleteBulk(sink, rest));
  }

  private static BulkProgress progress(FieldSource source) {
    Optional<DeleteBulk> rest =
        source.flag() ? Optional.of(MessageFields.readDeleteBulk(source)) : Optional.empty();
    return new BulkProgress(rest);
  }

  private static void channelPage(FieldSink sink, ChannelPage page) {
    sink.flag(page.next().isPresent());
    page.next().ifPresent(next -> sink.i64(next.value()));
    ChannelFields.writeList(sink, page.channels());
  }

  private static ChannelPage channelPage(FieldSource source) {
    Optional<ChannelId> next =
        source.flag() ? Optional.of(new ChannelId(source.i64())) : Optional.empty();
    return new ChannelPage(ChannelFields.readList(source, Channels.MAX_LIMIT), next);
  }

  private static void deletions(FieldSink sink, ImportDeletions deletions) {
    sink.flag(deletions.below().isPresent());
    deletions.below().ifPresent(below -> sink.i64(below.value()));
    sink.u32(deletions.ids().size());
    deletions.ids().forEach(id -> sink.i64(id.value()));
  }

  private static ImportDeletions deletions(FieldSource source) {
    Optional<MessageId> below =
        source.flag() ? Optional.of(MessageFields.readId(source)) : Optional.empty();
    return new ImportDeletions(
        below, source.list(ImportDeletions.MAX_IDS, MessageFields.ID, MessageFields::readId));
  }
}
