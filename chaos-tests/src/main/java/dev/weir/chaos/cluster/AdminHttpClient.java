package dev.weir.chaos.cluster;

import dev.weir.client.ClientConfig;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import dev.weir.node.admin.AdminJson;
import dev.weir.node.admin.ErrorView;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;

/**
 * HTTP client for the nodes' admin ports. Tries the nodes in order until one answers. Blocks for a
 * few seconds per node at most.
 */
public final class AdminHttpClient {

  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int OK = 200;
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;

  /** For nodes without TLS, such as those that this process starts. */
  public static final AdminHttpClient PLAIN = new AdminHttpClient(ClientConfig.Security.NONE);

  private final ClientConfig.Security security;
  private final HttpClient http;

  /** Reads the TLS files and the access token, so that mistakes show at once. */
  public AdminHttpClient(ClientConfig.Security security) {
    this.security = security;
    var _ = security.credentials().get();
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
    security
        .tls()
        .ifPresent(tls -> {
          tls.refresh();
          builder.sslContext(tls.context());
        });
    this.http = builder.build();
  }

  /** Returns the TLS settings and credentials, which also apply to the client ports. */
  public ClientConfig.Security security() {
    return security;
  }

  /** Returns the response body; empty if the node refuses or times out. */
  public Optional<byte[]> poll(NodeAddress node, String path, Duration timeout) {
    try {
      return Optional.of(send(node, "GET", path, timeout))
          .filter(answer -> answer.statusCode() == OK)
          .map(HttpResponse::body);
    } catch (WeirException _) {
      return Optional.empty();
    }
  }

  /**
   * Fetches a JSON document.
   *
   * @throws WeirException {@code UNAVAILABLE} if no node returns it; {@code UNAUTHENTICATED} or
   *     {@code FORBIDDEN} if a node rejects the credentials
   */
  public <T> T get(List<NodeAddress> nodes, String path, Class<T> type) {
    return requestFromAny(nodes, "GET", path, type);
  }

  /** Sends a POST request. Fails like {@link #get}. */
  public <T> T post(List<NodeAddress> nodes, String path, Class<T> type) {
    return requestFromAny(nodes, "POST", path, type);
  }

  /** Returns a node's wall time, to the second. */
  public Instant clock(NodeAddress node) {
    String there =
        send(node, "GET", "/livez", TIMEOUT)
            .headers()
            .firstValue("Date")
            .orElseThrow(
                () -> new WeirException(ErrorCode.UNAVAILABLE, node + " does not say the time"));
    return ZonedDateTime.parse(there, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
  }

  /** Whether the node reports itself ready. */
  public boolean isReady(NodeAddress node) {
    return send(node, "GET", "/readyz", TIMEOUT).statusCode() == OK;
  }

  private <T> T requestFromAny(List<NodeAddress> nodes, String method, String path, Class<T> type) {
    String last = "no node is known";
    for (NodeAddress node : nodes) {
      try {
        return document(node, send(node, method, path, TIMEOUT), type);
      } catch (WeirException e) {
        if (e.code() != ErrorCode.UNAVAILABLE || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        last = String.valueOf(e.getMessage());
      } catch (JacksonException e) {
        last = "%s: %s".formatted(node, e.getOriginalMessage());
      }
    }
    throw new WeirException(ErrorCode.UNAVAILABLE, "%s: %s".formatted(path, last));
  }

  private static <T> T document(NodeAddress node, HttpResponse<byte[]> answer, Class<T> type) {
    return switch (answer.statusCode()) {
      case OK -> AdminJson.read(answer.body(), type);
      case UNAUTHORIZED, FORBIDDEN ->
          throw new WeirException(
              answer.statusCode() == FORBIDDEN ? ErrorCode.FORBIDDEN : ErrorCode.UNAUTHENTICATED,
              node + ": " + AdminJson.read(answer.body(), ErrorView.class).message());
      default ->
          throw new WeirException(
              ErrorCode.UNAVAILABLE,
              node + ": " + new String(answer.body(), StandardCharsets.UTF_8).strip());
    };
  }

  private HttpResponse<byte[]> send(
      NodeAddress node, String method, String path, Duration timeout) {
    URI uri = URI.create((security.tls().isPresent() ? "https://" : "http://") + node + path);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri)
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(timeout);
    Payload token = security.credentials().get();
    if (token.size() > 0) {
      request.header("Authorization", "Bearer " + StandardCharsets.ISO_8859_1.decode(token.view()));
    }
    try {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    } catch (ConnectException | HttpTimeoutException e) {
      throw new WeirException(ErrorCode.UNAVAILABLE, node + " does not answer", e);
    } catch (IOException e) {
      String hint = security.tls().isPresent() ? "" : "; a node with TLS needs --tls-ca";
      throw new WeirException(ErrorCode.UNAVAILABLE, node + ": " + e.getMessage() + hint, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new WeirException(ErrorCode.UNAVAILABLE, "interrupted while asking " + node, e);
    }
  }
}
