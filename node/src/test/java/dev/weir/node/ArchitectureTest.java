package dev.weir.node;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.weir.node.config.NodeConfig;
import dev.weir.node.foundation.WeirVersion;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.metrics.MetricGroup;
import dev.weir.node.store.CqlStore;
import java.io.IOException;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Enforces the layout: each library has its packages, and each folder follows the map. */
class ArchitectureTest {

  private static JavaClasses classes;

  @BeforeAll
  static void read() {
    classes =
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("dev.weir");
  }

  @ParameterizedTest
  @CsvSource({
    "io.netty.., foundation.eventloops server store.driver admin.http cql",
    "com.datastax.oss.driver.., store cql.protocol cql.routing failover.catchup",
    "com.datastax.oss.driver.internal.., store.driver",
    "net.jpountz.., cql.protocol",
    "io.smallrye.., foundation.config",
    "ch.qos.logback.., operations.logging",
    "org.jgroups.., cluster ownership failover.bridge",
    "org.infinispan.., ownership",
    "io.opentelemetry.., operations.tracing",
  })
  void oneLibrary_onePackage(String library, String homes) {
    String[] inside =
        Arrays.stream(homes.split(" "))
            .map(home -> "dev.weir.node." + home + "..")
            .toArray(String[]::new);
    noClasses()
        .that()
        .resideInAPackage("dev.weir.node..")
        .and()
        .resideOutsideOfPackages(inside)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .check(classes);
  }

  @Test
  void resilience4j_staysOutOfTheSubPackagesOfFailover() {
    noClasses()
        .that()
        .resideOutsideOfPackages("dev.weir.node.foundation.breaker", "dev.weir.node.failover")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.github.resilience4j..")
        .check(classes);
  }

  @Test
  void folders_followTheMap() throws IOException {
    new FolderMap("### node", "dev.weir.node")
        .check(ArchitectureRules.modulesOf(WeirVersion.class, CqlStore.class, Node.class));
  }

  @Test
  void client_needsNothingButJava() {
    noClasses()
        .that()
        .resideInAnyPackage("dev.weir.client..", "dev.weir.messages..", "dev.weir.topology..")
        .should()
        .dependOnClassesThat()
        .resideOutsideOfPackages(
            "dev.weir..",
            "java..",
            "javax.net.ssl..", // Also part of java.base.
            "org.jspecify.annotations..")
        .check(classes);
  }

  /** The simulator depends on this. */
  @Test
  void client_takesTimeThreadsAndSocketsFromItsPlatform() {
    noClasses()
        .that()
        .resideInAnyPackage("dev.weir.client..", "dev.weir.messages..", "dev.weir.topology..")
        .and()
        .haveSimpleNameNotStartingWith("System")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(
            System.class,
            Selector.class,
            SocketChannel.class,
            ExecutorService.class,
            SecureRandom.class,
            SplittableRandom.class,
            Random.class)
        .check(classes);
  }

  /** More flags than that are a state, which needs a type. */
  @Test
  void classOfTheEndpoint_hasAtMostThreeMutableBooleans() {
    assertThat(classes.that(resideInAPackage("dev.weir.node.cql..")))
        .allSatisfy(type ->
            assertThat(type.getFields())
                .filteredOn(ArchitectureTest::isMutableBoolean)
                .hasSizeLessThanOrEqualTo(3));
  }

  private static boolean isMutableBoolean(JavaField field) {
    return field.getRawType().isEquivalentTo(AtomicBoolean.class)
        || (field.getRawType().isEquivalentTo(boolean.class)
            && !field.getModifiers().contains(JavaModifier.FINAL));
  }

  @Test
  void packages_haveNoCycles() {
    ArchitectureRules.NO_CYCLES.check(classes);
  }

  @Test
  void time_isAnArgument() {
    ArchitectureRules.TIME_IS_AN_ARGUMENT.check(classes);
  }

  @Test
  void names_saySomething() {
    ArchitectureRules.NAMES_SAY_SOMETHING.check(classes);
  }

  @Test
  void meters_areBuiltOnlyFromDeclarations() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.weir.node.foundation.metrics")
        .should()
        .dependOnClassesThat()
        .haveNameMatching("io\\.micrometer\\..*\\$Builder")
        .check(classes);
  }

  /** A section or group that is not listed would be missing from its reference page. */
  @Test
  void everyConfigSectionAndMetricGroup_isListed() {
    assertThat(NodeConfig.SECTIONS)
        .doesNotHaveDuplicates()
        .hasSameSizeAs(constants(ConfigSection.class));
    assertThat(ExportedMetrics.GROUPS)
        .doesNotHaveDuplicates()
        .hasSameSizeAs(constants(MetricGroup.class));
  }

  private static List<JavaField> constants(Class<?> type) {
    return classes.get(type).getFieldsWithTypeOfSelf().stream()
        .filter(field -> field.getModifiers().contains(JavaModifier.STATIC))
        .toList();
  }
}
