package dev.weir.node.copy;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.weir.node.ArchitectureRules;
import dev.weir.node.FolderMap;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Enforces the layout of the copy. */
class ArchitectureTest {
  private static final JavaClasses CLASSES = ArchitectureRules.modulesOf(CopyProvider.class);

  @Test
  void folders_followTheMap() throws IOException {
    new FolderMap("### node/copy", "dev.weir.node").check(CLASSES);
  }

  @Test
  void rulesOfTheServer_holdHereToo() {
    ArchitectureRules.NO_CYCLES.check(CLASSES);
    ArchitectureRules.TIME_IS_AN_ARGUMENT.check(CLASSES);
    ArchitectureRules.NAMES_SAY_SOMETHING.check(CLASSES);
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("com.datastax.oss.driver.internal..", "io.netty..")
        .check(CLASSES);
  }
}
