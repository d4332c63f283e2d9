package dev.weir.node.cli;

import dev.weir.node.cli.command.Output;
import dev.weir.node.foundation.text.ShellQuoting;
import dev.weir.node.server.Node;
import dev.weir.node.server.config.NodeConfig;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Tells the user where a started node listens, and how it is protected.
 *
 * @param toTerminal only a terminal gets a link with a token, because others can read a log
 */
record ReadyLines(NodeConfig config, Node node, boolean toTerminal) {
  private static final String UNENCRYPTED = "CQL is not encrypted; the other ports are ";

  void print(Output output) {
    if (output.isJson()) {
      Map<String, Object> ready = new LinkedHashMap<>();
      ready.put("ready", true);
      ready.put("node", config.identity().node().toString());
      ready.put("region", config.identity().region().toString());
      if (!config.isProxy()) {
        ready.put("listen", node.address().toString());
      }
      ready.put("admin", node.adminAddress().toString());
      node.cqlAddress().ifPresent(address -> ready.put("cql", address.toString()));
      output.json(ready);
    }
    String console =
        "%s://%s/".formatted(config.isEncrypted() ? "https" : "http", node.adminAddress());
    if (config.isProxy()) {
      output.line(
          "ready: %s serves CQL at %s, for data centre %s"
              .formatted(
                  config.identity().node(), node.cqlAddress().orElseThrow(), node.datacenter()));
    } else {
      output.line(
          "ready: node %s of region %s serves clients at %s, operators at %sreadyz?verbose"
              .formatted(
                  config.identity().node(), config.identity().region(), node.address(), console));
      node.cqlAddress()
          .ifPresent(address ->
              output.line(
                  "  CQL endpoint at %s; weir cql report shows its figures".formatted(address)));
    }
    output.line(
        "  console at "
            + node.consoleLink().filter(_ -> toTerminal).orElse(console + tokenSource()));
    output.line("  " + (config.cql().isPresent() ? endpointProtection() : "") + protection());
  }

  private String tokenSource() {
    return config
        .security()
        .local()
        .map(secret ->
            ", with a token from weir token issue --key %s --subject me --role inspect"
                .formatted(ShellQuoting.quoted(secret.file().toString())))
        .orElse(config.isProtected() ? ", with a token from weir token issue" : "");
  }

  /** Empty if the endpoint is protected like the other ports. */
  private String endpointProtection() {
    return switch (config.security().endpoint().mode()) {
      case NODE_CERTIFICATE -> "";
      case NONE -> config.security().tls().isPresent() ? UNENCRYPTED : "";
      case PLAINTEXT -> UNENCRYPTED;
      case OWN_CERTIFICATE -> "CQL uses TLS; the other ports are ";
    };
  }

  private String protection() {
    if (config.insecure()) {
      return "insecure: no encryption, no authentication; for closed test networks only";
    }
    if (config.security().local().isPresent()) {
      return "open only to this user, on loopback; see docs/operations/security.md";
    }
    return config.isProtected()
        ? "protected by TLS and authentication"
        : "reachable only from this machine (loopback); see "
            + (config.isProxy() ? "docs/operations/proxy.md" : "docs/operations/security.md");
  }
}
