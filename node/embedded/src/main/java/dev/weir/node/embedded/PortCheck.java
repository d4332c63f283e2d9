package dev.weir.node.embedded;

import dev.weir.node.embedded.DatabaseException.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Checks an embedded Cassandra node's ports before its launch, and names the process that holds
 * one. Cassandra itself would fail ten seconds later with a stack trace.
 */
final class PortCheck {
  private static final int LONGEST_COMMAND = 160;

  private PortCheck() {}

  /**
   * Throws {@link Reason#PORT_TAKEN} if a port is in use. Skips members in another network
   * namespace, where this process cannot bind.
   */
  static void requireFree(CassandraMember member) {
    requireFree(member, PortCheck::isFree);
  }

  static void requireFree(CassandraMember member, BiPredicate<String, Integer> canBind) {
    if (member.namespace().isPresent()) {
      return;
    }
    // Port 0 is any free port, so only the address can be at fault.
    if (!canBind.test(member.address(), 0)) {
      throw new DatabaseException(
          Reason.SYSTEM_REFUSED,
          "member '%s' cannot listen on %s: this machine lacks the address."
                  .formatted(member.name(), member.address())
              + " On macOS add it with: sudo ifconfig lo0 alias "
              + member.address());
    }
    for (int port : new int[] {member.cqlPort(), member.storagePort()}) {
      if (!canBind.test(member.address(), port)) {
        throw taken(member, port, PortHolder.find(member.address(), port));
      }
    }
  }

  static boolean isFree(String address, int port) {
    try (var socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.ofLiteral(address), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static DatabaseException taken(
      CassandraMember member, int port, Optional<PortHolder> holder) {
    String who =
        holder
            .map(h -> "process %d holds it: %s".formatted(h.pid(), abbreviated(h.command())))
            .orElse("the process that holds it is not visible to this user");
    return new DatabaseException(
        Reason.PORT_TAKEN,
        "member '%s' cannot listen on %s:%d; %s. Check with: ss -ltnp 'sport = :%d'"
            .formatted(member.name(), member.address(), port, who, port));
  }

  private static String abbreviated(String command) {
    return command.length() <= LONGEST_COMMAND
        ? command
        : command.substring(0, LONGEST_COMMAND) + "…";
  }
}
