package dev.weir.node.store.driver;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.auth.AuthenticationException;
import com.datastax.oss.driver.api.core.connection.ClosedConnectionException;
import com.datastax.oss.driver.api.core.servererrors.CoordinatorException;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;

/** Explains why the store could not be opened, and which setting to check. */
public final class ConnectErrors {

  private final StoreConnection connection;

  public ConnectErrors(StoreConnection connection) {
    this.connection = connection;
  }

  /**
   * Translates a driver error.
   *
   * @return CONFIG_INVALID for wrong settings, UNAVAILABLE if the database answers with an error,
   *     DATABASE_UNREACHABLE for other possibly transient failures
   */
  public WeirException of(DriverException error) {
    List<Throwable> causes = causesOf(error);
    if (error instanceof QueryValidationException && DriverErrors.isGone(error)) {
      // A database node that has just started may not know new tables yet.
      return new WeirException(
          ErrorCode.UNAVAILABLE,
          "a database node lacks the current schema of keyspace '%s': %s"
              .formatted(connection.keyspace(), error.getMessage()),
          error);
    }
    if (error instanceof QueryValidationException) {
      return invalid(
          "the database refused to open or create keyspace '%s': %s"
              .formatted(connection.keyspace(), error.getMessage()),
          error);
    }
    return first(
            causes,
            cause -> cause instanceof SSLException && !DriverEventLoops.isHandshakeTimeout(cause))
        .map(cause -> tlsFailure(causes, cause, error))
        .or(() ->
            first(causes, UnavailableException.class::isInstance)
                .map(cause -> tooFewReplicas((UnavailableException) cause, error)))
        .or(() ->
            first(causes, AuthenticationException.class::isInstance)
                .map(cause -> loginRefused(cause, error)))
        .or(() ->
            first(causes, CoordinatorException.class::isInstance)
                .map(cause -> statementFailed(cause, error)))
        .orElseGet(() -> unreachable(describe(error) + hint(causes), error));
  }

  /** A failed heartbeat has no message of its own. */
  private static String describe(DriverException error) {
    return Objects.requireNonNullElse(error.getMessage(), String.valueOf(error.getCause()));
  }

  /** A database that requires TLS or a client certificate just closes the connection. */
  private String hint(List<Throwable> causes) {
    boolean closed =
        first(
                causes,
                cause ->
                    cause instanceof ClosedConnectionException
                        || cause instanceof ClosedChannelException)
            .isPresent();
    if (!closed) {
      return "";
    }
    return connection.tls().isEmpty()
        ? "; a database that requires TLS closes connections without it: set"
            + " database.tls.authorities"
        : "; a database that requires a certificate closes connections without one: set"
            + " database.tls.certificate";
  }

  private String user() {
    return connection
        .login()
        .map(login -> "user '%s' of database.username".formatted(login.username()))
        .orElse("connections without database.username");
  }

  private WeirException tlsFailure(List<Throwable> causes, Throwable cause, DriverException error) {
    String text = String.valueOf(cause.getMessage());
    if (first(causes, CertPathBuilderException.class::isInstance).isPresent()) {
      return invalid(
          "none of database.tls.authorities signed the certificate of the database at "
              + addresses(),
          error);
    }
    Optional<Throwable> certificate = first(causes, CertificateException.class::isInstance);
    if (certificate.isPresent()) {
      return invalid(
          "the certificate of the database at %s is refused: %s. If only its names are wrong, set database.tls.verify-hosts: false"
              .formatted(addresses(), certificate.get().getMessage()),
          error);
    }
    String advice =
        text.contains("fatal alert")
            ? "; it may require a trusted client certificate: set database.tls.certificate"
            : "";
    return invalid(
        "the TLS handshake with the database at %s failed: %s%s"
            .formatted(addresses(), text, advice),
        error);
  }

  private WeirException tooFewReplicas(UnavailableException missing, DriverException error) {
    return new WeirException(
        ErrorCode.UNAVAILABLE,
        "keyspace '%s' in data centre '%s': %s"
            .formatted(
                connection.keyspace(),
                connection.localDatacenter(),
                DriverErrors.tooFewReplicas(missing)),
        error);
  }

  private WeirException loginRefused(Throwable cause, DriverException error) {
    return new WeirException(
        ErrorCode.DATABASE_UNREACHABLE,
        "the database at %s refuses %s: %s".formatted(addresses(), user(), cause.getMessage()),
        error);
  }

  /** Nodes that create a keyspace together can make each other's transactions time out. */
  private WeirException statementFailed(Throwable cause, DriverException error) {
    return new WeirException(
        ErrorCode.UNAVAILABLE,
        "the database at %s answers, but could not open or create keyspace '%s': %s"
            .formatted(addresses(), connection.keyspace(), cause.getMessage()),
        error);
  }

  private WeirException unreachable(String why, DriverException error) {
    return new WeirException(
        ErrorCode.DATABASE_UNREACHABLE,
        "no database of data centre '%s' answers at %s: %s"
            .formatted(connection.localDatacenter(), addresses(), why),
        error);
  }

  private static WeirException invalid(String message, DriverException error) {
    return new WeirException(ErrorCode.CONFIG_INVALID, message, error);
  }

  private String addresses() {
    return connection.contactPoints().stream()
        .map(NodeAddress::toString)
        .collect(Collectors.joining(", "));
  }

  private static Optional<Throwable> first(List<Throwable> causes, Predicate<Throwable> wanted) {
    return causes.stream().filter(wanted).findFirst();
  }

  /** The error and all its causes, including the driver's error for each node. */
  private static List<Throwable> causesOf(Throwable error) {
    List<Throwable> causes = new ArrayList<>();
    Set<Throwable> met = Collections.newSetFromMap(new IdentityHashMap<>());
    collect(error, met, causes);
    return causes;
  }

  private static void collect(Throwable error, Set<Throwable> met, List<Throwable> causes) {
    if (!met.add(error)) {
      return;
    }
    causes.add(error);
    if (error instanceof AllNodesFailedException all) {
      all.getAllErrors().values().forEach(each -> each.forEach(one -> collect(one, met, causes)));
    }
    if (error.getCause() != null) {
      collect(error.getCause(), met, causes);
    }
  }
}
