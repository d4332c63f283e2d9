package dev.weir.node.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.weir.node.ArchitectureRules;
import dev.weir.node.FolderMap;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Enforces the layout of the command line. */
class ArchitectureTest {
  private static final JavaClasses CLASSES = ArchitectureRules.modulesOf(Weir.class);

  @Test
  void folders_followTheMap() throws IOException {
    new FolderMap("### node/cli", "dev.weir.node").check(CLASSES);
  }

  @Test
  void terminalLibraries_stayInTheCommands() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.weir.node.cli..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("picocli..", "me.tongfei..")
        .check(CLASSES);
  }

  @Test
  void rulesOfTheServer_holdHereToo() {
    ArchitectureRules.NO_CYCLES.check(CLASSES);
    ArchitectureRules.TIME_IS_AN_ARGUMENT.check(CLASSES);
    ArchitectureRules.NAMES_SAY_SOMETHING.check(CLASSES);
  }
}
