package dev.weir.node;

import dev.weir.messages.Ticker;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Pauses between two attempts to open the store. An attempt builds a whole driver session, and
 * takes processor time from a database that starts on the same machine.
 */
final class DatabaseWait {

  private static final Duration STEP = Duration.ofMillis(250);

  /** Bounds the delay of a stop signal. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

  private DatabaseWait() {}

  /** Blocks for one step, and for further ones while every contact point refuses connections. */
  static void pause(List<NodeAddress> contactPoints, long deadlineNanos, Ticker ticker) {
    long endNanos = ticker.nanos() + MAX_PAUSE.toNanos();
    do {
      LockSupport.parkNanos(STEP.toNanos());
    } while (ticker.nanos() - endNanos < 0
        && ticker.nanos() - deadlineNanos < 0
        && contactPoints.stream().allMatch(DatabaseWait::refuses));
  }

  private static boolean refuses(NodeAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), (int) STEP.toMillis());
      return false;
    } catch (ConnectException _) {
      return true;
    } catch (IOException _) {
      // The driver explains other failures.
      return false;
    }
  }
}
