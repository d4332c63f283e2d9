package dev.weir.node.embedded.child;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * The main class of a database process: runs Cassandra's daemon for as long as the parent lives.
 *
 * <p>The parent holds standard input open, so the end of the input means that the parent has died.
 * This process then stops gracefully, or halts after {@link #ORPHAN_LIMIT_MILLIS}. The standard
 * streams also carry this protocol:
 *
 * <pre>
 *   child  → parent   started A@7      CQL is served; A@7 is the address and generation
 *   parent → child    await A@7 B@4    reply when these members are alive and fully known
 *   child  → parent   seen A@7 B@4
 * </pre>
 */
public final class DatabaseMain {
  /** How long an orphan may take to flush and close before it halts. */
  private static final long ORPHAN_LIMIT_MILLIS = 10_000;

  private static final int HALTED = 75;
  private static final int DIRECTORY_TAKEN = 73;

  private final PrintStream reports;
  private final CompletableFuture<ClusterView> started = new CompletableFuture<>();

  /** Stays open until the process exits, to hold the directory lock. */
  private final FileChannel directory;

  private DatabaseMain(PrintStream reports, FileChannel directory) {
    this.reports = reports;
    this.directory = directory;
  }

  /**
   * Runs Cassandra in this process; returns when CQL is served, while Cassandra's threads go on.
   * Arguments: the directory's lock file, and the parent's process id.
   */
  public static void main(String[] args) throws ReflectiveOperationException, IOException {
    var directory = FileChannel.open(Path.of(args[0]), CREATE, WRITE);
    var main = new DatabaseMain(System.out, directory);
    main.lockDirectory(args[1]);
    // Standard output is reserved for the protocol.
    System.setOut(System.err);
    daemon("parent-link", main::readParentRequests);
    Class.forName("org.apache.cassandra.service.CassandraDaemon")
        .getMethod("main", String[].class)
        .invoke(null, (Object) new String[0]);
    main.reportStarted();
  }

  private void lockDirectory(String parent) throws IOException {
    if (directory.tryLock() == null) {
      System.err.println("another database process works in this directory");
      System.exit(DIRECTORY_TAKEN);
    }
    String holder = ProcessHandle.current().pid() + " " + parent + "\n";
    directory.truncate(0).write(ByteBuffer.wrap(holder.getBytes(UTF_8)));
  }

  private void reportStarted() throws ReflectiveOperationException {
    var view = new ClusterView();
    reports.println("started " + view.self());
    started.complete(view);
  }

  private void readParentRequests() {
    try (var requests = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      for (String request = requests.readLine(); request != null; request = requests.readLine()) {
        if (request.startsWith("await ")) {
          String members = request.substring("await ".length());
          daemon("await-cluster", () -> reportWhenSeen(members));
        }
      }
    } catch (IOException e) {
      System.err.println("the link to the parent broke: " + e);
    }
    exit();
  }

  private void reportWhenSeen(String members) {
    try {
      started.join().await(members.split(" "));
      reports.println("seen " + members);
    } catch (ReflectiveOperationException e) {
      System.err.println("cannot ask Cassandra for its view of the cluster: " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void exit() {
    daemon("orphan-limit", DatabaseMain::haltAfterLimit);
    System.exit(0);
  }

  @SuppressWarnings("PreferJavaTimeOverload") // Java 11 lacks it.
  private static void haltAfterLimit() {
    try {
      Thread.sleep(ORPHAN_LIMIT_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Runtime.getRuntime().halt(HALTED);
  }

  private static void daemon(String name, Runnable task) {
    var thread = new Thread(task, "weir-" + name);
    thread.setDaemon(true);
    thread.start();
  }
}
