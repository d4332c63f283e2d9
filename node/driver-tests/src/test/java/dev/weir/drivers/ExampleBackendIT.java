package dev.weir.drivers;

import static dev.weir.drivers.FailoverRegions.plan;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.workload.cql.CqlApplication;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs two processes of the manual's chat backend in eu, and calls them as a device does. */
@Tag("failover")
@Isolated("needs the processors")
class ExampleBackendIT {
  private static final Path EXAMPLE = DriverProcess.HOME.resolve("docs/examples/backend");
  private static final int MESSAGES = 40;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path directory;

  @AutoClose private static FailoverRegions regions;
  @AutoClose private static final HttpClient HTTP = HttpClient.newHttpClient();

  @AutoClose
  private static final ExecutorService DEVICES = Executors.newVirtualThreadPerTaskExecutor();

  private static final List<DriverProcess> SERVERS = new ArrayList<>();
  private static final List<String> PORTS = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    regions = new FailoverRegions(List.of(plan("eu", 0, 2), plan("us", 1, 1)), "auto", directory);
    try (CqlApplication application = regions.connect(regions.eu)) {
      for (String statement :
          Files.readString(EXAMPLE.resolve("schema.cql")).strip().split(";", 0)) {
        application.session().execute(statement);
      }
    }
    Path secret = Files.writeString(directory.resolve("secret"), "the processes' common secret");
    for (NodePlan node : regions.eu.nodes()) {
      var server =
          new DriverProcess(
              DriverProcess.java(
                  DriverProcess.CLASS_PATH,
                  EXAMPLE.resolve("Server.java").toString(),
                  "0",
                  secret.toString(),
                  "eu",
                  node.listen().toString(),
                  node.cql().orElseThrow().toString()));
      SERVERS.add(server);
      PORTS.add(server.awaitLine("listening on port "));
    }
  }

  @BeforeEach
  void reset() {
    regions.reset();
  }

  @AfterAll
  static void stop() throws IOException {
    for (DriverProcess server : SERVERS) {
      server.close();
    }
  }

  /** A user's request, such as {@code GET /markers}, to one of the two processes. */
  private static HttpResponse<String> tryOnce(int server, long user, String request, String body)
      throws IOException, InterruptedException {
    String[] words = request.split(" ", 2);
    return HTTP.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + PORTS.get(server) + words[1]))
            .header("User", String.valueOf(user))
            .method(words[0], HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static String call(int server, long user, String request, String body) {
    HttpResponse<String> answer =
        await(request)
            .atMost(FailoverRegions.LIMIT)
            .pollDelay(Duration.ZERO)
            .until(() -> tryOnce(server, user, request, body), each -> each.statusCode() != 503);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return answer.body().strip();
  }

  private static String send(long user, long channel, String text) {
    String ticket = call(0, user, "POST /tickets/" + channel, text);
    return call(1, user, "PUT /messages/%d/%s".formatted(channel, ticket), text);
  }

  /** Each as its author and text. */
  private static List<String> messagesOf(long channel) {
    return call(0, 1, "GET /messages/%d/newest".formatted(channel), "")
        .lines()
        .skip(1)
        .map(line -> line.split(" ", 2)[1])
        .toList();
  }

  @Test
  void messagesSentTwiceAtOnce_areStoredOnce_alsoInAnOutage() {
    List<String> texts = IntStream.range(0, MESSAGES).mapToObj(i -> "message " + i).toList();
    for (int i = 0; i < MESSAGES; i++) {
      String text = texts.get(i);
      String put = "PUT /messages/1/" + call(i % 2, 7, "POST /tickets/1", text);
      var one = CompletableFuture.supplyAsync(() -> call(0, 7, put, text), DEVICES);
      var other = CompletableFuture.supplyAsync(() -> call(1, 7, put, text), DEVICES);
      if (i == MESSAGES / 2) {
        regions.cluster.faults().killDatabase(regions.eu);
      }
      assertThat(one.join()).isEqualTo(other.join());
    }
    regions.awaitMode("away");
    List<String> expected = texts.stream().map(text -> "7 " + text).toList();
    assertThat(messagesOf(1))
        .doesNotHaveDuplicates()
        .containsAll(expected.subList(MESSAGES / 2, MESSAGES));
    assertOwnTablesWork(7, 1);

    regions.reset();

    await()
        .atMost(FailoverRegions.LIMIT)
        .untilAsserted(
            () -> assertThat(messagesOf(1)).containsExactlyInAnyOrderElementsOf(expected));
    call(1, 7, "DELETE /me", "");
    assertThat(messagesOf(1)).isEmpty();
  }

  private static void assertOwnTablesWork(long user, long channel) {
    String older = send(user, channel + 100, "older");
    String newer = send(user, channel + 100, "newer");
    call(0, user, "PUT /markers/%d/%s".formatted(channel, newer), "");
    call(1, user, "PUT /markers/%d/%s".formatted(channel, older), "");
    assertThat(call(0, user, "GET /markers", "")).isEqualTo("{%d=%s}".formatted(channel, newer));

    String react = "POST /reactions/%s/heart".formatted(newer);
    IntStream.range(0, 100)
        .mapToObj(i -> CompletableFuture.supplyAsync(() -> call(i % 2, i, react, ""), DEVICES))
        .toList()
        .forEach(CompletableFuture::join);
    assertThat(call(0, user, "GET /reactions/" + newer, "")).isEqualTo("{heart=100}");
  }

  @Test
  void ticket_fitsNoOtherAuthorChannelOrText() throws Exception {
    String ticket = call(0, 8, "POST /tickets/2", "mine");
    call(0, 8, "PUT /messages/2/" + ticket, "mine");

    assertThat(
            List.of(
                tryOnce(1, 9, "PUT /messages/2/" + ticket, "mine"),
                tryOnce(1, 8, "PUT /messages/3/" + ticket, "mine"),
                tryOnce(1, 8, "PUT /messages/2/" + ticket, "other")))
        .extracting(HttpResponse::statusCode)
        .containsOnly(403);
    assertThat(tryOnce(1, 8, "PUT /messages/2/1.old", "mine").body()).contains("expired");
    send(8, 2, "hi\r1 9 forged");
    assertThat(messagesOf(2)).containsExactly("8 hi 1 9 forged", "8 mine");
  }

  @Test
  void erasedUser_leavesNothing_andAFollowerKeepsItsPlace() {
    assertOwnTablesWork(10, 4);
    send(11, 104, "stays");
    String cursor = call(0, 1, "GET /messages/104/newest", "").lines().findFirst().orElseThrow();
    send(11, 104, "new");
    assertThat(call(1, 1, "GET /messages/104/" + cursor, "").lines().skip(1))
        .singleElement()
        .asString()
        .endsWith("11 new");

    call(1, 10, "DELETE /me", "");

    assertThat(messagesOf(104)).containsExactly("11 new", "11 stays");
    assertThat(call(0, 10, "GET /markers", "")).isEqualTo("{}");
  }
}
