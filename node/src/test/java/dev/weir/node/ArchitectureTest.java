package dev.weir.node;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.weir.node.config.ConfigSection;
import dev.weir.node.metrics.MetricGroup;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Enforces the layout: each library is used by one package, and components do not depend on each
 * other.
 */
class ArchitectureTest {

  /** Packages that any component may use. */
  private static final Set<String> SHARED =
      Set.of(
          "dev.weir.node.auth",
          "dev.weir.node.sharedanswers",
          "dev.weir.node.breaker",
          "dev.weir.node.budget",
          "dev.weir.node.copy.missed",
          "dev.weir.node.requests",
          "dev.weir.node.overrides",
          "dev.weir.node.text",
          "dev.weir.node.config",
          "dev.weir.node.metrics",
          "dev.weir.node.eventloops",
          "dev.weir.node.cluster");

  private static JavaClasses classes;

  @BeforeAll
  static void read() {
    classes =
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("dev.weir");
  }

  @ParameterizedTest
  @CsvSource({
    "io.netty..,"
        + " 'dev.weir.node.eventloops,dev.weir.node.server,dev.weir.node.store.netty,dev.weir.node.admin.http,dev.weir.node.cql'",
    "com.datastax.oss.driver..,"
        + " 'dev.weir.node.store,dev.weir.node.cql.protocol,dev.weir.node.copy'",
    "com.netflix.concurrency.., dev.weir.node.admission",
    "io.smallrye.., dev.weir.node.config",
    "ch.qos.logback.., dev.weir.node.logging",
    "org.jgroups.., 'dev.weir.node.cluster,dev.weir.node.ownership,dev.weir.node.bridge'",
    "org.infinispan.., dev.weir.node.ownership",
    "io.github.resilience4j.., 'dev.weir.node.breaker,dev.weir.node.failover'",
    "io.opentelemetry.., dev.weir.node.tracing",
    "me.tongfei.., dev.weir.node.cli",
  })
  void oneLibrary_onePackage(String library, String homes) {
    String[] inside =
        Arrays.stream(homes.split(",")).map(home -> home + "..").toArray(String[]::new);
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

  @ParameterizedTest
  @CsvSource({
    "auth",
    "server",
    "admission",
    "coalesce",
    "sharedanswers",
    "breaker",
    "budget",
    "copy.missed",
    "requests",
    "tracing",
    "failover",
    "cql",
    "route",
    "ownership",
    "bridge",
    "overrides",
    "cluster",
    "store",
    "copy.rows",
    "embedded",
    "admin",
    "importer",
    "export",
    "config",
    "metrics",
    "systemd",
    "logging"
  })
  void components_doNotDependOnEachOther(String component) {
    String own = "dev.weir.node." + component + "..";
    noClasses()
        .that()
        .resideInAPackage(own)
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe(
                "live in other packages of the node, except the shared ones",
                type ->
                    type.getPackageName().startsWith("dev.weir.node")
                        && !SHARED.contains(type.getPackageName())
                        && !type.getPackageName().startsWith("dev.weir.node." + component)))
        .check(classes);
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

  @Test
  void packages_haveNoCycles() {
    slices().matching("dev.weir.(**)").should().beFreeOfCycles().check(classes);
  }

  @Test
  void time_isAnArgument() {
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
        .callMethod(ThreadLocalRandom.class, "current")
        .check(classes);
  }

  @Test
  void names_saySomething() {
    noClasses()
        .that()
        .resideInAPackage("dev.weir..")
        .should()
        .resideInAnyPackage(
            "..impl..", "..internal..", "..util..", "..common..", "..base..", "..helper..")
        .orShould()
        .haveNameMatching(".*\\.(Abstract\\w*|\\w*(Impl|Utils?|Helper|Manager))")
        .check(classes);
  }

  @Test
  void meters_areBuiltOnlyFromDeclarations() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.weir.node.metrics")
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
