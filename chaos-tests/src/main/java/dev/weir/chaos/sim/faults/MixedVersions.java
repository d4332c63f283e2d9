package dev.weir.chaos.sim.faults;

import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.sim.cluster.SimNode;
import dev.weir.chaos.sim.cluster.Stage;
import dev.weir.chaos.sim.kernel.Host;
import dev.weir.chaos.sim.kernel.Stream;
import dev.weir.chaos.workload.LaterVersion;
import dev.weir.messages.History;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.nio.ByteBuffer;

/** F9: a client with a newer protocol version sends unknown extensions. No older version exists. */
final class MixedVersions extends Trouble {

  private Stream stream;
  private LaterVersion speaker = new LaterVersion();
  private long answered;

  MixedVersions(Stage stage, PlannedFault plan) {
    super(stage, plan);
    this.stream = stage.network().unconnected(stage.nodes().getFirst().host());
  }

  @Override
  void start() {
    SimNode node = any(stage.nodes());
    Host host = stage.network().host("later-" + agenda.nanos(), node.region());
    stream = stage.network().unconnected(host);
    speaker = new LaterVersion();
    boolean[] greeted = {false};
    stream.owner(() -> {
      if (stream.isConnected() && !greeted[0]) {
        greeted[0] = true;
        say(speaker.hello());
      }
      hear();
    });
    stage.network().connect(stream, node.address());
    ask(stream);
  }

  private void ask(Stream asked) {
    later(
        between(100, 2_000),
        () -> {
          if (asked != stream) {
            return;
          }
          if (asked.failure().isPresent() || asked.isEnded()) {
            start();
            return;
          }
          say(speaker.ask(new History(new ChannelId(1), Slice.newest(), 10)));
          ask(asked);
        });
  }

  private void say(ByteBuffer frame) {
    try {
      stream.write(frame);
    } catch (IOException e) {
      // The next request detects the broken connection.
    }
  }

  private void hear() {
    try {
      for (byte[] some = stream.take(); some != null; some = stream.take()) {
        answered += speaker.hear(some);
      }
    } catch (IOException e) {
      // The next request detects the broken connection.
    }
  }

  @Override
  void stop() {
    stream.close();
  }

  @Override
  public long fired() {
    return answered;
  }
}
