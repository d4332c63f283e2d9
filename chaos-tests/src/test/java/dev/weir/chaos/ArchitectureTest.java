package dev.weir.chaos;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import org.junit.jupiter.api.Test;

/** Checks the dependency rules between chaos-tests and the production modules. */
class ArchitectureTest {

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages("dev.weir");

  @Test
  void moduleDependencies_pointOneWay() {
    ArchRuleDefinition.noClasses()
        .that()
        .resideOutsideOfPackage("dev.weir.chaos..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.weir.chaos..")
        .check(CLASSES);
  }

  @Test
  void packages_haveNoCycles() {
    slices().matching("dev.weir.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void driver_isUsedOnlyForComparison() {
    ArchRuleDefinition.noClasses()
        .that()
        .resideInAPackage("dev.weir.chaos..")
        .and()
        .resideOutsideOfPackage("dev.weir.chaos.bench..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("com.datastax..")
        .check(CLASSES);
  }
}
