package dev.weir.node;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** The rules that the {@code ArchitectureTest}s of several modules check. */
public final class ArchitectureRules {
  public static final ArchRule NO_CYCLES =
      slices().matching("dev.weir.(**)").should().beFreeOfCycles();

  public static final ArchRule TIME_IS_AN_ARGUMENT =
      noClasses()
          .that()
          .resideOutsideOfPackages("dev.weir.node.cli..", "dev.weir.client")
          .and()
          .resideInAPackage("dev.weir..")
          .should()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Instant.class, "now")
          .orShould()
          .callMethod(ThreadLocalRandom.class, "current");

  public static final ArchRule NAMES_SAY_SOMETHING =
      noClasses()
          .that()
          .resideInAPackage("dev.weir..")
          .should()
          .resideInAnyPackage(
              "..impl..", "..internal..", "..util..", "..common..", "..base..", "..helper..")
          .orShould()
          .haveNameMatching(".*\\.(Abstract\\w*|\\w*(Impl|Utils?|Helper|Manager))");

  private ArchitectureRules() {}

  /** Reads the main classes of the modules that hold the types. */
  public static JavaClasses modulesOf(Class<?>... types) {
    return new ClassFileImporter()
        .importUrls(
            Stream.of(types)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toList());
  }
}
