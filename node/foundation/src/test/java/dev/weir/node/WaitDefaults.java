package dev.weir.node;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Sets Awaitility up for test classes that run side by side. JUnit loads it automatically. */
public final class WaitDefaults implements BeforeAllCallback {

  @Override
  public void beforeAll(ExtensionContext context) {
    // Tests that share two CPUs can exceed the default of 10 s.
    Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    // Otherwise a wait fails with an exception from any thread, even one of another test.
    Awaitility.doNotCatchUncaughtExceptionsByDefault();
  }
}
