package dev.weir.node.proxy.upstream;

import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.request.AuthResponse;
import com.datastax.oss.protocol.internal.request.Startup;
import dev.weir.node.proxy.protocol.BodyReader;
import dev.weir.node.proxy.protocol.ForwardFrames;
import dev.weir.node.proxy.protocol.Frame;
import dev.weir.node.proxy.protocol.MalformedFrameException;
import dev.weir.node.proxy.protocol.MessageCodec;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The frames that log a new database connection in. The credentials stay in memory for that.
 *
 * @param steps STARTUP, then any AUTH_RESPONSE
 * @param complete false while the driver has yet to send a further step
 */
public record Login(int version, List<Frame> steps, boolean complete) {

  /**
   * The ScyllaDB protocol extensions that pass between driver and database, because they name no
   * host. ScyllaDB's Go driver recognises its database by them.
   */
  public static final List<String> PASSED_EXTENSIONS =
      List.of("SCYLLA_LWT_ADD_METADATA_MARK", "SCYLLA_RATE_LIMIT_ERROR");

  /** Returns a login of Weir's own, with a SASL token if it has one. */
  public static Login of(int version, Optional<ByteBuffer> token) {
    List<Frame> steps = new ArrayList<>(List.of(MessageCodec.encode(version, new Startup())));
    // Encoding overwrites the token with zeros.
    token
        .map(some -> new AuthResponse(ByteBuffer.wrap(BodyReader.bytesOf(some))))
        .ifPresent(response -> steps.add(MessageCodec.encode(version, response)));
    return new Login(version, steps, true);
  }

  /** Returns this login as the nodes at the end of {@code link} get it. */
  Login over(Link link) {
    return new Login(version, steps.stream().map(step -> marked(step, link)).toList(), complete);
  }

  /**
   * Marks a STARTUP for a Weir node as that of a forwarding connection, and drops the application's
   * name.
   */
  static Frame marked(Frame step, Link link) {
    if (link == Link.DATABASE || step.opcode() != Opcode.STARTUP) {
      return step;
    }
    Map<String, String> options = step.message().readStringMap();
    options.put(ForwardFrames.OPTION, "");
    if (link == Link.REGION) {
      options.put(ForwardFrames.REGION_OPTION, "");
    }
    options.put("APPLICATION_NAME", "weir");
    return MessageCodec.encode(step.version(), new Startup(options));
  }

  boolean hasCredentials() {
    return steps.size() > 1;
  }

  /**
   * Whether the same frames can log in a second connection. That is certain only without
   * credentials, or with SASL PLAIN.
   */
  boolean isReplayable() {
    return steps.size() == 1 || (steps.size() == 2 && isPlain(steps.getLast()));
  }

  private static boolean isPlain(Frame response) {
    try {
      return response.message().readLongString().chars().filter(each -> each == 0).count() == 2;
    } catch (MalformedFrameException _) {
      return false;
    }
  }

  /**
   * Returns the user in an AUTH_RESPONSE of SASL PLAIN. It is empty for any other token, because
   * each part of that could be secret.
   */
  public static String userOf(Frame response) {
    if (!isPlain(response)) {
      return "";
    }
    String[] parts = response.message().readLongString().split("\0", -1);
    // A client that ends each part with a zero has its password in the middle.
    return !parts[0].isEmpty() && parts[2].isEmpty() ? "" : parts[1];
  }

  /**
   * Equal for two logins that the database accepts or refuses alike. It may refuse a version of CQL
   * or of a driver.
   */
  List<?> checkKey() {
    Map<String, String> options = steps.getFirst().message().readStringMap();
    return List.of(
        key(),
        steps.stream().map(Frame::flags).toList(),
        Stream.of("CQL_VERSION", "DRIVER_NAME", "DRIVER_VERSION").map(options::get).toList());
  }

  /** Equal for two logins with the same version, credentials and options that change answers. */
  public String key() {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      steps.stream().skip(1).forEach(step -> digest.update(step.body()));
      Map<String, String> options = steps.getFirst().message().readStringMap();
      return HexFormat.of().formatHex(digest.digest())
          + version
          + Boolean.parseBoolean(options.get("NO_COMPACT"))
          + "1".equals(options.get("THROW_ON_OVERLOAD"))
          + PASSED_EXTENSIONS.stream().filter(options::containsKey).toList();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
