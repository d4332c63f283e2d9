package dev.weir.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.weir.client.Channel;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Get;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.WeirException;
import dev.weir.test.WeirServer;
import dev.weir.topology.ChannelId;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Lazy;
import org.springframework.test.annotation.DirtiesContext;
import org.testcontainers.containers.Container;

/** Runs applications against a {@link WeirServer}. */
@SpringBootTest(classes = Contexts.Application.class, properties = "weir.timeout=59s")
@DirtiesContext
class ServiceConnectionIT {

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @RegisterExtension @ServiceConnection
  static final WeirServer weir = WeirServer.regions("eu", "us");

  @Autowired WeirClient client;
  @Autowired WeirHealthIndicator health;
  @Autowired MeterRegistry meters;

  @Test
  void requests_areServed_andTimed() {
    MessageId id = client.channel(1).append(7, "hello");

    assertThat(client.channel(1).get(id)).map(Message::content).contains("hello");
    assertThat(requests("get", "ok").count()).isOne();
    assertThat(requests("get", "ok").totalTime(TimeUnit.NANOSECONDS)).isPositive();
    assertThat(meters.get("weir.client.requests.in.flight").gauge().value()).isZero();
    assertThat(meters.get("weir.client.reads.shared").functionCounter().count()).isZero();
  }

  @Test
  void failedRequest_isTimedUnderItsCode() {
    Call expired = Call.by(new Deadline(System.nanoTime() - 1));

    client.handle(new Get(new ChannelId(1), MessageId.MIN), expired);

    assertThat(requests("get", "deadline_exceeded").count()).isOne();
  }

  @Test
  void health_isUp_untilTheLastRegionFails() {
    await()
        .atMost(PATIENCE)
        .until(() -> region("reachable", "home") + region("reachable", "us") == 2);

    weir.kill("eu");
    await()
        .atMost(PATIENCE)
        .until(() -> region("reachable", "home") == 0 && region("share", "us") == 1);
    assertThat(health.health().getStatus()).isEqualTo(Status.UP);
    assertThat(health.health().getDetails().toString())
        .contains("{name=us, home=false, reachable=true, sharePercent=100}");
    client.channel(2).append(7, "served by us");

    weir.kill("us");
    await().atMost(PATIENCE).until(() -> health.health().getStatus().equals(Status.DOWN));
  }

  @Test
  void timeouts_areTheServers_unlessTheApplicationChangesThem(@Autowired ClientConfig config) {
    assertThat(config.connecting()).isEqualTo(weir.clientConfig("eu").connecting());
    assertThat(config.timeout()).hasSeconds(59);
  }

  @Test
  void containerMethods_areRefused() {
    assertThatThrownBy(((Container<?>) weir)::getContainerId)
        .hasMessageContaining("without a container");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void client_closesAfterABeanThatFirstLooksItUpDuringShutdown(boolean lazyInitialization) {
    var application =
        new SpringApplicationBuilder(Farewell.class, Contexts.Application.class)
            .lazyInitialization(lazyInitialization)
            .properties(
                "weir.contacts=" + weir.clientConfig("eu").contacts().get(0),
                "weir.connecting.timeout=60s",
                "weir.connecting.attempt-timeout=60s",
                "weir.connecting.suspect-after=60s",
                "weir.timeout=60s",
                "spring.autoconfigure.exclude="
                    + WeirObservabilityAutoConfiguration.class.getName());
    Farewell farewell;
    try (ConfigurableApplicationContext context = application.run()) {
      farewell = context.getBean(Farewell.class);
    }

    assertThat(farewell.written).as("the channel written during shutdown").isNotNull();
    assertThatThrownBy(() -> farewell.written.latest(1))
        .isInstanceOfSatisfying(
            WeirException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CLIENT_CLOSED));
  }

  /** Is created before the client, and Spring knows of no dependency between the two. */
  @Lazy(false)
  static final class Farewell implements DisposableBean {
    private final ObjectProvider<WeirClient> client;
    Channel written;

    Farewell(ObjectProvider<WeirClient> client) {
      this.client = client;
    }

    @Override
    public void destroy() {
      Channel channel = client.getObject().channel(3);
      channel.append(7, "goodbye");
      written = channel;
    }
  }

  private Timer requests(String operation, String outcome) {
    return meters
        .get("weir.client.requests")
        .tags("operation", operation, "outcome", outcome)
        .timer();
  }

  private double region(String gauge, String region) {
    return meters.get("weir.client.region." + gauge).tag("region", region).gauge().value();
  }
}
