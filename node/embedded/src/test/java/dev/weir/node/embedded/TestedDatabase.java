package dev.weir.node.embedded;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;

/**
 * A running database that the store's contract and the drivers' corpus use. The property {@value
 * #ADDRESS} puts the user's own in the place of the embedded one.
 */
public record TestedDatabase(NodeAddress address, Optional<Login> login) {
  private static final String ADDRESS = "weir.database";
  private static final String USERNAME = ADDRESS + ".username";
  private static final String PASSWORD_FILE = ADDRESS + ".password-file";

  /** A database user, and a file with the password on its first line. */
  public record Login(String username, Path passwordFile) {
    public String password() {
      try {
        return Files.readAllLines(passwordFile).getFirst();
      } catch (IOException | NoSuchElementException e) {
        throw invalid(
            "-D%s=%s: name a readable file with the password on its first line"
                .formatted(PASSWORD_FILE, passwordFile));
      }
    }
  }

  /** A database that asks for no login. */
  public TestedDatabase(NodeAddress address) {
    this(address, Optional.empty());
  }

  /**
   * Returns the database that the properties name; empty if they name none.
   *
   * @throws WeirException {@code CONFIG_INVALID}
   */
  public static Optional<TestedDatabase> ofUser(Properties properties) {
    return Optional.ofNullable(properties.getProperty(ADDRESS))
        .map(text -> new TestedDatabase(parse(text), login(properties)));
  }

  private static NodeAddress parse(String text) {
    try {
      return NodeAddress.parse(text);
    } catch (IllegalArgumentException e) {
      throw invalid(
          "-D%s: %s; give a node of the database, such as 10.0.0.11:9042"
              .formatted(ADDRESS, e.getMessage()));
    }
  }

  private static Optional<Login> login(Properties properties) {
    String username = properties.getProperty(USERNAME, "");
    String file = properties.getProperty(PASSWORD_FILE, "");
    if (username.isEmpty() != file.isEmpty()) {
      throw invalid("set both -D%s and -D%s, or neither".formatted(USERNAME, PASSWORD_FILE));
    }
    // Each module's tests run in a directory of their own.
    Path home = Path.of(properties.getProperty(CassandraInstallation.HOME_PROPERTY, ""));
    return username.isEmpty()
        ? Optional.empty()
        : Optional.of(new Login(username, home.resolve(file).normalize()));
  }

  private static WeirException invalid(String message) {
    return new WeirException(ErrorCode.CONFIG_INVALID, message);
  }

  /** Returns a name that no other keyspace has, so that a test may create and drop it. */
  public static String newKeyspaceName() {
    return "weir_test_%016x".formatted(UUID.randomUUID().getLeastSignificantBits());
  }

  public InetSocketAddress contactPoint() {
    return new InetSocketAddress(address.host(), address.port());
  }

  /** Explains a driver's failure to connect. */
  public WeirException unusable(RuntimeException cause) {
    return new WeirException(
        ErrorCode.DATABASE_UNREACHABLE,
        "cannot use the database at %s; check -D%s, and for a login -D%s and -D%s: %s"
            .formatted(address, ADDRESS, USERNAME, PASSWORD_FILE, cause.getMessage()),
        cause);
  }
}
