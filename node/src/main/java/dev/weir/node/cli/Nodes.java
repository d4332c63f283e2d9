package dev.weir.node.cli;

import dev.weir.topology.NodeAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Mixin with the options for connecting to the nodes' client ports. */
public final class Nodes {

  private static final String ENVIRONMENT = "WEIR_CONTACT";
  private static final String DEFAULT = "127.0.0.1:7400";

  @Option(
      names = {"-c", "--contact"},
      paramLabel = "HOST:PORT",
      description =
          "Nodes to connect to, with commas between (default: $WEIR_CONTACT, or " + DEFAULT + ").")
  private @Nullable String contact;

  @Mixin private EachTimeout timeout = new EachTimeout();

  @Mixin private Secured secured = new Secured();

  /** Blocks until a node is connected. */
  public Connection connect(Shell shell) {
    return shell.connector().connect(contacts(shell), timeout(), secured.chosen(shell));
  }

  /** Returns the addresses from the option, the environment or the default. */
  public List<NodeAddress> contacts(Shell shell) {
    String given =
        contact != null ? contact : shell.environment().getOrDefault(ENVIRONMENT, DEFAULT);
    return Addresses.parse("contact", given);
  }

  /** How long each request may take. */
  public Duration timeout() {
    return timeout.checked();
  }

  /** Returns the given options for use in a suggested command, each with a leading space. */
  String asGiven() {
    return (contact == null ? "" : " --contact " + contact) + secured.asGiven();
  }
}
