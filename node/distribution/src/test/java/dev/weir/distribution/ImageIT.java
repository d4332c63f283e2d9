package dev.weir.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The image's layers as a read-only root, run with the image's user, entry point and arguments. */
@Tag("releases")
@ExtendWith(SharedDatabase.class)
class ImageIT {
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir private Path directory;

  @Test
  void nodeAndProxy_serveAndStop() throws Exception {
    Command.of("tar", "-xf", BuiltFiles.IMAGE, "-C", directory).run();
    JsonNode manifest =
        JSON.readTree(blob(JSON.readTree(directory.resolve("index.json")).at("/manifests/0")));
    Path root = Files.createDirectory(directory.resolve("root"));
    for (JsonNode layer : manifest.get("layers")) {
      Command.of("tar", "-xf", blob(layer), "-C", root).run();
    }
    assertThat(root.resolve("opt/weir/tools")).doesNotExist();

    JsonNode config = JSON.readTree(blob(manifest.get("config"))).get("config");
    assertThat(Command.of("stat", "-c", "%a", root.resolve("tmp")).run()).startsWith("1777");
    assertThat(config.get("ExposedPorts").propertyNames()).contains("9142/tcp");
    assertThat(config.at("/Labels/org.opencontainers.image.revision").asString()).hasSize(40);
    Command weir =
        Command.inReadOnlyRoot(root, config.get("User").asString())
            .with(words(config.get("Entrypoint")));
    try (var node = new InstalledNode(weir.with(words(config.get("Cmd"))))) {
      node.assertServes(weir);
      assertThat(List.of(node.status("Uid"), node.status("Gid"))).containsOnly(10001L);
      assertThat(node.proc("mounts")).containsPattern("(?m)^\\S+ / \\S+ ro,");
      node.assertStopsCleanly();
    }
    Command command = weir.with("proxy", SharedDatabase.HOST, "--sysexits");
    try (var proxy = new InstalledNode(command, Map.of("WEIR_HOST", InstalledNode.HOST))) {
      proxy.assertServesCql();
      proxy.assertStopsCleanly();
    }
  }

  private Path blob(JsonNode descriptor) {
    return directory.resolve("blobs/" + descriptor.get("digest").asString().replace(':', '/'));
  }

  private static Object[] words(JsonNode array) {
    return array.valueStream().map(JsonNode::asString).toArray();
  }
}
