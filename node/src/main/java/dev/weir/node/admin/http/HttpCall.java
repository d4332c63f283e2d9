package dev.weir.node.admin.http;

import java.net.InetSocketAddress;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An HTTP request.
 *
 * @param headers case-insensitive; the first value of a repeated header
 * @param caller the client's address, without reverse lookup
 * @param certificate the verified client certificate
 */
public record HttpCall(
    String method,
    URI uri,
    Map<String, String> headers,
    InetSocketAddress caller,
    Optional<X509Certificate> certificate,
    String body) {

  static Map<String, String> headers(Iterable<Map.Entry<String, String>> sent) {
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    sent.forEach(header -> headers.putIfAbsent(header.getKey(), header.getValue()));
    return headers;
  }

  /** Returns a header's value. */
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }
}
