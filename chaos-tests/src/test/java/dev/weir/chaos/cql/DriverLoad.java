package dev.weir.chaos.cql;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.JavaCommand;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.util.List;
import java.util.UUID;

/**
 * A process that sends requests with one driver at its default settings.
 *
 * <p>The program takes a host, a port and a writer's name. It runs rounds 20 ms apart until its
 * input ends. A round is four identical idempotent reads and, unless the name is empty, a counter
 * increment. Each request prints {@code read|write MILLIS ok HOST} or {@code … failed ERROR}.
 */
final class DriverLoad implements AutoCloseable {

  static final String TABLE =
      "CREATE TABLE chat.counts (channel int, writer text, n counter, PRIMARY KEY (channel,"
          + " writer))";

  /** The drivers under test. */
  enum Driver {
    JAVA,
    NODE_JS,
    PYTHON
  }

  /**
   * A finished request.
   *
   * @param detail the host that answered, or the error
   */
  record Request(boolean write, long millis, boolean failed, String detail) {

    static Request parse(String line) {
      String[] words = line.split(" ", 4);
      return new Request(
          words[0].equals("write"), Long.parseLong(words[1]), words[2].equals("failed"), words[3]);
    }
  }

  private final Driver driver;
  private final String writer;
  private final DriverProcess process;

  DriverLoad(Driver driver, NodeAddress contactPoint, boolean writes)
      throws IOException, InterruptedException {
    this.driver = driver;
    writer = writes ? UUID.randomUUID().toString() : "";
    String[] arguments = {contactPoint.host(), Integer.toString(contactPoint.port()), writer};
    process =
        switch (driver) {
          case JAVA ->
              new DriverProcess(
                  new ProcessBuilder(
                      JavaCommand.of(
                          ClusterTuning.SMALL.nodeJvm(),
                          JavaDriverLoad.class.getName(),
                          List.of(arguments))));
          case NODE_JS -> DriverProcess.node(DriverProcess.resource("load.js"), arguments);
          case PYTHON -> DriverProcess.python(DriverProcess.resource("load.py"), arguments);
        };
  }

  Driver driver() {
    return driver;
  }

  void awaitConnected() throws IOException {
    process.awaitLine("ready");
  }

  /** Returns the requests that have finished so far. */
  List<Request> requests() throws IOException {
    return process.lines().stream()
        .filter(line -> line.startsWith("read ") || line.startsWith("write "))
        .map(Request::parse)
        .toList();
  }

  /** Lets the current round end, and waits for the program's exit. */
  void finish() throws IOException, InterruptedException {
    process.finish();
  }

  /** Counts the increments of this program that the database has applied. */
  long appliedWrites(CqlSession session) {
    SimpleStatement all =
        SimpleStatement.newInstance("SELECT writer, n FROM chat.counts")
            .setConsistencyLevel(ConsistencyLevel.ALL);
    return session.execute(all).all().stream()
        .filter(row -> writer.equals(row.getString(0)))
        .mapToLong(row -> row.getLong(1))
        .sum();
  }

  @Override
  public void close() throws IOException {
    process.close();
  }
}
