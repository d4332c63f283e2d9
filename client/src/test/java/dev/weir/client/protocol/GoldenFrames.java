package dev.weir.client.protocol;

import dev.weir.client.ids.EighthGrant;
import dev.weir.client.ids.WorkerLease;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.Answer;
import dev.weir.messages.Append;
import dev.weir.messages.AppendAll;
import dev.weir.messages.AppendBatches;
import dev.weir.messages.Body;
import dev.weir.messages.BulkProgress;
import dev.weir.messages.ChannelNames;
import dev.weir.messages.ChannelPage;
import dev.weir.messages.Channels;
import dev.weir.messages.Degraded;
import dev.weir.messages.Delete;
import dev.weir.messages.DeleteBulk;
import dev.weir.messages.Durability;
import dev.weir.messages.Edit;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Explanation;
import dev.weir.messages.FindUsedChannels;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.GetChannelNames;
import dev.weir.messages.History;
import dev.weir.messages.ImportChannels;
import dev.weir.messages.ImportDeletions;
import dev.weir.messages.ImportInto;
import dev.weir.messages.ImportProgress;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.NameChannels;
import dev.weir.messages.Page;
import dev.weir.messages.Payload;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Receipt;
import dev.weir.messages.Request;
import dev.weir.messages.Slice;
import dev.weir.messages.Token;
import dev.weir.messages.Tokens;
import dev.weir.messages.TraceContext;
import dev.weir.topology.ChannelId;
import dev.weir.topology.Epoch;
import dev.weir.topology.Member;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import dev.weir.topology.Region;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;

/** One named frame of each type, for the golden bytes and the protocol document's examples. */
final class GoldenFrames {

  private static final ChannelId CHANNEL = new ChannelId(42);
  private static final MessageId ID = MessageId.of(1_700_000_000_000L, 1, 17, 3);
  private static final MessageId OLD_ID = MessageId.of(1_000_000_000_000L, 0, 511, 0);
  private static final long LATER = 1_700_000_000_000_001L;
  private static final Body BODY = new Body("héllo 👋", Payload.of(new byte[] {1, 2, 3}));
  private static final RangeTable TABLE =
      RangeTable.of(
          new Region("eu"),
          new Epoch(9, new NodeId("eu-1")),
          List.of(member("eu-1", 7400), member("eu-2", 7401)),
          new int[] {0, 1, 1},
          new int[] {1, 0, -1});
  private static final long CLOCK = 1_700_000_000_123_456L;

  private static final Token TOKEN = new Token(1, 77, CLOCK - 1);
  private static final Receipt RECEIPT =
      new Receipt(
          Optional.of(TOKEN),
          Optional.of(new Degraded(Degraded.Reason.OTHER_REGION, 2, CLOCK - 2)),
          Optional.of(
              new Explanation(
                  List.of(
                      new Explanation.Step(
                          new NodeId("eu-2"),
                          Optional.of(new NodeId("eu-1")),
                          Optional.of(TABLE.epoch()),
                          Explanation.Role.FOLLOWED,
                          250,
                          1_000,
                          ""),
                      new Explanation.Step(
                          new NodeId("eu-1"),
                          Optional.empty(),
                          Optional.empty(),
                          Explanation.Role.ALONE,
                          0,
                          1,
                          "LOCAL_QUORUM")))));

  private static final Map<String, FrameWithFeatures> ALL = new GoldenFrames().byName;

  private final Map<String, FrameWithFeatures> byName = new LinkedHashMap<>();

  private GoldenFrames() {
    requests();
    imports();
    channelNames();
    bulkImport();
    replies();
    handshakes();
    workers();
  }

  /** Worker lease frames. */
  private void workers() {
    request("lease-for-node", new Query.LeaseForNode(new UUID(1, 2), OptionalInt.of(17)));
    request(
        "return-worker",
        new Query.ReturnWorker(new UUID(1, 2), new WorkerLease(1, 17, LATER, LATER + 1)));
    UUID holder = new UUID(1, 2);
    WorkerLease lease = new WorkerLease(1, 17, LATER, LATER + 1);
    request(
        "lease-eighth", new Query.LeaseEighth(holder, OptionalInt.empty(), OptionalInt.empty()));
    request(
        "lease-eighth-kept", new Query.LeaseEighth(holder, OptionalInt.of(17), OptionalInt.of(5)));
    request("return-eighth", new Query.ReturnEighth(holder, lease, 5));
    reply(
        "leased-eighth", new Reply.LeasedEighth(new EighthGrant(lease, 5, Duration.ofSeconds(60))));
  }

  private void handshakes() {
    Set<Feature> ditto = Set.of(Feature.DITTO);
    byName.put("hello-features", new FrameWithFeatures(byName.get("hello").frame(), ditto));
    byName.put("welcome-features", new FrameWithFeatures(byName.get("welcome").frame(), ditto));
  }

  private void requests() {
    request("hello", new Query.Hello(1, 1, Payload.of(new byte[] {9, 9}), "java"));
    request("ping", new Query.Ping());
    request("authenticate", new Query.Authenticate(Payload.of(new byte[] {9, 9})));
    request("name-message", new Query.NameMessage(LATER));
    request("follow-table", new Query.FollowTable(Optional.empty()));
    request("follow-table-known", new Query.FollowTable(Optional.of(TABLE.epoch())));
    request("lease-worker", new Query.LeaseWorker(new UUID(1, 2), OptionalInt.empty()));
    request("lease-worker-kept", new Query.LeaseWorker(new UUID(1, 2), OptionalInt.of(17)));
    ask("history-newest", new History(CHANNEL, Slice.newest(), 50), ReadLevel.SESSION);
    request(
        "history-forwarded",
        new Query.Ask(
            new History(CHANNEL, Slice.newest(), 50),
            ReadLevel.SESSION,
            true,
            false,
            Optional.empty(),
            Tokens.NONE,
            false));
    request(
        "append-regional-every-region",
        new Query.Ask(
            new Append(CHANNEL, ID, 1_001, BODY),
            ReadLevel.SESSION,
            false,
            true,
            Optional.of(Durability.EVERY_REGION),
            Tokens.NONE,
            false));
    request(
        "history-after-tokens",
        new Query.Ask(
            new History(CHANNEL, Slice.newest(), 50),
            ReadLevel.SESSION,
            false,
            false,
            Optional.empty(),
            new Tokens(List.of(TOKEN, new Token(2, -1, CLOCK)), false),
            true));
    ask("history-before", new History(CHANNEL, Slice.before(ID), 1), ReadLevel.EVENTUAL);
    ask("history-after", new History(CHANNEL, Slice.after(OLD_ID), 1_000), ReadLevel.STRONG);
    ask("history-around", new History(CHANNEL, Slice.around(ID), 25), ReadLevel.SESSION);
    ask("history-since", new History(CHANNEL, Slice.since(OLD_ID), 100), ReadLevel.SESSION);
    ask("get", new Get(new ChannelId(-1), ID), ReadLevel.STRONG);
    ask("append", new Append(CHANNEL, ID, 1_001, BODY), ReadLevel.SESSION);
    ask(
        "append-all",
        new AppendAll(CHANNEL, List.of(created(OLD_ID, Body.of("old")), created(ID, Body.of("")))),
        ReadLevel.SESSION);
    ask("edit", new Edit(CHANNEL, ID, BODY, LATER), ReadLevel.SESSION);
    ask("delete", new Delete(CHANNEL, ID, LATER), ReadLevel.SESSION);
    ask("delete-bulk-ids", deleteIds(), ReadLevel.SESSION);
    ask("delete-bulk-before", deleteBefore(), ReadLevel.SESSION);
    ask("channels-first", new Channels(Optional.empty(), 100), ReadLevel.EVENTUAL);
    ask("channels-next", new Channels(Optional.of(CHANNEL), 100), ReadLevel.EVENTUAL);
  }

  private void channelNames() {
    Map<ChannelId, String> names = Map.of(CHANNEL, "é", new ChannelId(-1), "#a");
    ask("name-channels", new NameChannels(names), ReadLevel.SESSION);
    ask(
        "get-channel-names",
        new GetChannelNames(List.of(CHANNEL, new ChannelId(-1))),
        ReadLevel.SESSION);
    answer("channel-names", new ChannelNames(names));
  }

  private void bulkImport() {
    List<Message> messages = List.of(Message.created(new MessageId(5), 7, Body.of("é")));
    ChannelId other = new ChannelId(-1);
    ask(
        "append-batches",
        new AppendBatches(
            List.of(new AppendAll(CHANNEL, messages), new AppendAll(other, messages))),
        ReadLevel.SESSION);
    ask("find-used-channels", new FindUsedChannels(List.of(CHANNEL, other)), ReadLevel.SESSION);
    request(
        "history-traced",
        new Query.Traced(
            new Query.Ask(new History(CHANNEL, Slice.newest(), 50), ReadLevel.SESSION),
            new TraceContext(0x4bf92f3577b34da6L, 0xa3ce929d0e0e4736L, 0x00f067aa0ba902b7L)));
  }

  private void imports() {
    ask(
        "import-channels",
        new ImportChannels(new UUID(1, 2), List.of(CHANNEL, new ChannelId(-1))),
        ReadLevel.SESSION);
    ask("import-into", new ImportInto(CHANNEL, new UUID(1, 2), OLD_ID), ReadLevel.SESSION);
    ask(
        "import-progress",
        new ImportProgress(new UUID(1, 2), Optional.empty(), 20_000, true),
        ReadLevel.SESSION);
    ask(
        "import-progress-continued",
        new ImportProgress(new UUID(1, 2), Optional.of(new UUID(3, 4)), 20_000, true),
        ReadLevel.SESSION);
  }

  private void replies() {
    reply("welcome", new Reply.Welcome(1, new NodeId("eu-1"), new Region("eu"), 4_096));
    reply("pong", new Reply.Pong());
    reply("named", new Reply.Named(ID));
    reply("refused", new Reply.Refused(ErrorCode.OVERLOADED, "busy", Duration.ofMillis(250)));
    reply("table", new Reply.Table(TABLE));
    reply(
        "leased",
        new Reply.Leased(new WorkerLease(1, 17, LATER, LATER + 1), Duration.ofSeconds(60)));
    reply("ditto", new Reply.Ditto(List.of(8L, -1L)));
    frame(
        "page-spread",
        new ResponseFrame(
            7,
            CLOCK,
            Optional.of(new Spread(3, Duration.ofSeconds(10))),
            OptionalInt.empty(),
            new Reply.Answered(Page.EMPTY)));
    frame(
        "page-away",
        new ResponseFrame(
            7, CLOCK, Optional.empty(), OptionalInt.of(60), new Reply.Answered(Page.EMPTY)));
    answer(
        "page",
        new Page(
            List.of(edited(), created(OLD_ID, Body.of("old"))),
            Optional.of(new Slice.Before(OLD_ID)),
            Optional.of(new Slice.After(ID)),
            true));
    answer("page-empty", Page.EMPTY);
    reply("page-receipt", new Reply.Answered(Page.EMPTY, RECEIPT));
    answer("found", new Found(Optional.of(edited())));
    answer("found-nothing", new Found(Optional.empty()));
    answer("acknowledged", new Acknowledged());
    answer("bulk-progress-done", new BulkProgress(Optional.empty()));
    answer("bulk-progress-rest", new BulkProgress(Optional.of(deleteBefore())));
    answer(
        "channel-page", new ChannelPage(List.of(new ChannelId(-1), CHANNEL), Optional.of(CHANNEL)));
    answer("import-deletions", new ImportDeletions(Optional.of(OLD_ID), List.of(ID)));
  }

  static Map<String, FrameWithFeatures> all() {
    return ALL;
  }

  /** The bytes of a frame with their length, in hexadecimal. */
  static String hex(String name) {
    return HexFormat.of().formatHex(ALL.get(name).encoded().array());
  }

  private static DeleteBulk deleteIds() {
    return new DeleteBulk(CHANNEL, new DeleteBulk.Ids(List.of(ID, OLD_ID)), LATER);
  }

  private static DeleteBulk deleteBefore() {
    return new DeleteBulk(CHANNEL, new DeleteBulk.Before(ID), LATER);
  }

  private static Member member(String name, int port) {
    return new Member(new NodeId(name), new NodeAddress("127.0.0.1", port));
  }

  private static Message created(MessageId id, Body body) {
    return Message.created(id, 1_001, body);
  }

  private static Message edited() {
    return new Message(ID, -5, BODY, Optional.of(Instant.parse("2024-01-01T00:00:00.000001Z")));
  }

  private void ask(String name, Request<?> request, ReadLevel level) {
    request(name, new Query.Ask(request, level));
  }

  private void request(String name, Query query) {
    frame(name, new RequestFrame(7, Duration.ofMillis(5_000), query));
  }

  private void answer(String name, Answer answer) {
    reply(name, new Reply.Answered(answer));
  }

  private void reply(String name, Reply reply) {
    frame(name, new ResponseFrame(7, CLOCK, reply));
  }

  private void frame(String name, Object frame) {
    byName.put(name, new FrameWithFeatures(frame, Set.of()));
  }
}
