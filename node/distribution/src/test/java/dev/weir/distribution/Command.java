package dev.weir.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** A command line. It runs with the system's {@code PATH} as its only variable. */
record Command(List<String> words) {
  /** The mounts belong to a private namespace, so they end with the process. */
  private static final String CHROOT =
      """
      root=$1 user=$2; shift 2; cd "$root"
      mkdir -p dev proc sys tmp
      touch dev/null dev/random dev/urandom
      echo "127.0.0.1 localhost $(uname -n)" >etc/hosts
      mount --bind -o ro "$root" "$root"
      for path in dev/null dev/random dev/urandom proc sys; do
        mount --rbind "/$path" "$root/$path"
      done
      mount -t tmpfs tmp "$root/tmp"
      exec chroot --userspec="$user" "$root" "$@"
      """;

  static Command of(Object... words) {
    return new Command(List.of()).with(words);
  }

  /** Runs the words that follow as {@code UID:GID}, in a root where only /tmp is writable. */
  static Command inReadOnlyRoot(Path root, String user) {
    return of("unshare", "--mount", "sh", "-ec", CHROOT, "sh", root, user);
  }

  Command with(Object... more) {
    return new Command(
        Stream.concat(words.stream(), Arrays.stream(more).map(String::valueOf)).toList());
  }

  ProcessBuilder builder() {
    ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
    return builder;
  }

  /** Returns the output of a successful run. */
  String run() {
    return exitsWith(0);
  }

  String exitsWith(int status) {
    try {
      Process process = builder().start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertThat(process.onExit().join().exitValue()).as("%s%n%s", words, output).isEqualTo(status);
      return output.strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
