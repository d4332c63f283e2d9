package dev.weir.node.admin.http;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * An HTTP response.
 *
 * @param type the {@code Content-Type}
 * @param headers in addition to the standard ones
 */
public record HttpAnswer(int status, String type, byte[] body, Map<String, String> headers) {

  private static final String TEXT = "text/plain; charset=utf-8";

  /** Creates a plain-text response. */
  public static HttpAnswer text(int status, String body) {
    return new HttpAnswer(status, TEXT, body.getBytes(StandardCharsets.UTF_8), Map.of());
  }

  /** Returns a copy with this as its only additional header. */
  public HttpAnswer with(String header, String value) {
    return new HttpAnswer(status, type, body, Map.of(header, value));
  }
}
