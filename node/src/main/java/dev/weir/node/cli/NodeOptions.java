package dev.weir.node.cli;

import dev.weir.topology.NodeAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Mixin with the options for connecting to the nodes' client ports. */
public final class NodeOptions {

  private static final String ENVIRONMENT = "WEIR_CONTACT";
  private static final String DEFAULT = "127.0.0.1:7400";

  @Option(
      names = {"-c", "--contact"},
      paramLabel = "HOST:PORT",
      description =
          "Nodes to connect to, with commas between (default: $WEIR_CONTACT, or " + DEFAULT + ").")
  private @Nullable String contact;

  @Mixin private TimeoutOption timeout = new TimeoutOption();

  @Mixin private SecurityOptions securityOptions = new SecurityOptions();

  /** Blocks until a node is connected. */
  public CliClient connect(CommandContext context) {
    return context
        .clientFactory()
        .connect(contacts(context), timeout(), securityOptions.resolve(context));
  }

  /** Returns the addresses from the option, the environment or the default. */
  public List<NodeAddress> contacts(CommandContext context) {
    String given =
        contact != null ? contact : context.environment().getOrDefault(ENVIRONMENT, DEFAULT);
    return Addresses.parse("contact", given);
  }

  /** How long each request may take. */
  public Duration timeout() {
    return timeout.checked();
  }

  /** Returns the given options for use in a suggested command, each with a leading space. */
  String asGiven() {
    return (contact == null ? "" : " --contact " + contact) + securityOptions.asGiven();
  }
}
