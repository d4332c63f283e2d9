package dev.weir.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.client.ClientConfig;
import dev.weir.client.TokenFile;
import dev.weir.client.WeirClient;
import dev.weir.client.transport.Ground;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class WeirAutoConfigurationTest {

  @AutoClose private final ClosedPort home = new ClosedPort();
  @AutoClose private final ClosedPort us = new ClosedPort();
  @AutoClose private final ClosedPort ap = new ClosedPort();
  private final ApplicationContextRunner contexts =
      Contexts.DEFAULT.withPropertyValues(
          "weir.contacts=" + home.address(), "weir.fail-fast=false");

  @Test
  void defaults_areThoseOfTheClient() {
    contexts.run(context ->
        assertThat(context.getBean(ClientConfig.class)).isEqualTo(ClientConfig.of(home.address())));
  }

  @Test
  void properties_reachTheClient() {
    ClientConfig expected =
        ClientConfig.of(home.address())
            .withRegion("us", us.address())
            .withRegion("ap", ap.address())
            .withName("shop")
            .withTimeout(seconds(7))
            .withConnecting(
                new ClientConfig.Connecting(
                    seconds(11), seconds(12), seconds(13), seconds(14), seconds(15), seconds(16)))
            .withLimits(new ClientConfig.Limits(17, 8 << 20, 9));
    contexts
        .withPropertyValues(
            "weir.regions[0].name=us",
            "weir.regions[0].contacts=" + us.address(),
            "weir.regions[1].name=ap",
            "weir.regions[1].contacts=" + ap.address(),
            "weir.name=shop",
            "weir.timeout=7s",
            "weir.connecting.timeout=11s",
            "weir.connecting.attempt-timeout=12s",
            "weir.connecting.min-backoff=13s",
            "weir.connecting.max-backoff=14s",
            "weir.connecting.ping-interval=15s",
            "weir.connecting.suspect-after=16s",
            "weir.limits.in-flight=17",
            "weir.limits.bytes-in-flight=8MB",
            "weir.limits.tries=9")
        .run(context -> assertThat(context.getBean(ClientConfig.class)).isEqualTo(expected));
  }

  @Test
  void name_isTheApplications_cutToTheLimit() {
    contexts
        .withPropertyValues("spring.application.name=" + "a".repeat(70))
        .run(context ->
            assertThat(context.getBean(ClientConfig.class).name()).isEqualTo("a".repeat(64)));
  }

  @Test
  void environmentOfTheCommandLine_isUnderstood(@TempDir Path directory) throws IOException {
    Path token = Files.writeString(directory.resolve("token"), "secret");
    var variables =
        new SystemEnvironmentPropertySource(
            "systemEnvironment", Map.of("WEIR_TOKEN_FILE", token.toString(), "WEIR_HEAP", "1g"));
    contexts
        .withInitializer(
            context -> context.getEnvironment().getPropertySources().addFirst(variables))
        .run(context ->
            assertThat(context.getBean(ClientConfig.class).security().credentials())
                .isEqualTo(new TokenFile(token)));
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void readSharing_canBeTurnedOff(boolean on) {
    contexts
        .withPropertyValues("weir.read-sharing=" + on, "weir.timeout=200ms")
        .run(context -> {
          WeirClient client = context.getBean(WeirClient.class);
          CompletableFuture<?>[] reads = new CompletableFuture<?>[500];
          Arrays.setAll(reads, i -> client.channel(1).latestAsync(1).toCompletableFuture());
          assertThat(CompletableFuture.allOf(reads)).failsWithin(seconds(10));
          assertThat(client.sharedReads() > 0).isEqualTo(on);
        });
  }

  @Test
  void customizer_overridesProperties() {
    contexts
        .withPropertyValues("weir.name=shop")
        .withBean(
            WeirClientConfigCustomizer.class, () -> config -> config.withName(config.name() + "-1"))
        .run(context -> assertThat(context.getBean(ClientConfig.class).name()).isEqualTo("shop-1"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          weir.contacts=                    | weir.contacts is not set
          weir.contacts=eu-1                | weir.contacts is invalid: 'eu-1' is not HOST:PORT
          weir.regions[0].name=US           | weir.regions[0].name is invalid: region 'US'
          weir.regions[0].name=us           | weir.regions[0].contacts is invalid
          weir.timeout=2m                   | weir.timeout is invalid: timeout is PT2M, not within
          weir.timeout=soon                 | Failed to bind properties under 'weir.timeout'
          weir.connecting.max-backoff=1ms   | weir.connecting is invalid: connecting.maxBackoff
          weir.limits.bytes-in-flight=5GB   | weir.limits is invalid: bytes-in-flight
          weir.tsl.enabled=true             | [weir.tsl.enabled] were left unbound
          weir.tls.ca=absent.pem            | weir.tls is invalid: absent.pem cannot be read
          weir.tls.key=own.key              | weir.tls is invalid: set both certificate and key
          weir.tls.bundle=absent            | weir.tls is invalid: SSL bundle name 'absent'
          weir.tls.bundle=a weir.tls.ca=b   | weir.tls is invalid: set either bundle
          weir.token-file=absent            | weir.token-file is invalid: absent cannot be read
          weir.token=a weir.token-file=b    | weir.token and weir.token-file are both set
          """)
  void badProperty_failsTheStart_andIsNamed(String properties, String message) {
    contexts
        .withPropertyValues(properties.split(" "))
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void noNode_failsTheStart_withAdvice(CapturedOutput output) {
    var application =
        new SpringApplicationBuilder(Contexts.Application.class)
            .properties("weir.contacts=" + home.address(), "weir.connecting.timeout=10ms");

    assertThatThrownBy(application::run).hasMessageContaining("NOT_CONNECTED");

    assertThat(output.getAll())
        .contains("APPLICATION FAILED TO START", home.address(), "weir.fail-fast=false");
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void misspeltToken_isReportedWithoutItsValue(CapturedOutput output) {
    var application =
        new SpringApplicationBuilder(Contexts.Application.class)
            .properties("weir.access-token=s3cret");

    assertThatThrownBy(application::run).hasStackTraceContaining("unbound");

    assertThat(output.getAll()).contains("weir.access-token").doesNotContain("s3cret");
  }

  @Test
  void noNode_withoutFailFast_isDown() {
    contexts.run(context ->
        assertThat(context.getBean(WeirHealthIndicator.class).health().getStatus())
            .isEqualTo(Status.DOWN));
  }

  @Test
  void clientOfTheApplication_needsNoProperties_andIsObserved() {
    Contexts.DEFAULT
        .withBean(
            WeirClient.class,
            () -> WeirClient.on(ClientConfig.of(home.address()), Ground.machine()))
        .run(context ->
            assertThat(context)
                .hasSingleBean(WeirClient.class)
                .hasSingleBean(WeirHealthIndicator.class)
                .hasSingleBean(WeirClientMetrics.class));
  }

  @Test
  void clientAndHealth_canBeDisabled() {
    Contexts.DEFAULT
        .withPropertyValues("weir.enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean(WeirClient.class));
    contexts
        .withPropertyValues("management.health.weir.enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean(WeirHealthIndicator.class));
  }

  @Test
  void eachProperty_hasMetadata_andIsInTheManual() throws IOException {
    JsonNode metadata =
        JsonMapper.shared()
            .readTree(Path.of("target/classes/META-INF/spring-configuration-metadata.json"));
    String manual = Files.readString(Path.of("../../docs/chat/java-client.md"));

    assertThat(metadata.get("properties").values())
        .hasSizeGreaterThan(20)
        .allSatisfy(property ->
            assertThat(manual)
                .contains(
                    "| `%s` | %s | %s |"
                        .formatted(
                            property.get("name").asString(),
                            property.path("defaultValue").asString(""),
                            property.get("description").asString())));
  }

  private static Duration seconds(int count) {
    return Duration.ofSeconds(count);
  }
}
