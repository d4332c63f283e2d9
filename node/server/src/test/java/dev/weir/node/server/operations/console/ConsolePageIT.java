package dev.weir.node.server.operations.console;

import static dev.weir.node.server.operations.console.ConsoleTab.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Keyboard;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import dev.weir.node.TestTimings;
import dev.weir.node.foundation.auth.AccessConfig;
import dev.weir.node.foundation.auth.ChannelScope;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.foundation.auth.Permissions;
import dev.weir.node.foundation.auth.RevocationList;
import dev.weir.node.foundation.auth.Role;
import dev.weir.node.foundation.auth.TokenIssuer;
import dev.weir.node.server.admin.AdminServer;
import dev.weir.node.server.operations.telemetry.TimelineEvent;
import dev.weir.topology.NodeAddress;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console in Chromium, over a {@link SimulatedDeployment}. */
@Tag("tools")
class ConsolePageIT {

  private static final String MARKUP = "<script>alert(1)</script><img src=x onerror=alert(2)>\"'`";
  private static final String HOSTILE = MARKUP + "\n\u202e";
  private static final String SHOWN = MARKUP + "\\n\\u202e";
  private static final String STATE = "#connection-state";
  private static final String FIRST_NODE = "#nodes tbody tr:first-child";

  private static Chromium chromium;

  @BeforeAll
  static void start() {
    chromium = new Chromium();
  }

  @AfterAll
  static void stop() {
    chromium.close();
  }

  private static SimulatedDeployment deployment(int port, String text) {
    return new SimulatedDeployment(port, text, ClientAuthenticator.open());
  }

  @Test
  void hostileText_staysText_andEveryStateIsAccessible() throws Exception {
    try (SimulatedDeployment deployment = deployment(0, HOSTILE);
        ConsoleTab tab = chromium.open(deployment.address())) {
      tab.awaitText("#hot tbody tr:first-child .name", SHOWN + " " + SimulatedDeployment.CHANNEL);
      for (String place :
          List.of(
              "h1",
              "#advice",
              "#regions",
              "#statements",
              "#rules .name",
              "#rules .prose",
              "#hot .prose",
              FIRST_NODE,
              "#timeline")) {
        assertThat(tab.text(place)).as(place).contains(SHOWN);
      }
      assertThat(tab.text("#held"))
          .contains(
              SHOWN + " " + SimulatedDeployment.CHANNEL,
              "chat.messages " + SHOWN,
              "9,000 writes",
              "would wait");
      assertThat(tab.text("#slow .prose")).contains("unavailable " + SHOWN, "from " + SHOWN);
      assertThat(tab.page().locator("body script, body img").count()).isZero();
      assertThat(tab.text("#advice-title")).endsWith("2 issues");
      assertThat(tab.text("[data-region=ap]")).contains("75 % evacuated", "ends at", "84 ms");
      assertThat(tab.text("[data-region=sa]")).contains("silent for 42 s").doesNotContain("8.2 ms");
      assertThat(tab.copy("#slow"))
          .isEqualTo("weir history -9007199254740993 --limit 1 --explain --contact '[::1]:7400'");
      tab.page().click("#pause");
      tab.assertAccessible("simulated");
    }
  }

  @Test
  void eachKindOfDetails_hasItsRunbook_andKeepsHostileTextAsText() throws Exception {
    try (SimulatedDeployment deployment = deployment(0, HOSTILE);
        ConsoleTab tab = chromium.open(deployment.address())) {
      Map.of(
              "#advice",
              "A database is down",
              "#nodes",
              "Check a node",
              "#held",
              "A partition is throttled",
              "#hot tr:nth-child(4)",
              "A partition is hot")
          .forEach((block, runbook) -> {
            tab.page().locator(block + " .open").first().click();
            tab.awaitText(".runbook", "Runbook: " + runbook, "Done when");
            assertThat(tab.text(".runbook")).doesNotContain("`", "**", "](", "|");
            assertThat(tab.text("#details .body")).contains(SHOWN);
            assertThat(tab.text(".offers"))
                .as("a key with a line end")
                .doesNotContain("--partition");
            assertThat(tab.page().locator("body script, body img").count()).isZero();
            assertThat(tab.text(".runbook").contains("names are examples"))
                .isEqualTo(block.equals("#advice"));
            tab.screenshot(runbook.replace(' ', '-'));
            tab.page().click("#details-close");
          });

      tab.page().click("#pause");
      tab.page().click("#statements tr:nth-child(2) .open");
      for (String place : List.of("pre", ".body .list", ".related")) {
        tab.awaitText("#details " + place, SHOWN);
      }
      assertThat(tab.text(".offers")).doesNotContain("--caller");
      tab.assertAccessible("statement");
    }
  }

  @Test
  void details_workByKeyboard_andFollowTheirSubjectAcrossUpdates() {
    try (SimulatedDeployment deployment = deployment(0, "words");
        ConsoleTab tab = chromium.open(deployment.address())) {
      Keyboard keys = tab.page().keyboard();
      tabTo(tab, "#statements tr:first-child .open");
      deployment.setHeaviest(48_000_000);
      tab.awaitText("#statements tr:nth-child(2) :focus", "SELECT");
      keys.press("Enter");
      tab.awaitText("#details", "000000000000 in us", "running at once\n0.8");
      String offers = tab.text(".offers");

      tabTo(tab, ".runbook [data-section=a-partition-is-hot]");
      deployment.setHeaviest(600_000_000);
      tab.awaitText("#details", "running at once\n10", offers);
      keys.press("Enter");
      tab.awaitText(".runbook:focus h3", "A partition is hot");
      keys.press("Escape");
      tab.awaitText("#statements tr:first-child :focus", "SELECT");

      keys.press("Space");
      deployment.setHeaviest(0);
      tab.awaitText("#details[open]", "No longer listed", "running at once\n10");
    }
  }

  @Test
  void offeredRules_surviveAShell_andGoToTheirRegion() throws Exception {
    String text = "it's  \"$HOME\" `echo` <b>; *";
    try (SimulatedDeployment deployment = deployment(0, text);
        ConsoleTab tab = chromium.open(deployment.address())) {
      tab.page().click("#statements tr:first-child .open");
      assertThat(tab.copy(".offers li:has-text('Limit')"))
          .isEqualTo(
              "weir cql rule add --statement 000000000000 --limit 4 --for 10m --admin"
                  + " 127.0.0.1:7480");
      assertThat(tab.copyArguments(".offers li:has-text('busiest')"))
          .containsSequence("--caller", text, "--block");
      assertThat(tab.text(".offers")).contains("Run it on the host of us-4");

      tab.page().click(".related li:first-child .open");
      assertThat(tab.copyArguments(".offers"))
          .containsSequence(
              "--table",
              "chat.messages",
              "--partition",
              "('" + text.replace("'", "''") + "')",
              "--max-age")
          .endsWith(deployment.address().toString());
    }
  }

  @Test
  void maxAge_showsOnlyWhereItApplies_andAPhoneShowsTheFiguresFirst() {
    try (SimulatedDeployment deployment = deployment(0, "words");
        ConsoleTab tab = chromium.open(deployment.address())) {
      tab.page().setViewportSize(390, 844);
      tab.awaitText("#totals", "85 %", "writes/s\n50");
      for (String place :
          List.of(
              "#totals",
              "[data-region=eu]",
              "#history",
              "#statements tr:nth-child(2)",
              "#hot tr:has-text('(5)')")) {
        await()
            .untilAsserted(
                () -> assertThat(tab.text(place + " .tag")).as(place).isEqualTo("max-age 250ms"));
      }
      assertThat(tab.text("#held [data-action=max-age]")).isEqualTo("max-age 250ms may apply");
      assertThat(tab.text("#held [data-action=priority]")).isEqualTo("yields: it surges");
      assertThat(tab.text("[data-region=us], #statements tr:first-child, #hot tr:has-text('(7)')"))
          .contains("(7)")
          .doesNotContain("max-age");

      assertThat(tab.page().locator("#totals").boundingBox().y)
          .isLessThan(tab.page().locator("#advice").boundingBox().y);
      assertThat(
              tab.page()
                  .locator(".scroll")
                  .evaluateAll("all => all.some(each => each.scrollWidth > each.clientWidth)"))
          .isEqualTo(false);
    }
  }

  @Test
  void markOfAShortOutage_namesItsStartFirst() {
    try (SimulatedDeployment deployment = deployment(0, "words");
        ConsoleTab tab = chromium.open(deployment.address())) {
      long start = System.currentTimeMillis() - 100_000;
      deployment.setEvents(
          List.of(
              new TimelineEvent(start, "eu", "eu-4", TimelineEvent.Kind.DATABASE, "is down", ""),
              new TimelineEvent(
                  start + 9_000, "eu", "eu-4", TimelineEvent.Kind.DATABASE, "is back", "")));

      tab.awaitText("#history .marks", "is back");
      assertThat(tab.text("#history .marks li")).matches("1 \\S+ eu: is down, \\S+ eu: is back");
    }
  }

  @Test
  void phone_hasLargeButtons_showsARulesId_andBackClosesOnlyThePanel() {
    try (SimulatedDeployment deployment = deployment(0, "words");
        ConsoleTab tab = chromium.open(deployment.address())) {
      Page page = tab.page();
      page.setViewportSize(390, 844);
      tab.awaitText(STATE, "Live");
      Locator rule = page.locator("#rules [data-title=id] .open").first();
      assertThat(List.of(page.locator("#pause"), rule))
          .allMatch(button -> button.boundingBox().height >= 44);

      rule.click();
      page.click("#details-close");
      rule.click();
      tab.awaitText("#details[open]", "Rule r1", "weir cql rule rm r1 ");
      tab.screenshot("rule-phone");
      page.goBack();
      await().until(() -> !page.isVisible("#details"));
      assertThat(tab.text(STATE)).contains("Live");
      assertThat(page.evaluate("history.state")).isNull();
    }
  }

  @Test
  void title_showsTheState_alsoOfAHiddenTab() {
    try (SimulatedDeployment deployment = deployment(0, "shop");
        ConsoleTab tab = chromium.open(deployment.address())) {
      await().until(tab.page()::title, "✖ 2 issues · shop · Weir"::equals);
      // A browser without a window hides no tab.
      tab.page()
          .evaluate(
              """
              Object.defineProperty(document, 'hidden', { value: true });
              window.requestAnimationFrame = () => {};
              document.dispatchEvent(new Event('visibilitychange'));
              """);
      deployment.freeze();
      await().until(tab.page()::title, "▲ Stale · shop · Weir"::equals);
    }
  }

  @Test
  void keyboard_filtersTurnsPagesAndCopies_andKeepsItsPlace() {
    try (SimulatedDeployment deployment = deployment(0, "words");
        ConsoleTab tab = chromium.open(deployment.address())) {
      Keyboard keys = tab.page().keyboard();
      tab.awaitText(FIRST_NODE, "ap-497", "not ready");

      tabTo(tab, "#regions .copy");
      keys.press("Enter");
      String command = "weir region status --admin " + deployment.address();
      tab.awaitText("#copied", command);
      assertThat(tab.clipboard()).isEqualTo(command);

      tabTo(tab, "#nodes-filter");
      keys.type("ap-");
      tab.awaitText("#nodes .pager", "1–15 of 166");
      tabTo(tab, "#nodes [data-step='1']");
      String before = tab.text(FIRST_NODE);
      await().until(() -> !tab.text(FIRST_NODE).equals(before));
      keys.press("Space");
      tab.awaitText("#nodes .pager", "16–30 of 166");

      tabTo(tab, "#timeline-kind");
      keys.press("ArrowDown");
      tab.awaitText("#timeline .pager", "of 167");
      keys.press("Tab");
      keys.type("event 996.");
      await().until(() -> tab.page().locator("#timeline tbody tr").count() == 1);
    }
  }

  @Test
  void routingMode_isShownUnlessLocalOrOutdated_alsoBesideAWarning() {
    try (SimulatedDeployment deployment = deployment(0, "words");
        ConsoleTab tab = chromium.open(deployment.address())) {
      tab.awaitText(FIRST_NODE, "ap-497");
      for (int width : List.of(1440, 390)) {
        tab.page().setViewportSize(width, 1000);
        tab.screenshot("stances-" + width);
        assertThat(tab.text("#nodes .badge.warning").lines())
            .containsExactly("▲ requests fail, CQL away", "▲ no data", "▲ no data");
        assertThat(tab.text("#nodes .badge.notice").lines())
            .containsExactly(
                "○ ready, CQL in both regions",
                "○ ready, catch-up: 25 %, 12,000 partitions, 36,000 left, 2,000 a second, about"
                    + " 18 s",
                "○ ready, CQL waits");
        Object edge =
            tab.page()
                .locator("#nodes .badge")
                .evaluateAll(
                    "all => Math.ceil(Math.max(...all.map(each =>"
                        + " each.getBoundingClientRect().right)))");
        assertThat((int) edge).isLessThan(width);
      }
    }
  }

  private static void tabTo(ConsoleTab tab, String selector) {
    await()
        .until(() -> {
          tab.page().keyboard().press("Tab");
          return tab.page().locator(selector + ":focus-visible").count() == 1;
        });
  }

  @Test
  void oldData_andALostNode_areSaid_andThePageReturnsByItself() {
    SimulatedDeployment first = deployment(0, "first");
    int port = first.address().port();
    try (ConsoleTab tab = chromium.open(first.address())) {
      try (first) {
        tab.awaitText(STATE, "Live");
        first.freeze();
        tab.awaitText("#connection", "Stale", "data of");
      }
      tab.awaitText("#connection", "Connection lost", "data of");
      assertThat(tab.text(".outdated " + FIRST_NODE)).contains("first");
      assertThat(tab.text("#advice-title")).isEqualTo("✖ Connection lost: no current data");
      tab.screenshot("lost");
      var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
      try (AdminServer _ =
          AdminServer.start(
              new NodeAddress("127.0.0.1", port),
              Optional.empty(),
              registry,
              InstantSource.system())) {
        tab.awaitText(STATE, "Node is starting");
      }
      try (SimulatedDeployment _ = deployment(port, "second")) {
        tab.awaitText("body:not(.outdated) " + STATE, "Live");
        assertThat(tab.text("main")).contains("second").doesNotContain("not ready: first");
      }
    }
  }

  @Test
  void token_isTypedOnce_keptForTheTab_andAskedForAgainWhenRevoked(@TempDir Path directory)
      throws Exception {
    KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    String pem =
        "-----BEGIN PUBLIC KEY-----\n%s\n-----END PUBLIC KEY-----\n"
            .formatted(Base64.getEncoder().encodeToString(pair.getPublic().getEncoded()));
    Path keys = Files.writeString(directory.resolve("issuers.pem"), pem);
    Path revoked = Files.createFile(directory.resolve("revoked"));
    var access =
        new AccessConfig(
            Optional.of(keys),
            new RevocationList(revoked),
            "weir",
            Duration.ZERO,
            Duration.ofDays(1));
    ClientAuthenticator authenticator = ClientAuthenticator.of(access, InstantSource.system());
    long now = Instant.now().getEpochSecond();
    var observe = new Permissions(Set.of(Role.OBSERVE), ChannelScope.ALL);
    TokenIssuer issuer = new TokenIssuer(pair.getPrivate());
    String token = issuer.issue("1", "anna", "weir", observe, now, now + 600);

    try (SimulatedDeployment deployment = new SimulatedDeployment(0, "words", authenticator);
        ConsoleTab tab = chromium.open(deployment.address())) {
      Page page = tab.page();
      signIn(tab, "nonsense");
      tab.awaitText("#sign-in-reason", "token");
      tab.assertAccessible("sign-in");
      signIn(tab, token);
      tab.awaitText(STATE, "Live");
      page.reload();
      tab.awaitText(FIRST_NODE, "ap-497");
      assertThat(page.evaluate("localStorage.length + document.cookie")).isEqualTo("0");
      assertThat(tab.requests()).noneMatch(request -> request.contains(token));

      page.click("#pause");
      page.click(FIRST_NODE + " .open");
      Files.writeString(revoked, "anna\n");
      authenticator.refresh();
      tab.awaitText("#sign-in-reason", "revoked");
      assertThat(page.isVisible("#blocks")).isFalse();
      assertThat(page.isVisible("#details")).isFalse();
      assertThat(page.evaluate("sessionStorage.length")).isEqualTo(0);

      // The pause has ended with its data, or the page would stay empty.
      signIn(tab, issuer.issue("2", "ben", "weir", observe, now, now + 600));
      tab.awaitText(STATE, "Live");

      page.evaluate("sessionStorage.clear()");
      page.reload();
      page.navigate(
          page.url() + "#token=" + issuer.issue("3", "cleo", "weir", observe, now, now + 600));
      tab.awaitText(STATE, "Live");
      assertThat(page.url()).doesNotContain("token");
    }
  }

  private static void signIn(ConsoleTab tab, String token) {
    tab.page().fill("#token", token);
    tab.page().keyboard().press("Enter");
  }

  /**
   * The thread's CPU time holds on a busy machine too. {@code -Dweir.timings} also holds the
   * slowest frame to 50 ms by the clock, which needs an idle one.
   */
  @Test
  void fiveHundredNodes_areDrawnQuickly() {
    try (SimulatedDeployment deployment = deployment(0, "a few ordinary words");
        ConsoleTab tab = chromium.open(deployment.address())) {
      tab.awaitText("#nodes .pager", "of " + SimulatedDeployment.NODES);
      await().until(tab::frameMillis, frames -> frames.size() >= 3);
      int first = tab.frameMillis().size();
      double cpuMillis =
          tab.cpuMillisDuring(() ->
              await()
                  .pollInterval(Duration.ofSeconds(1))
                  .until(tab::frameMillis, frames -> frames.size() >= first + 10));
      List<Long> all = tab.frameMillis();
      List<Long> steady = all.subList(first, all.size());
      double perFrame = cpuMillis / steady.size();
      System.out.printf("console, 500 nodes: %.0f ms of CPU a frame; %s ms%n", perFrame, all);
      assertThat(perFrame).isBetween(0.1, 250.0);
      if (TestTimings.areEnforced()) {
        assertThat(steady).allMatch(millis -> millis <= 50);
      }
    }
  }
}
