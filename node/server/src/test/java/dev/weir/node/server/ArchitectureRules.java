package dev.weir.node.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;

/** The rules of layout that hold in several modules. */
public final class ArchitectureRules {
  private ArchitectureRules() {}

  /** Reads the main classes of these packages and their sub-packages. */
  public static JavaClasses mainClassesOf(String... packages) {
    return new ClassFileImporter()
        .withImportOption(new ImportOption.DoNotIncludeTests())
        .withImportOption(location -> !location.contains("-tests.jar"))
        .importPackages(packages);
  }

  /** {@code Node} and its wiring count as one package. */
  public static void checkNoCycles(JavaClasses classes) {
    slices()
        .matching("dev.weir.(**)")
        .should()
        .beFreeOfCycles()
        .ignoreDependency(
            resideInAPackage("dev.weir.node.server.wiring"),
            resideInAPackage("dev.weir.node.server"))
        .check(classes);
  }

  public static void checkTimeIsAnArgument(JavaClasses classes) {
    noClasses()
        .that()
        .resideOutsideOfPackages("dev.weir.node.cli..", "dev.weir.client.transport")
        .should()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(Instant.class, "now")
        .orShould()
        .callMethod(ThreadLocalRandom.class, "current")
        .check(classes);
  }

  public static void checkNamesSaySomething(JavaClasses classes) {
    noClasses()
        .should()
        .resideInAnyPackage(
            "..impl..", "..internal..", "..util..", "..common..", "..base..", "..helper..")
        .orShould()
        .haveNameMatching(".*\\.(Abstract\\w*|\\w*(Impl|Utils?|Helper|Manager))")
        .check(classes);
  }

  public static void checkTerminalLibrariesStayInTheCommands(JavaClasses classes) {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.weir.node.cli..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("picocli..", "me.tongfei..")
        .check(classes);
  }
}
