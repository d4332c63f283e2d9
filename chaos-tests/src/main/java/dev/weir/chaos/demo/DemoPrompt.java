package dev.weir.chaos.demo;

import dev.weir.chaos.demo.EventLog.Event;
import dev.weir.chaos.demo.PromptCommand.Target;
import dev.weir.messages.WeirException;
import dev.weir.node.cli.command.Output;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** The demo's interactive prompt. Executes commands, and prints new events above the input line. */
final class DemoPrompt {

  private static final String PROMPT = "weir> ";
  private static final String CLEAR = "\r\u001b[K";
  private static final int LINES = 16;
  private static final long POLL_MILLIS = 200;

  /** Queued at the end of the input. */
  private static final String END = "quit";

  private final Demo demo;
  private final DemoFaults faults;
  private final Output output;
  private final InstantSource clock;
  private final ZoneId zone;
  private final BlockingQueue<String> lines = new ArrayBlockingQueue<>(LINES);

  DemoPrompt(Demo demo, Output output, InstantSource clock, ZoneId zone) {
    this.demo = demo;
    this.faults = demo.faults();
    this.output = output;
    this.clock = clock;
    this.zone = zone;
  }

  /** Executes commands until {@code quit} or the end of the input. */
  void run(InputStream input) throws InterruptedException {
    Thread.ofPlatform().daemon().name("demo-input").start(() -> read(input));
    output.line("type help for a list of commands");
    printPrompt();
    boolean running = true;
    while (running) {
      String line = lines.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
      if (line != null) {
        running = execute(line);
        output.flush();
        if (running) {
          printPrompt();
        }
      }
      printNewEvents();
    }
  }

  private void read(InputStream input) {
    try (BufferedReader reader =
        new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8))) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        lines.put(line);
      }
      lines.put(END);
    } catch (IOException _) {
      lines.offer(END);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void printPrompt() {
    output.err().print(PROMPT);
    output.err().flush();
  }

  private void printNewEvents() {
    for (Event event : demo.events().drainUnseen()) {
      output.err().println(CLEAR + event.line(zone));
      printPrompt();
    }
  }

  /** Executes a line; returns false for {@code quit}. */
  private boolean execute(String line) throws InterruptedException {
    try {
      Optional<PromptCommand> command = PromptCommand.parse(line, demo.regions());
      return command.isEmpty() || execute(command.get());
    } catch (WeirException e) {
      String.valueOf(e.getMessage()).lines().forEach(output::note);
      return true;
    }
  }

  private boolean execute(PromptCommand command) {
    switch (command) {
      case PromptCommand.Kill _,
          PromptCommand.Slow _,
          PromptCommand.Freeze _,
          PromptCommand.Spoil _,
          PromptCommand.Restart _,
          PromptCommand.Cut _ ->
          demo.applyFault(command, "you", clock.instant());
      case PromptCommand.Heal _ -> {
        logEvent("heal");
        output.note("healing …");
        faults.heal();
        logEvent("healed");
      }
      case PromptCommand.Status _ -> status();
      case PromptCommand.Hot _ -> HotChannelReport.lines(demo.regions()).forEach(output::line);
      case PromptCommand.Timeline _ ->
          demo.events().all().forEach(each -> output.line(each.line(zone)));
      case PromptCommand.Help _ -> help();
      case PromptCommand.Quit _ -> {
        return false;
      }
    }
    return true;
  }

  private void logEvent(String what) {
    demo.events().append(new Event(clock.instant(), "you", what));
  }

  private void status() {
    output.line(faults.status());
    demo.inventory().forEach(output::line);
    output.line(demo.lastLine());
  }

  private void help() {
    output.line("kill TARGET    kill its processes (SIGKILL)");
    output.line("slow TARGET    throttle its processes to a tenth of the time");
    output.line("freeze TARGET  freeze its processes (SIGSTOP)");
    output.line("spoil DATABASE fail a quarter of its statements; needs --proxied");
    output.line("restart TARGET restart its nodes gracefully, one at a time");
    output.line("cut A [to] B   drop all packets between two targets, or one way; needs --apart");
    output.line("heal           end all faults, and wait until everything serves");
    output.line("status         show the faults, the processes and the last second's load");
    output.line("hot            show each node's most read channels");
    output.line("timeline       show past events");
    output.line("quit           stop the demo");
    output.line(
        "TARGET is one of "
            + String.join(
                ", ", PromptCommand.targets(demo.regions()).stream().map(Target::word).toList()));
  }
}
