package dev.weir.node.foundation.eventloops;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class PeriodicTaskTest {

  @Test
  void taskThatThrows_isLoggedAndRunsAgainUntilClosed() throws Exception {
    Logger log = (Logger) LoggerFactory.getLogger(PeriodicTask.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    log.addAppender(lines);
    log.setAdditive(false);
    AtomicInteger runs = new AtomicInteger();
    CompletableFuture<Thread> secondRun = new CompletableFuture<>();
    Runnable task =
        () -> {
          if (runs.incrementAndGet() == 1) {
            throw new IllegalStateException("broken");
          }
          secondRun.complete(Thread.currentThread());
        };
    Thread thread;
    try (var _ = PeriodicTask.start("weir-test", Duration.ZERO, Duration.ofMillis(1), task)) {
      thread = secondRun.get(10, TimeUnit.SECONDS);
    } finally {
      log.detachAppender(lines);
      log.setAdditive(true);
    }
    assertThat(thread.join(Duration.ofSeconds(10))).isTrue();
    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .contains("a periodic task of weir-test failed");
  }
}
