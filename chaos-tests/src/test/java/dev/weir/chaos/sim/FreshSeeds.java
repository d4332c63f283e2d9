package dev.weir.chaos.sim;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Derives seeds from the node's sources. Each change tests new seeds, and each commit is
 * reproducible.
 */
final class FreshSeeds {

  /** Hexadecimal digits taken from the tree hash, to keep seeds short. */
  private static final int DIGITS = 8;

  private static final long WITHOUT_GIT = 1;

  private FreshSeeds() {}

  /** The first seed. {@code -Dweir.sim.seed=S} overrides it. */
  static long first() {
    Long wanted = Long.getLong("weir.sim.seed");
    return wanted != null ? wanted : ofTree(tree());
  }

  /** The git tree hash of the node's sources at HEAD; empty outside a clone. */
  private static String tree() {
    try {
      Process git =
          new ProcessBuilder("git", "rev-parse", "--verify", "--quiet", "HEAD:node/src/main")
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      return git.waitFor(10, TimeUnit.SECONDS) && git.exitValue() == 0 ? output.strip() : "";
    } catch (IOException e) {
      return "";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "";
    }
  }

  static long ofTree(String tree) {
    return tree.length() < DIGITS
        ? WITHOUT_GIT
        : 1 + Long.parseUnsignedLong(tree.substring(0, DIGITS), 16);
  }
}
