package dev.weir.test.cassandra;

import dev.weir.test.launcher.CacheDirectory;
import java.io.IOException;
import java.util.List;

/** A build that runs two test JVMs at once and then a third. Each prints its Cassandra's port. */
final class ForkingBuild {
  private ForkingBuild() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (arguments.length > 0) {
      int port;
      try (CassandraServer cassandra = CassandraServer.create()) {
        port = cassandra.contactPoint().getPort();
      }
      System.out.println("port " + port);
      return;
    }
    ProcessBuilder fork = java(ForkingBuild.class.getName(), "fork").inheritIO();
    Process first = fork.start();
    if (fork.start().waitFor() == 0 && first.waitFor() == 0 && fork.start().waitFor() == 0) {
      System.in.readAllBytes();
    }
  }

  static ProcessBuilder java(String... arguments) {
    var builder =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-Dweir.test.cache=" + CacheDirectory.located().root());
    builder.command().addAll(List.of(arguments));
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    return builder.redirectError(ProcessBuilder.Redirect.INHERIT);
  }
}
