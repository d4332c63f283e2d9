package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The packages that applications import hold only what the manual shows, and what that needs. */
class ExportedTypesTest {

  private static final Path DOCS = Path.of("../docs/chat");

  private static List<Class<?>> exportedTypes() throws IOException, ClassNotFoundException {
    List<Class<?>> types = new ArrayList<>();
    for (ModuleDescriptor.Exports exports :
        WeirClient.class.getModule().getDescriptor().exports()) {
      try (Stream<Path> files =
          Files.list(Path.of("src/main/java", exports.source().replace('.', '/')))) {
        for (Path file : files.filter(each -> each.toString().matches(".*/\\w+\\.java")).toList()) {
          String name = file.getFileName().toString().replace(".java", "");
          types.add(Class.forName(exports.source() + "." + name));
        }
      }
    }
    return types.stream().filter(type -> Modifier.isPublic(type.getModifiers())).toList();
  }

  /** The code on the client's pages, and the names of the requests that {@code handle} takes. */
  private static String shown() throws IOException {
    String pages =
        Files.readString(DOCS.resolve("java-client.md"))
            + Files.readString(DOCS.resolve("consistency.md"));
    String protocol = Files.readString(DOCS.resolve("protocol.md"));
    String requests =
        protocol.substring(protocol.indexOf("## Requests"), protocol.indexOf("### Slices"));
    return Stream.concat(
            Pattern.compile("(?s)```.*?```|`[^`]+`").matcher(pages).results(),
            Pattern.compile("\\| \\d+ \\| \\w+").matcher(requests).results())
        .map(match -> match.group() + " ")
        .collect(Collectors.joining());
  }

  /** The signatures of a type and of its public members. */
  private static String signaturesOf(Class<?> type) {
    return Stream.of(
            Arrays.stream(type.getGenericInterfaces()).map(Object::toString),
            Arrays.stream(type.getConstructors()).map(Executable::toGenericString),
            Arrays.stream(type.getMethods()).map(Executable::toGenericString),
            Arrays.stream(type.getFields()).map(Field::toGenericString),
            Arrays.stream(type.getDeclaredClasses())
                .filter(nested -> Modifier.isPublic(nested.getModifiers()))
                .map(ExportedTypesTest::signaturesOf))
        .flatMap(signatures -> signatures)
        .collect(Collectors.joining(" "));
  }

  private static boolean names(String text, String name) {
    return Pattern.compile("\\b" + Pattern.quote(name) + "\\b").matcher(text).find();
  }

  @Test
  void eachExportedType_isInTheManual_orNeededByOneThatIs() throws Exception {
    List<Class<?>> exported = exportedTypes();
    String shown = shown();
    Deque<Class<?>> needed = new ArrayDeque<>();
    exported.stream().filter(type -> names(shown, type.getSimpleName())).forEach(needed::add);
    Set<Class<?>> unexplained = new HashSet<>(exported);
    unexplained.removeAll(needed);
    System.out.printf(
        "%d exported types, %d of them in the manual%n", exported.size(), needed.size());
    while (!needed.isEmpty()) {
      String signatures = signaturesOf(needed.remove());
      for (Class<?> type : exported) {
        if (names(signatures, type.getName()) && unexplained.remove(type)) {
          needed.add(type);
        }
      }
    }

    assertThat(exported).contains(Channel.class);
    assertThat(unexplained).isEmpty();
  }
}
