package dev.weir.node.server.operations.console;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import dev.weir.topology.NodeAddress;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The Chromium on the PATH, without a window. Only the thread that starts it may use it. */
public final class Chromium implements AutoCloseable {

  private final Playwright playwright;
  private final Browser browser;

  public Chromium() {
    Map<String, String> environment =
        Map.of(
            "PLAYWRIGHT_NODEJS_PATH",
            onPath("node").toString(),
            "PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD",
            "1");
    BrowserType.LaunchOptions options =
        new BrowserType.LaunchOptions()
            .setExecutablePath(onPath("chromium"))
            // Chromium's sandbox refuses to run as root.
            .setChromiumSandbox(!System.getProperty("user.name").equals("root"))
            .setArgs(
                List.of(
                    "--disable-gpu",
                    "--disable-quic",
                    "--disable-background-networking",
                    "--disable-component-update",
                    "--disable-sync",
                    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"));
    playwright = Playwright.create(new Playwright.CreateOptions().setEnv(environment));
    try {
      browser = playwright.chromium().launch(options);
    } catch (RuntimeException e) {
      playwright.close();
      throw e;
    }
  }

  private static Path onPath(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(directory -> Path.of(directory, program))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(program + " is not on the PATH: install it"));
  }

  /** Opens a node's console with storage of its own. */
  public ConsoleTab open(NodeAddress admin) {
    return new ConsoleTab(browser.newContext(), "http://" + admin + "/");
  }

  /** Like {@link #open}, and accepts the node's self-signed certificate. */
  public ConsoleTab openWithTls(NodeAddress admin) {
    var options = new Browser.NewContextOptions().setIgnoreHTTPSErrors(true);
    return new ConsoleTab(browser.newContext(options), "https://" + admin + "/");
  }

  @Override
  public void close() {
    playwright.close();
  }
}
