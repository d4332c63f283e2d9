package dev.weir.node.foundation.auth;

import dev.weir.client.tls.Tls;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads certificates, keys and revocations when their files change. While a file is unusable, its
 * last good content stays in use. Needs its own thread, because it reads files.
 */
public final class CertificateReloader {

  private static final Logger log = LoggerFactory.getLogger(CertificateReloader.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final BooleanSupplier refresh;
  private String lastProblem = "";

  private CertificateReloader(BooleanSupplier refresh) {
    this.refresh = refresh;
  }

  /** Reloads the server's TLS and authentication files until {@code thread} is shut down. */
  public static void start(ServerSecurity serverSecurity, ScheduledExecutorService thread) {
    serverSecurity.tls().ifPresent(tls -> start(tls, thread));
    serverSecurity.endpoint().tls().ifPresent(drivers -> start(drivers.tls(), thread));
    // A separate task, so that revocations apply while a certificate is broken.
    start(
        () -> {
          serverSecurity.authenticator().refresh();
          return false;
        },
        thread);
  }

  /** Reloads revocations that no authenticator reads, until {@code thread} is shut down. */
  public static void start(RevocationList revoked, ScheduledExecutorService thread) {
    start(reading(revoked), thread);
  }

  /** Reloads what decides about other nodes once. Blocks. */
  public static void reloadNow(SecurityConfig config) {
    config.tls().ifPresent(tls -> new CertificateReloader(tls::refresh).reload());
    new CertificateReloader(reading(config.revoked())).reload();
  }

  private static BooleanSupplier reading(RevocationList revoked) {
    return () -> {
      revoked.refresh();
      return false;
    };
  }

  /** Reloads the files of {@code tls} until {@code thread} is shut down. */
  public static void start(Tls tls, ScheduledExecutorService thread) {
    start(tls::refresh, thread);
  }

  private static void start(BooleanSupplier refresh, ScheduledExecutorService thread) {
    PeriodicTask.schedule(thread, INTERVAL, INTERVAL, new CertificateReloader(refresh)::reload);
  }

  private void reload() {
    String problem = "";
    try {
      if (refresh.getAsBoolean()) {
        log.info("reloaded the certificates; new connections use them");
      }
    } catch (WeirException e) {
      problem = String.valueOf(e.getMessage());
    } catch (RuntimeException e) {
      // A broken file is logged once, whatever it throws.
      problem = e.toString();
    }
    if (!problem.isEmpty() && !problem.equals(lastProblem)) {
      log.warn("cannot reload a file, keeping its previous content: {}", problem);
    }
    lastProblem = problem;
  }
}
