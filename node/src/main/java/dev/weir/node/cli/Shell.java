package dev.weir.node.cli;

import dev.weir.messages.Ticker;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Map;

/** A command's access to its process: streams, environment, clocks and signals. */
public final class Shell {

  private static final String HOME = "weir.home";

  private final Surroundings surroundings;
  private final Output output;

  Shell(Surroundings surroundings, Output output) {
    this.surroundings = surroundings;
    this.output = output;
  }

  public Output output() {
    return output;
  }

  /** Standard input. */
  public InputStream in() {
    return surroundings.streams().in();
  }

  public Map<String, String> environment() {
    return surroundings.environment();
  }

  public InstantSource clock() {
    return surroundings.clock();
  }

  public Ticker ticker() {
    return surroundings.ticker();
  }

  Connector connector() {
    return surroundings.connector();
  }

  /** Returns the root of Weir's checkout or installation. */
  public Path home() {
    return Path.of(System.getProperty(HOME, ".")).toAbsolutePath().normalize();
  }

  /** Runs {@code stop} on Ctrl-C or SIGTERM. The process then waits for the command to return. */
  public Interrupts.Registration onInterrupt(Runnable stop) {
    return surroundings.interrupts().register(stop);
  }

  /** Like {@link #onInterrupt(Runnable)}, with a longer grace period. */
  public Interrupts.Registration onInterrupt(Runnable stop, Duration patience) {
    return surroundings.interrupts().register(stop, patience);
  }

  /** Whether standard input and standard error are terminals, so that the user can be prompted. */
  public boolean isInteractive() {
    return surroundings.streams().isTerminal(0) && surroundings.streams().isTerminal(2);
  }

  /** Asks a question; anything but yes means no. */
  public boolean confirm(String question) throws IOException {
    output.err().print(Plain.text(question) + " [y/N] ");
    output.err().flush();
    String answer =
        new BufferedReader(new InputStreamReader(in(), StandardCharsets.UTF_8)).readLine();
    String word = answer == null ? "" : answer.strip().toLowerCase(Locale.ROOT);
    return word.equals("y") || word.equals("yes");
  }

  /** Whether standard output is a terminal. */
  boolean printsToTerminal() {
    return surroundings.streams().isTerminal(1);
  }
}
