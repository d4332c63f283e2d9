package dev.weir.client.pem;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates and keys from PEM files (RFC 7468). All methods block. They fail with
 * FILE_UNREADABLE, and errors never include key material.
 */
public final class Pem {

  /** Enough for the largest CA bundles. */
  private static final long MAX_BYTES = 4 << 20;

  private static final String CERTIFICATE = "CERTIFICATE";
  private static final String PRIVATE_KEY = "PRIVATE KEY";
  private static final String PUBLIC_KEY = "PUBLIC KEY";

  /** The JDK names of the supported key algorithms. */
  private static final List<String> ALGORITHMS = List.of("EdDSA", "EC", "RSA");

  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");

  private interface KeyParser<T> {
    T of(KeyFactory factory) throws GeneralSecurityException;
  }

  private Pem() {}

  /**
   * Reads all certificates in file order.
   *
   * @throws WeirException FILE_UNREADABLE, also if there is none
   */
  public static List<X509Certificate> certificates(Path file) {
    List<X509Certificate> certificates = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (Block block : blocks(file, CERTIFICATE)) {
        certificates.add(
            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.body)));
      }
      return certificates;
    } catch (GeneralSecurityException e) {
      throw unreadable(file, "holds an invalid certificate", e);
    }
  }

  /**
   * Reads the first private key.
   *
   * @throws WeirException FILE_UNREADABLE, also if there is none or it is encrypted
   */
  public static PrivateKey privateKey(Path file) {
    Block first = blocks(file, PRIVATE_KEY, LegacyKeyFormats.RSA, LegacyKeyFormats.EC).get(0);
    PKCS8EncodedKeySpec encoded = new PKCS8EncodedKeySpec(inPkcs8(file, first));
    return key(file, factory -> factory.generatePrivate(encoded));
  }

  private static byte[] inPkcs8(Path file, Block key) {
    try {
      return switch (key.kind) {
        case LegacyKeyFormats.RSA -> LegacyKeyFormats.ofRsa(key.body);
        case LegacyKeyFormats.EC -> LegacyKeyFormats.ofEc(key.body);
        default -> key.body;
      };
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      throw unreadable(file, "holds a damaged key");
    }
  }

  /**
   * Reads all public keys in file order.
   *
   * @throws WeirException FILE_UNREADABLE, also if there is none
   */
  public static List<PublicKey> publicKeys(Path file) {
    List<PublicKey> keys = new ArrayList<>();
    for (Block block : blocks(file, PUBLIC_KEY)) {
      X509EncodedKeySpec encoded = new X509EncodedKeySpec(block.body);
      keys.add(key(file, factory -> factory.generatePublic(encoded)));
    }
    return keys;
  }

  /** Tries each algorithm, because only the matching factory can parse the key. */
  private static <T> T key(Path file, KeyParser<T> parser) {
    for (String algorithm : ALGORITHMS) {
      try {
        return parser.of(KeyFactory.getInstance(algorithm));
      } catch (GeneralSecurityException e) {
        // Try the next algorithm.
      }
    }
    throw unreadable(file, "holds an unsupported key; use Ed25519, EC or RSA");
  }

  /** The label and decoded content of one PEM block. */
  private static final class Block {

    private final String kind;
    private final byte[] body;

    Block(String kind, byte[] body) {
      this.kind = kind;
      this.body = body;
    }
  }

  /** Returns all blocks with one of the labels. Errors name the first label. */
  private static List<Block> blocks(Path file, String... kinds) {
    String text = textOf(file);
    List<Block> blocks = new ArrayList<>();
    List<String> others = new ArrayList<>();
    Matcher matcher = BLOCK.matcher(text);
    while (matcher.find()) {
      if (List.of(kinds).contains(matcher.group(1))) {
        blocks.add(new Block(matcher.group(1), decoded(file, matcher.group(2))));
      } else {
        others.add(matcher.group(1));
      }
    }
    if (blocks.isEmpty()) {
      String found = others.isEmpty() ? "" : ", but " + String.join(", ", others);
      String advice =
          kinds[0].equals(PRIVATE_KEY) ? "; write one with: openssl pkcs8 -topk8 -nocrypt" : "";
      throw unreadable(file, "holds no -----BEGIN %s-----%s%s".formatted(kinds[0], found, advice));
    }
    return blocks;
  }

  private static byte[] decoded(Path file, String body) {
    try {
      return Base64.getMimeDecoder().decode(body.strip());
    } catch (IllegalArgumentException e) {
      throw unreadable(file, "is damaged");
    }
  }

  private static String textOf(Path file) {
    try {
      if (Files.size(file) > MAX_BYTES) {
        throw unreadable(file, "is longer than %d bytes".formatted(MAX_BYTES));
      }
      // Text outside the blocks may have any encoding.
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw unreadable(file, "cannot be read", e);
    }
  }

  private static WeirException unreadable(Path file, String why) {
    return new WeirException(ErrorCode.FILE_UNREADABLE, "%s %s".formatted(file, why));
  }

  private static WeirException unreadable(Path file, String why, Exception cause) {
    return new WeirException(ErrorCode.FILE_UNREADABLE, "%s %s".formatted(file, why), cause);
  }
}
