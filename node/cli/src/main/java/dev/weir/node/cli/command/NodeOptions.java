package dev.weir.node.cli.command;

import dev.weir.messages.WeirException;
import dev.weir.topology.NodeAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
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
      description = "Node addresses, comma-separated (default: $WEIR_CONTACT, or " + DEFAULT + ").")
  private @Nullable String contact;

  @Mixin private TimeoutOption timeout = new TimeoutOption();

  @Mixin private SecurityOptions securityOptions = new SecurityOptions();

  /** Blocks until a node is connected. */
  public CliClient connect(CommandContext context) {
    List<NodeAddress> nodes = contacts(context);
    return context.connect(nodes, timeout(), securityOptions.resolve(context, nodes));
  }

  /** Returns the addresses from the option, the environment or the default. */
  public List<NodeAddress> contacts(CommandContext context) {
    String given =
        contact != null ? contact : context.environment().getOrDefault(ENVIRONMENT, DEFAULT);
    return parseAddresses("contact", given);
  }

  /** How long each request may take. */
  public Duration timeout() {
    return timeout.checked();
  }

  /** Returns the given options for use in a suggested command, each with a leading space. */
  public String asGiven() {
    return (contact == null ? "" : " --contact " + contact) + securityOptions.asGiven();
  }

  /** Parses comma-separated addresses; an error begins with {@code option}. */
  public static List<NodeAddress> parseAddresses(String option, String text) {
    return parseAddresses(option, text, NodeAddress::parse);
  }

  /** Parses a list whose addresses have another form. */
  public static List<NodeAddress> parseAddresses(
      String option, String text, Function<String, NodeAddress> parser) {
    try {
      return Arrays.stream(text.split(",")).map(String::strip).map(parser).toList();
    } catch (IllegalArgumentException e) {
      throw WeirException.invalid(option + " " + e.getMessage());
    }
  }
}
