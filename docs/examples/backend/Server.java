import static java.nio.charset.StandardCharsets.UTF_8;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import dev.weir.messages.WeirException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * Serves a {@link Backend} over HTTP on loopback. The header {@code User} stands for your login.
 * Arguments: port, secret file, data centre, a node's native address, its CQL address.
 */
record Server(Backend backend) {

  private static final int MAX_BODY = 4_000;

  /** Outlasts a failover, so that most requests wait for it and do not fail. */
  private static final Duration TIMEOUT = Duration.ofSeconds(12);

  private record Answer(int status, String text) {}

  public static void main(String[] arguments) throws IOException {
    byte[] secret = Files.readAllBytes(Path.of(arguments[1]));
    WeirClient weir = WeirClient.connect(ClientConfig.of(arguments[3]).withTimeout(TIMEOUT));
    DriverConfigLoader config =
        DriverConfigLoader.programmaticBuilder()
            .withStringList(DefaultDriverOption.CONTACT_POINTS, List.of(arguments[4]))
            .withString(DefaultDriverOption.LOAD_BALANCING_LOCAL_DATACENTER, arguments[2])
            .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, TIMEOUT)
            .build();
    CqlSession cql = CqlSession.builder().withConfigLoader(config).build();
    int port = Integer.parseInt(arguments[0]);
    var http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    http.createContext("/", new Server(new Backend(weir, cql, secret))::serve);
    http.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    http.start();
    System.out.println("listening on port " + http.getAddress().getPort());
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      Answer answer = answer(exchange);
      byte[] body = (answer.text() + "\n").getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.sendResponseHeaders(answer.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** After 503, the device repeats any request but a reaction. */
  private Answer answer(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY + 1);
    if (body.length > MAX_BODY) {
      return new Answer(413, "a message has at most %d bytes".formatted(MAX_BODY));
    }
    String login = exchange.getRequestHeaders().getFirst("User");
    if (login == null) {
      return new Answer(401, "send the header User, with a number");
    }
    try {
      long user = Long.parseLong(login);
      List<String> path = List.of(exchange.getRequestURI().getPath().substring(1).split("/", -1));
      return new Answer(
          200, route(exchange.getRequestMethod(), path, user, new String(body, UTF_8)));
    } catch (WeirException e) {
      return new Answer(e.isSafeToRepeat() ? 503 : 400, e.getMessage());
    } catch (DriverException e) {
      return new Answer(503, e.getMessage());
    } catch (SecurityException e) {
      return new Answer(403, e.getMessage());
    } catch (IllegalArgumentException e) {
      return new Answer(400, e.getMessage());
    }
  }

  private String route(String method, List<String> path, long user, String body) {
    long number = path.size() > 1 ? Long.parseLong(path.get(1)) : 0;
    String last = path.getLast();
    switch (method + " " + path.getFirst() + "/" + (path.size() - 1)) {
      case "POST tickets/1" -> {
        return backend.ticket(user, number, body);
      }
      case "PUT messages/2" -> {
        return backend.send(user, number, body, last).toString();
      }
      case "GET messages/2" -> {
        return lines(backend.page(number, last));
      }
      case "GET reactions/1" -> {
        return backend.reactions(number).toString();
      }
      case "GET markers/0" -> {
        return backend.readMarkers(user).toString();
      }
      case "POST reactions/2" -> backend.react(number, last);
      case "PUT markers/2" -> backend.markRead(user, number, new MessageId(Long.parseLong(last)));
      case "DELETE me/0" -> backend.erase(user);
      default -> throw new IllegalArgumentException("no such request");
    }
    return "ok";
  }

  /** The next cursor, and then a line for each message. */
  private static String lines(Page page) {
    return page.newer().map(Slice::token).orElse(Slice.after(MessageId.MIN).token())
        + page.messages().stream()
            .map(each ->
                "\n%s %d %s"
                    .formatted(each.id(), each.author(), each.content().replaceAll("\\R", " ")))
            .collect(Collectors.joining());
  }
}
