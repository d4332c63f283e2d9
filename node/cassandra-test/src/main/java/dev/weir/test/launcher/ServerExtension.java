package dev.weir.test.launcher;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A server that runs while any test class or test uses it. A static field serves a class with its
 * nested classes. An instance field serves the tests of that instance.
 */
public abstract class ServerExtension
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        AutoCloseable {

  /** A set, because JUnit also calls "after" when another extension has prevented "before". */
  private final Set<String> users = new HashSet<>();

  /** Starts the server unless it runs, and blocks until it serves. */
  public abstract void start();

  /** Stops the server if it runs, and discards its data. It can be started again. */
  @Override
  public abstract void close();

  @Override
  public void beforeAll(ExtensionContext context) {
    enter(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    enter(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    leave(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    leave(context);
  }

  private synchronized void enter(ExtensionContext context) {
    users.add(context.getUniqueId());
    start();
  }

  private synchronized void leave(ExtensionContext context) {
    users.remove(context.getUniqueId());
    if (users.isEmpty()) {
      close();
    }
  }
}
