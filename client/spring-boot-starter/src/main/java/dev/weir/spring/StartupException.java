package dev.weir.spring;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.ssl.NoSuchSslBundleException;

/** The client cannot start. Carries the advice for Spring Boot's failure report. */
final class StartupException extends RuntimeException {

  private final String action;

  private StartupException(String description, String action, @Nullable Throwable cause) {
    super(description, cause);
    this.action = action;
  }

  StartupException(String description, String action) {
    this(description, action, null);
  }

  /** Runs a conversion, and names the property if it fails. */
  static <T> T checking(String property, Supplier<T> conversion) {
    try {
      return conversion.get();
    } catch (WeirException | IllegalArgumentException | NoSuchSslBundleException e) {
      throw new StartupException(
          "%s is invalid: %s".formatted(property, e.getMessage()),
          "Correct %s in the application's configuration.".formatted(property),
          e);
    }
  }

  static StartupException notConnected(WeirException e) {
    return new StartupException(
        "The Weir client cannot connect (%s): %s".formatted(e.code(), e.getMessage()),
        e.code() == ErrorCode.UNAUTHENTICATED
            ? "Check weir.token or weir.token-file, and weir.tls."
            : "Check weir.contacts and weir.tls. To start without a node, set"
                + " weir.fail-fast=false.",
        e);
  }

  /** Prints the description and the advice instead of a stack trace. */
  static final class Analyzer extends AbstractFailureAnalyzer<StartupException> {
    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, StartupException cause) {
      return new FailureAnalysis(cause.getMessage(), cause.action, cause);
    }
  }
}
