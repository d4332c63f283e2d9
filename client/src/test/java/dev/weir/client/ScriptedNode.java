package dev.weir.client;

import dev.weir.client.protocol.Codec;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.RequestFrame;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.topology.Member;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A node on a {@link FakePlatform}. By default it acknowledges every request. */
final class ScriptedNode {

  private static final int PORT = 1;

  /** How the node responds. */
  enum Health {
    /** Answers. */
    WELL,
    /** Answers only pings. */
    SLOW,
    /** Sends nothing, but keeps its connections open. */
    FROZEN,
    /** Refuses connections. */
    DOWN
  }

  /** A request that the node left unanswered while it was {@code SLOW}. */
  record HeldRequest(Query.Ask ask, Consumer<Reply> sender) {

    void reply(Reply reply) {
      sender.accept(reply);
    }
  }

  private final List<HeldRequest> held = new ArrayList<>();
  private final String name;
  private final VirtualTime time;
  private final InetAddress address;
  private final List<Peer> peers = new ArrayList<>();
  private final List<Long> arrivalNanos = new ArrayList<>();
  private final List<Long> connectNanos = new ArrayList<>();
  private Health health = Health.WELL;
  private boolean naming;
  private int names;

  ScriptedNode(String name, VirtualTime time, InetAddress address) {
    this.name = name;
    this.time = time;
    this.address = address;
  }

  String name() {
    return name;
  }

  InetAddress address() {
    return address;
  }

  NodeAddress contact() {
    return new NodeAddress(name, PORT);
  }

  Member member() {
    return new Member(new NodeId(name), contact());
  }

  /** The prefix of the node's name. */
  Region region() {
    return new Region(name.split("-", 2)[0]);
  }

  void mood(Health now) {
    time.note(name + " is " + now);
    health = now;
    if (now == Health.DOWN) {
      peers.forEach(Peer::reset);
      peers.clear();
    }
  }

  /** Starts generating ids. By default the node has no worker lease. */
  ScriptedNode naming() {
    naming = true;
    return this;
  }

  /** When requests arrived. */
  List<Long> arrivalNanos() {
    return arrivalNanos;
  }

  List<HeldRequest> held() {
    return held;
  }

  /** When connection attempts arrived. */
  List<Long> connectNanos() {
    return connectNanos;
  }

  Peer peer(FakeSocket socket) {
    return new Peer(socket);
  }

  void arrived(Peer peer) {
    connectNanos.add(time.nowNanos());
    if (health == Health.DOWN) {
      peer.socket.refused();
    } else {
      peers.add(peer);
      peer.socket.accepted();
    }
  }

  /** The node's end of a connection. */
  final class Peer {

    private final FakeSocket socket;
    private ByteArrayOutputStream received = new ByteArrayOutputStream();

    private Peer(FakeSocket socket) {
      this.socket = socket;
    }

    void reset() {
      socket.end(true);
    }

    /** The client has closed its end. */
    void ended() {
      time.note(name + " is left");
      peers.remove(this);
    }

    void receive(byte[] bytes) {
      if (!peers.contains(this)) {
        return;
      }
      received.writeBytes(bytes);
      ByteBuffer whole = ByteBuffer.wrap(received.toByteArray());
      while (whole.remaining() >= Codec.LENGTH_BYTES
          && whole.remaining() - Codec.LENGTH_BYTES >= whole.getInt(whole.position())) {
        int length = whole.getInt();
        receive(Codec.decodeRequest(whole.slice(whole.position(), length)));
        whole.position(whole.position() + length);
      }
      received = new ByteArrayOutputStream();
      received.write(whole.array(), whole.position(), whole.remaining());
    }

    private void receive(RequestFrame frame) {
      Query query = frame.query();
      time.note("%s gets %d: %s".formatted(name, frame.id(), query.getClass().getSimpleName()));
      if (query instanceof Query.Ask) {
        arrivalNanos.add(time.nowNanos());
      }
      if (health == Health.SLOW && query.untraced() instanceof Query.Ask ask) {
        held.add(new HeldRequest(ask, reply -> reply(frame, reply)));
        return;
      }
      if (health == Health.FROZEN) {
        return;
      }
      if (query instanceof Query.Hello) {
        reply(frame, new Reply.Welcome(Codec.VERSION, new NodeId(name), region(), 4_096));
      } else if (query instanceof Query.Ping) {
        reply(frame, new Reply.Pong());
      } else if (query instanceof Query.Ask) {
        reply(frame, new Reply.Answered(new Acknowledged()));
      } else if (query instanceof Query.NameMessage && naming) {
        reply(frame, new Reply.Named(MessageId.of(1_767_225_600_000L, 0, 1, names++)));
      } else if (query instanceof Query.NameMessage) {
        reply(frame, new Reply.Refused(ErrorCode.UNAVAILABLE, "no number", Duration.ZERO));
      } else if (!(query instanceof Query.FollowTable)) {
        reply(frame, new Reply.Refused(ErrorCode.INTERNAL, "not here", Duration.ZERO));
      }
    }

    private void reply(RequestFrame frame, Reply reply) {
      ResponseFrame answer = new ResponseFrame(frame.id(), 1_767_225_600_000_000L, reply);
      ByteBuffer bytes = ByteBuffer.allocate(Codec.sizeOf(answer));
      Codec.encode(answer, bytes);
      socket.send(bytes.array());
    }
  }
}
