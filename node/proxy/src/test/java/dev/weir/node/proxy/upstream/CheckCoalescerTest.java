package dev.weir.node.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class CheckCoalescerTest {
  private record Running(BooleanSupplier abandoned, Consumer<String> end) {}

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Map<String, Running> running = new LinkedHashMap<>();
  private final List<String> answers = new ArrayList<>();
  private final Set<String> left = new HashSet<>();
  private int maxRunning = 1;
  private long nanos;
  private final CheckCoalescer<String> checks = new CheckCoalescer<>(() -> maxRunning, () -> nanos);

  private void add(String caller, String key, String... path) {
    checks.add(
        key,
        List.of(path),
        new CheckCoalescer.Caller<>(
            tasks::add,
            () -> left.contains(caller),
            (abandoned, end) -> running.put(caller, new Running(abandoned, end)),
            (result, own) -> answers.add(caller + (own ? " asks: " : " follows: ") + result),
            () -> answers.add(caller + " is dropped")));
    runTasks();
  }

  private void end(String caller, String result) {
    running.remove(caller).end.accept(result);
    runTasks();
  }

  private void tick() {
    checks.tick();
    runTasks();
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void callersThatArriveDuringACheck_getTheNextOne() {
    maxRunning = 8;
    add("a", "key");
    add("b", "key");
    add("c", "key");
    assertThat(running).containsOnlyKeys("a");

    end("a", "old");
    end("b", "new");

    assertThat(answers).containsExactly("a asks: old", "b asks: new", "c follows: new");
    assertThat(running).isEmpty();
  }

  @Test
  void callersJoinACheckThatWaitsForItsTurn() {
    add("other", "other key");
    add("a", "key");
    add("b", "key");
    end("other", "");
    end("a", "one");

    assertThat(answers).endsWith("a asks: one", "b follows: one");
  }

  @Test
  void floodOfOneGroup_delaysAnotherGroupByOneCheck() {
    for (int i = 0; i < 1_000; i++) {
      add("guess" + i, "password" + i, "noisy host", "app");
    }
    add("same host", "key", "noisy host", "other user");
    add("other host", "other key", "quiet host", "app");

    List<String> order = new ArrayList<>();
    while (order.size() < 5) {
      order.add(running.keySet().iterator().next());
      end(order.getLast(), "");
    }

    assertThat(order).containsExactly("guess0", "guess1", "other host", "same host", "guess2");
  }

  @Test
  void callerThatHasLeft_causesNoCheck() {
    add("a", "key");
    add("behind", "key");
    add("queued", "second key");
    add("next", "third key");
    left.addAll(Set.of("behind", "queued"));
    tick();
    left.add("next");
    end("a", "");

    assertThat(running).isEmpty();
    assertThat(answers)
        .containsExactly("behind is dropped", "queued is dropped", "a asks: ", "next is dropped");
  }

  @Test
  void check_goesOnForTheOthers_whenItsOwnCallerLeaves() {
    add("first", "key");
    add("a", "key");
    add("b", "key");
    end("first", "");

    left.add("a");
    assertThat(running.get("a").abandoned.getAsBoolean()).isFalse();
    left.add("b");
    assertThat(running.get("a").abandoned.getAsBoolean()).isTrue();
  }

  @Test
  void hangingCheck_holdsUpNoLaterCaller_andItsEndStartsNoFurtherCheck() {
    maxRunning = 8;
    add("hangs", "key");
    add("a", "key");
    nanos += CheckCoalescer.PATIENCE.toNanos() + 1;
    tick();
    add("b", "key");
    assertThat(running).containsOnlyKeys("hangs", "a");

    end("hangs", "old");
    assertThat(running).containsOnlyKeys("a");
    end("a", "newer");
    end("b", "newest");

    assertThat(answers).containsExactly("hangs asks: old", "a asks: newer", "b asks: newest");
  }
}
