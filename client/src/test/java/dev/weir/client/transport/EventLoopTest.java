package dev.weir.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class EventLoopTest {

  /**
   * A client closed during the restart delay must still complete the failed turn's request, even if
   * reporting the failure throws.
   */
  @Test
  void taskThatFails_isHandedOver_alsoIfTheLoopEndsAtOnce() throws Exception {
    List<String> story = new CopyOnWriteArrayList<>();
    EventLoop loop = new EventLoop(SystemPlatform.withFastRandom());
    loop.start(failed -> story.add(failed.toString()), () -> story.add("end"));
    Thread caller =
        new Thread(() -> {
          loop.execute(new Failing("first"));
          loop.execute(new Failing("second"));
          loop.stop();
        });
    caller.setUncaughtExceptionHandler((thread, failure) -> {
      throw new IllegalStateException("a handler that fails");
    });
    caller.start();
    caller.join();
    assertThat(story).containsExactly("first", "second", "end");
  }

  private record Failing(String name) implements Runnable {

    @Override
    public void run() {
      throw new IllegalStateException(name);
    }

    @Override
    public String toString() {
      return name;
    }
  }
}
