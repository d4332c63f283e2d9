package dev.weir.chaos;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.weir.node.cli.Weir;
import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.config.NodeConfig;
import dev.weir.node.copy.CopyProvider;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.metrics.MetricGroup;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.support.ReflectionSupport;
import org.openjdk.jmh.annotations.Benchmark;

/**
 * Enforces the layout of all modules: each library has its packages, and each folder follows the
 * map. The rules share one class, because reading the class files takes most of their time.
 */
class ArchitectureTest {

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages("dev.weir");

  private static final JavaClasses TOOLS = CLASSES.that(resideInAPackage("dev.weir.chaos.."));
  private static final JavaClasses PRODUCT =
      CLASSES.that(resideOutsideOfPackage("dev.weir.chaos.."));
  private static final JavaClasses CLI = CLASSES.that(inModuleOf(Weir.class));
  private static final JavaClasses COPY = CLASSES.that(inModuleOf(CopyProvider.class));

  /** The server's module, and those that it uses. */
  private static final JavaClasses SERVER =
      PRODUCT.that(not(inModuleOf(Weir.class).or(inModuleOf(CopyProvider.class))));

  /** Modules share packages, so only a class's jar or directory tells its module. */
  private static DescribedPredicate<JavaClass> inModuleOf(Class<?> member) {
    String module = moduleOf(CLASSES.get(member));
    return describe("in " + module, type -> moduleOf(type).equals(module));
  }

  private static String moduleOf(JavaClass type) {
    String file = type.getSource().orElseThrow().getUri().toString();
    return file.substring(0, file.lastIndexOf("/dev/weir/"));
  }

  @Test
  void moduleDependencies_pointOneWay() {
    noClasses()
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
  void folders_followTheMap() throws IOException {
    new FolderMap("### node", "dev.weir.node")
        .check(
            SERVER.that(
                resideInAPackage("dev.weir.node..")
                    .and(resideOutsideOfPackage("dev.weir.node.embedded.."))));
    new FolderMap("### node/copy", "dev.weir.node").check(COPY);
    new FolderMap("### node/cli", "dev.weir.node").check(CLI);
    new FolderMap("### chaos-tests", "dev.weir.chaos").check(TOOLS);
  }

  @Test
  void time_isAnArgument() {
    noClasses()
        .that()
        .resideOutsideOfPackages("dev.weir.node.cli..", "dev.weir.client")
        .should()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(Instant.class, "now")
        .orShould()
        .callMethod(ThreadLocalRandom.class, "current")
        .check(PRODUCT);
  }

  @Test
  void names_saySomething() {
    noClasses()
        .should()
        .resideInAnyPackage(
            "..impl..", "..internal..", "..util..", "..common..", "..base..", "..helper..")
        .orShould()
        .haveNameMatching(".*\\.(Abstract\\w*|\\w*(Impl|Utils?|Helper|Manager))")
        .check(PRODUCT);
  }

  @Test
  void terminalLibraries_stayInTheCommands() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.weir.node.cli..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("picocli..", "me.tongfei..")
        .check(PRODUCT);
  }

  @Test
  void copy_usesOnlyTheDriversPublicApi() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("com.datastax.oss.driver.internal..", "io.netty..")
        .check(COPY);
  }

  @ParameterizedTest
  @CsvSource({
    "io.netty.., foundation.eventloops server store.driver admin.http cql",
    "com.datastax.oss.driver.., store cql.protocol cql.routing failover.catchup",
    "com.datastax.oss.driver.internal.., store.driver",
    "net.jpountz.., cql.protocol",
    "io.smallrye.., foundation.config",
    "org.jose4j.., foundation.auth",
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
        .check(SERVER);
  }

  @Test
  void resilience4j_staysOutOfTheSubPackagesOfFailover() {
    noClasses()
        .that()
        .resideOutsideOfPackages("dev.weir.node.foundation.breaker", "dev.weir.node.failover")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.github.resilience4j..")
        .check(SERVER);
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
            "javax.net.ssl..", // These two are also part of java.base.
            "javax.security.auth.x500..",
            "org.jspecify.annotations..")
        .check(SERVER);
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
        .haveNameMatching(
            "java\\..*\\.(System|Selector|SocketChannel|ExecutorService|\\w*Random)(\\$.*)?")
        .check(SERVER);
  }

  /** More flags than that are a state, which needs a type. */
  @Test
  void classOfTheEndpoint_hasAtMostThreeMutableBooleans() {
    assertThat(SERVER.that(resideInAPackage("dev.weir.node.cql..")))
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
  void meters_areBuiltOnlyFromDeclarations() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.weir.node.foundation.metrics")
        .should()
        .dependOnClassesThat()
        .haveNameMatching("io\\.micrometer\\..*\\$Builder")
        .check(SERVER);
  }

  /** A section or group that is not listed would be missing from its reference page. */
  @Test
  void everyConfigSectionAndMetricGroup_isListed() throws Exception {
    assertThat(NodeConfig.SECTIONS)
        .doesNotHaveDuplicates()
        .hasSameSizeAs(constants(ConfigSection.class));
    Field groups = SERVER.get("dev.weir.node.ExportedMetrics").getField("GROUPS").reflect();
    assertThat((List<?>) ReflectionSupport.tryToReadFieldValue(groups, null).get())
        .doesNotHaveDuplicates()
        .hasSameSizeAs(constants(MetricGroup.class));
  }

  private static List<JavaField> constants(Class<?> type) {
    return CLASSES.get(type).getFieldsWithTypeOfSelf().stream()
        .filter(field -> SERVER.contain(field.getOwner().getName()))
        .filter(field -> field.getModifiers().contains(JavaModifier.STATIC))
        .toList();
  }

  /** Main classes ship to operators. A class that only tests use belongs to the tests. */
  @Test
  void everyClass_isReachedByACommand() {
    Set<JavaClass> unreached = new HashSet<>(TOOLS);
    unreached.removeIf(type -> type.getName().matches(".*(jmh_generated.*|package-info)"));
    Deque<JavaClass> next = new ArrayDeque<>();
    unreached.stream().filter(ArchitectureTest::isEntry).forEach(next::add);
    while (!next.isEmpty()) {
      JavaClass type = next.pop();
      if (unreached.remove(type)) {
        type.getDirectDependenciesFromSelf()
            .forEach(use -> next.add(use.getTargetClass().getBaseComponentType()));
        type.getEnclosingClass().ifPresent(next::add);
      }
    }
    assertThat(unreached).filteredOn(JavaClass::isTopLevelClass).isEmpty();
  }

  /** A command, a program that a command starts, or a micro-benchmark. */
  private static boolean isEntry(JavaClass type) {
    return type.isAssignableTo(CliCommand.class)
        || type.getMethods().stream()
            .anyMatch(method ->
                method.getName().equals("main") || method.isAnnotatedWith(Benchmark.class));
  }

  @Test
  void driver_isUsedOnlyForComparisonAndCqlLoad() {
    noClasses()
        .that()
        .resideInAPackage("dev.weir.chaos..")
        .and()
        .resideOutsideOfPackages("dev.weir.chaos.bench..", "dev.weir.chaos.workload.cql")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("com.datastax..")
        .check(CLASSES);
  }
}
