package dev.weir.spring;

import static dev.weir.spring.StartupException.checking;

import dev.weir.client.ClientConfig;
import dev.weir.client.Elsewhere;
import dev.weir.client.TokenFile;
import dev.weir.client.tls.Tls;
import dev.weir.messages.Payload;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.Region;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.boot.ssl.SslBundles;

/**
 * Connection details from the properties. Reads each file once, so that a bad one fails the start.
 */
final class PropertiesConnectionDetails implements WeirConnectionDetails {

  private final WeirProperties properties;
  private final Supplier<SslBundles> bundles;

  PropertiesConnectionDetails(WeirProperties properties, Supplier<SslBundles> bundles) {
    this.properties = properties;
    this.bundles = bundles;
  }

  @Override
  public List<NodeAddress> contacts() {
    if (properties.contacts().isEmpty()) {
      throw new StartupException(
          "weir.contacts is not set",
          "Set weir.contacts to nodes of the local region, such as 127.0.0.1:7400. In a test, put"
              + " @ServiceConnection on a static WeirServer field. To run without Weir, set"
              + " weir.enabled=false.");
    }
    return checking("weir.contacts", () -> parse(properties.contacts()));
  }

  @Override
  public List<Elsewhere> regions() {
    List<Elsewhere> regions = new ArrayList<>();
    for (WeirProperties.RemoteRegion remote : properties.regions()) {
      String prefix = "weir.regions[%d]".formatted(regions.size());
      Region region = checking(prefix + ".name", () -> new Region(remote.name()));
      regions.add(
          checking(prefix + ".contacts", () -> new Elsewhere(region, parse(remote.contacts()))));
    }
    return regions;
  }

  @Override
  public ClientConfig.Security security() {
    Optional<Tls> tls =
        properties.tls().inUse() ? Optional.of(checking("weir.tls", this::tls)) : Optional.empty();
    return new ClientConfig.Security(tls, credentials());
  }

  private Tls tls() {
    WeirProperties.TlsSettings settings = properties.tls();
    if (settings.bundle() != null) {
      if (settings.hasFiles()) {
        throw new IllegalArgumentException("set either bundle, or ca, certificate and key");
      }
      return Tls.of(bundles.get().getBundle(settings.bundle()).createSslContext());
    }
    Tls tls = settings.ca() == null ? Tls.systemDefault() : Tls.trusting(settings.ca().toPath());
    if (settings.certificate() != null && settings.key() != null) {
      tls = tls.withCertificate(settings.certificate().toPath(), settings.key().toPath());
    } else if (settings.certificate() != null || settings.key() != null) {
      throw new IllegalArgumentException("set both certificate and key");
    }
    tls.refresh();
    return tls;
  }

  private Supplier<Payload> credentials() {
    // A profile unsets an inherited token with an empty value.
    String token = properties.token() == null ? "" : properties.token().strip();
    if (properties.tokenFile() != null) {
      if (!token.isEmpty()) {
        throw new StartupException(
            "weir.token and weir.token-file are both set", "Remove one of them.");
      }
      TokenFile file = new TokenFile(properties.tokenFile().toPath());
      checking("weir.token-file", file);
      return file;
    }
    Payload fixed = Payload.of(token.getBytes(StandardCharsets.UTF_8));
    return token.isEmpty() ? ClientConfig.Security.NONE.credentials() : () -> fixed;
  }

  private static List<NodeAddress> parse(List<String> contacts) {
    return contacts.stream().map(NodeAddress::parse).toList();
  }
}
