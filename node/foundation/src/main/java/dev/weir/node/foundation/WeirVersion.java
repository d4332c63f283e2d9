package dev.weir.node.foundation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** The version that Maven puts into this module's jar. */
public final class WeirVersion {

  private static final String POM = "/META-INF/maven/dev.weir/weir-foundation/pom.properties";

  private WeirVersion() {}

  /** Reads the version; "(not packaged)" outside a jar. */
  public static String read() {
    try (InputStream pom = WeirVersion.class.getResourceAsStream(POM)) {
      Properties properties = new Properties();
      if (pom != null) {
        properties.load(pom);
      }
      return properties.getProperty("version", "(not packaged)");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + POM, e);
    }
  }
}
