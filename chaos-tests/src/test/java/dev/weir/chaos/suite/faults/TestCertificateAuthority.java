package dev.weir.chaos.suite.faults;

import dev.weir.chaos.cluster.network.ExternalCommand;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A throwaway certificate authority that issues PKCS#12 key stores for nodes with {@code keytool}.
 * Each certificate blocks for about a second.
 */
public final class TestCertificateAuthority {

  /** {@code keytool} runs many times before the first node starts, so its start-up time matters. */
  private static final List<String> FAST_START_FLAGS =
      List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC");

  private static final String PASSWORD = "changeit";
  private static final String AUTHORITY = "authority";
  private static final String NODE = "node";

  private final Path directory;

  private TestCertificateAuthority(Path directory) {
    this.directory = directory;
  }

  /** Creates an authority with its files in the directory. */
  public static TestCertificateAuthority in(Path directory) {
    try {
      Files.createDirectories(directory);
      Files.writeString(directory.resolve("password"), PASSWORD + "\n");
    } catch (IOException e) {
      throw failed("cannot write to " + directory, e);
    }
    TestCertificateAuthority certificates = new TestCertificateAuthority(directory);
    certificates.keytool(
        "authority.p12",
        "-genkeypair",
        "-alias",
        AUTHORITY,
        "-keyalg",
        "EC",
        "-dname",
        "CN=weir authority",
        "-ext",
        "bc:c",
        "-validity",
        "2");
    certificates.keytool(
        "authority.p12", "-exportcert", "-alias", AUTHORITY, "-file", certificates.file("ca.cer"));
    certificates.keytool(
        "trusted.p12",
        "-importcert",
        "-noprompt",
        "-alias",
        AUTHORITY,
        "-file",
        certificates.file("ca.cer"));
    return certificates;
  }

  /**
   * Signs a new key and replaces the named key store.
   *
   * @param start start of validity, such as {@code -3d}
   * @param days length of validity
   */
  public Path sign(String name, String start, int days) {
    Path store = directory.resolve(name);
    try {
      Files.deleteIfExists(store);
    } catch (IOException e) {
      throw failed("cannot replace " + store, e);
    }
    keytool(name, "-genkeypair", "-alias", NODE, "-keyalg", "EC", "-dname", "CN=weir node");
    keytool(name, "-certreq", "-alias", NODE, "-file", file("node.csr"));
    keytool(
        "authority.p12",
        "-gencert",
        "-alias",
        AUTHORITY,
        "-infile",
        file("node.csr"),
        "-outfile",
        file("node.cer"),
        "-startdate",
        start,
        "-validity",
        Integer.toString(days));
    keytool(name, "-importcert", "-noprompt", "-alias", AUTHORITY, "-file", file("ca.cer"));
    keytool(name, "-importcert", "-noprompt", "-alias", NODE, "-file", file("node.cer"));
    return store;
  }

  /** Returns node settings that use the key store and trust this authority. */
  public Map<String, String> settings(Path store) {
    return Map.of(
        "cluster.tls.keystore", store.toString(),
        "cluster.tls.truststore", file("trusted.p12"),
        "cluster.tls.password-file", file("password"));
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private void keytool(String store, String... command) {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    words.addAll(FAST_START_FLAGS);
    words.addAll(List.of(command));
    words.addAll(List.of("-storetype", "PKCS12", "-storepass", PASSWORD, "-keystore", file(store)));
    ExternalCommand.run("the JDK's keytool", words, List.of());
  }

  private static WeirException failed(String what, IOException cause) {
    return new WeirException(
        ErrorCode.UNAVAILABLE, "%s: %s".formatted(what, cause.getMessage()), cause);
  }
}
