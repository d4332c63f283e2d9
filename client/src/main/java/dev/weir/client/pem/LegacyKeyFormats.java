package dev.weir.client.pem;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * Converts PKCS#1 and SEC 1 private keys, as written by cert-manager and older {@code openssl}. The
 * JDK reads only PKCS#8, which wraps the same bytes with an algorithm identifier.
 */
final class LegacyKeyFormats {

  /** PKCS#1, RFC 8017. */
  static final String RSA = "RSA PRIVATE KEY";

  /** SEC 1, RFC 5915. */
  static final String EC = "EC PRIVATE KEY";

  private static final byte SEQUENCE = 0x30;
  private static final byte OCTETS = 0x04;

  /** The tag of an EC key's curve. */
  private static final byte PARAMETERS = (byte) 0xA0;

  private static final byte[] VERSION = {2, 1, 0};

  /** OID 1.2.840.113549.1.1.1, with null parameters. */
  private static final byte[] RSA_KIND = {
    6, 9, 42, (byte) 134, 72, (byte) 134, (byte) 247, 13, 1, 1, 1, 5, 0
  };

  /** OID 1.2.840.10045.2.1; the curve's OID follows. */
  private static final byte[] EC_KIND = {6, 7, 42, (byte) 134, 72, (byte) 206, 61, 2, 1};

  private LegacyKeyFormats() {}

  /** Converts a key to PKCS#8. */
  static byte[] ofRsa(byte[] key) {
    return element(SEQUENCE, VERSION, element(SEQUENCE, RSA_KIND), element(OCTETS, key));
  }

  /**
   * Converts a key to PKCS#8.
   *
   * @throws IllegalArgumentException if it is corrupt or names no curve
   */
  static byte[] ofEc(byte[] key) {
    return element(SEQUENCE, VERSION, element(SEQUENCE, EC_KIND, curve(key)), element(OCTETS, key));
  }

  private static byte[] curve(byte[] key) {
    ByteBuffer all = ByteBuffer.wrap(key);
    ByteBuffer parts = content(all, all.get());
    while (parts.hasRemaining()) {
      byte tag = parts.get();
      ByteBuffer part = content(parts, tag);
      if (tag == PARAMETERS) {
        byte[] curve = new byte[part.remaining()];
        part.get(curve);
        return curve;
      }
    }
    throw new IllegalArgumentException("no curve is named");
  }

  /** Reads the content of the DER element whose tag was just read. */
  private static ByteBuffer content(ByteBuffer from, byte tag) {
    int length = from.get() & 0xFF;
    if (length > 0x82) {
      throw new IllegalArgumentException("element %d is too long".formatted(tag));
    }
    if (length == 0x81) {
      length = from.get() & 0xFF;
    } else if (length == 0x82) {
      length = from.getShort() & 0xFFFF;
    }
    if (length > from.remaining()) {
      throw new IllegalArgumentException("element %d is cut off".formatted(tag));
    }
    ByteBuffer content = from.slice(from.position(), length);
    from.position(from.position() + length);
    return content;
  }

  private static byte[] element(byte tag, byte[]... parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    ByteArrayOutputStream element = new ByteArrayOutputStream();
    element.write(tag);
    if (length >= 0x100) {
      element.write(0x82);
      element.write(length >> 8);
    } else if (length >= 0x80) {
      element.write(0x81);
    }
    element.write(length);
    for (byte[] part : parts) {
      element.writeBytes(part);
    }
    return element.toByteArray();
  }
}
