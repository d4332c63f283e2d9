package dev.weir.client.pem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.messages.WeirException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys as cert-manager and older versions of openssl write them. */
class LegacyKeyFormatsTest {

  /** The size of the PKCS#8 wrapper before a 2,048-bit PKCS#1 key. */
  private static final int BEFORE_RSA = 26;

  /** The SEC 1 bytes around a 32-byte P-256 key. */
  private static final byte[] BEFORE_EC = {48, 49, 2, 1, 1, 4, 32};

  private static final byte[] AFTER_EC = {
    (byte) 160, 10, 6, 8, 42, (byte) 134, 72, (byte) 206, 61, 3, 1, 7
  };

  @TempDir private Path directory;

  private static PrivateKey key(String algorithm, AlgorithmParameterSpec kind) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(kind);
    return generator.generateKeyPair().getPrivate();
  }

  private Path file(String kind, byte[]... parts) throws IOException {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      key.writeBytes(part);
    }
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key.toByteArray());
    String text = "-----BEGIN %s-----%n%s%n-----END %s-----%n".formatted(kind, body, kind);
    return Files.writeString(directory.resolve("key.pem"), text);
  }

  @Test
  void rsaKeyInPkcs1_isTheSameKey() throws Exception {
    PrivateKey key = key("RSA", new RSAKeyGenParameterSpec(2_048, RSAKeyGenParameterSpec.F4));
    byte[] older = Arrays.copyOfRange(key.getEncoded(), BEFORE_RSA, key.getEncoded().length);
    assertThat(Pem.privateKey(file("RSA PRIVATE KEY", older))).isEqualTo(key);
  }

  @Test
  void ecKeyInSec1_isTheSameKey() throws Exception {
    PrivateKey key = key("EC", new ECGenParameterSpec("secp256r1"));
    byte[] all = key.getEncoded();
    byte[] number = Arrays.copyOfRange(all, all.length - 32, all.length);
    ECPrivateKey read =
        (ECPrivateKey) Pem.privateKey(file("EC PRIVATE KEY", BEFORE_EC, number, AFTER_EC));
    assertThat(read.getS()).isEqualTo(((ECPrivateKey) key).getS());
    assertThat(read.getParams().getCurve()).isEqualTo(((ECPrivateKey) key).getParams().getCurve());
  }

  @Test
  void damagedKey_isReportedWithItsFile() throws Exception {
    for (byte[] damaged : new byte[][] {{48}, {48, 5, 1}, {48, (byte) 130, 1}, {48, 0}}) {
      Path file = file("EC PRIVATE KEY", damaged);
      assertThatThrownBy(() -> Pem.privateKey(file))
          .isInstanceOf(WeirException.class)
          .hasMessageContaining("key.pem holds a damaged key");
    }
  }
}
