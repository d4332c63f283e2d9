package dev.weir.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.DeleteBulk;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Get;
import dev.weir.messages.WeirException;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RequestMetricsTest {

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final RequestMetrics times = new RequestMetrics(registry);

  @Test
  void requests_areReported_byOperationAndOutcome() {
    times.add(Get.class, 1_500, null);
    times.add(Get.class, 500, null);
    times.add(
        DeleteBulk.class,
        7,
        new CompletionException(new WeirException(ErrorCode.OVERLOADED, "busy")));

    assertThat(timer("get", "ok").count()).isEqualTo(2);
    assertThat(timer("get", "ok").totalTime(TimeUnit.NANOSECONDS)).isEqualTo(2_000);
    assertThat(timer("delete_bulk", "overloaded").count()).isEqualTo(1);
  }

  private Timer timer(String operation, String outcome) {
    return registry
        .get("weir.requests")
        .tag("operation", operation)
        .tag("outcome", outcome)
        .timer();
  }
}
