package dev.weir.node.cli;

import dev.weir.node.Node;
import dev.weir.node.cli.command.Output;
import dev.weir.node.config.NodeConfig;
import java.util.LinkedHashMap;
import java.util.Map;

/** Tells the user where a started node listens, and how it is protected. */
record ReadyLines(NodeConfig config, Node node) {
  void print(Output output) {
    if (output.isJson()) {
      Map<String, Object> ready = new LinkedHashMap<>();
      ready.put("ready", true);
      ready.put("node", config.identity().node().toString());
      ready.put("region", config.identity().region().toString());
      ready.put("listen", node.address().toString());
      ready.put("admin", node.adminAddress().toString());
      node.cqlAddress().ifPresent(address -> ready.put("cql", address.toString()));
      output.json(ready);
    }
    output.line(
        "ready: node %s of region %s serves clients at %s, operators at %s://%s/readyz?verbose"
            .formatted(
                config.identity().node(),
                config.identity().region(),
                node.address(),
                config.isEncrypted() ? "https" : "http",
                node.adminAddress()));
    node.cqlAddress()
        .ifPresent(address ->
            output.line(
                "  CQL endpoint at %s; weir cql report shows its figures".formatted(address)));
    output.line(
        config.insecure()
            ? "  insecure: no encryption, no authentication; for closed test networks only"
            : config.isProtected()
                ? "  protected by TLS and authentication"
                : "  reachable only from this machine (loopback); see docs/operations/security.md");
  }
}
