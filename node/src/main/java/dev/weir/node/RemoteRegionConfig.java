package dev.weir.node;

import dev.weir.messages.MessageId;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.Region;
import java.util.Arrays;
import java.util.List;

/**
 * A remote region that requests can fail over to.
 *
 * @param number the region's number in message ids and session tokens, 0 to 7
 * @param contacts client addresses of some of its nodes; 1 to {@value #MAX_CONTACTS}
 */
public record RemoteRegionConfig(Region region, int number, List<NodeAddress> contacts) {

  /** The most contacts per region. The other nodes are discovered through them. */
  public static final int MAX_CONTACTS = 64;

  /** The syntax in the configuration. */
  static final String FORM = "NAME/NUMBER = HOST:PORT, HOST:PORT";

  public RemoteRegionConfig {
    contacts = List.copyOf(contacts);
    if (number < 0 || number > MessageId.MAX_REGION) {
      throw new IllegalArgumentException(
          "region %s: number %d is not within 0..%d"
              .formatted(region, number, MessageId.MAX_REGION));
    }
    if (contacts.isEmpty() || contacts.size() > MAX_CONTACTS) {
      throw new IllegalArgumentException(
          "region %s: %d contacts, name 1 to %d".formatted(region, contacts.size(), MAX_CONTACTS));
    }
  }

  /**
   * Parses {@code NAME/NUMBER = HOST:PORT, dns:NAME}.
   *
   * @param ownPort the port for {@code dns:NAME}
   * @throws IllegalArgumentException with the text and the expected syntax
   */
  static RemoteRegionConfig parse(String text, int ownPort) {
    String[] sides = text.split("=", -1);
    String[] name = sides[0].strip().split("/", -1);
    if (sides.length != 2 || name.length != 2) {
      throw new IllegalArgumentException("'%s' is not %s".formatted(text, FORM));
    }
    try {
      return new RemoteRegionConfig(
          new Region(name[0].strip()),
          Integer.parseInt(name[1].strip()),
          contacts(sides[1], ownPort));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "'%s' is no number of a region, in %s".formatted(name[1], text), e);
    }
  }

  private static List<NodeAddress> contacts(String text, int ownPort) {
    return Arrays.stream(text.split(","))
        .map(String::strip)
        .filter(part -> !part.isEmpty())
        .map(part -> DnsNames.parse(part, ownPort))
        .toList();
  }
}
