package dev.weir.client;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Resolves hosts on separate threads, because the system resolver blocks. */
final class SystemHostResolver implements Ground.Names {

  private static final int MAX_LOOK_UPS = 8;

  private final ThreadPoolExecutor threads;

  SystemHostResolver() {
    // The queue holds at most one lookup per endpoint.
    threads =
        new ThreadPoolExecutor(
            MAX_LOOK_UPS,
            MAX_LOOK_UPS,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            SystemHostResolver::thread);
    threads.allowCoreThreadTimeOut(true);
  }

  @Override
  public void lookUp(
      String host, Consumer<List<InetAddress>> found, Consumer<UnknownHostException> unknown) {
    try {
      threads.execute(() -> answer(host, found, unknown));
    } catch (OutOfMemoryError e) {
      // No thread can be started. The next connection attempt resolves the host again.
      unknown.accept(new UnknownHostException("%s: %s".formatted(host, e.getMessage())));
    }
  }

  private static void answer(
      String host, Consumer<List<InetAddress>> found, Consumer<UnknownHostException> unknown) {
    List<InetAddress> addresses;
    try {
      addresses = List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      unknown.accept(e);
      return;
    }
    found.accept(addresses);
  }

  @Override
  public void close() {
    threads.shutdown();
  }

  private static Thread thread(Runnable task) {
    Thread thread = new Thread(task, "weir-client-look-up");
    thread.setDaemon(true);
    return thread;
  }
}
