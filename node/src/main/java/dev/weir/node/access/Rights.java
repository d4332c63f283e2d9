package dev.weir.node.access;

import dev.weir.messages.GetChannelNames;
import dev.weir.messages.ImportChannels;
import dev.weir.messages.ImportProgress;
import dev.weir.messages.NameChannels;
import dev.weir.messages.Request;
import dev.weir.topology.ChannelId;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/**
 * What somebody may do.
 *
 * @param roles none for nothing at all
 * @param channels on which he may read and write
 */
public record Rights(Set<Role> roles, ChannelScope channels) {

  /** For nodes, and where nobody is asked who he is. */
  public static final Rights ALL = new Rights(Set.of(Role.values()), ChannelScope.ALL);

  public Rights {
    roles = Set.copyOf(roles);
  }

  /** What is missing for this; empty if nothing is. */
  public Optional<String> missingFor(Role role) {
    return roles.contains(role) ? Optional.empty() : Optional.of("the role " + role.word());
  }

  /** What is missing for this request; empty if nothing is. */
  public Optional<String> missingFor(Request<?> request) {
    Role role = request.isWrite() ? Role.WRITE : Role.READ;
    return missingFor(role).or(() -> missingOn(request));
  }

  private Optional<String> missingOn(Request<?> request) {
    return switch (request) {
      // What an import says of itself is about no channel.
      case ImportProgress _ -> Optional.empty();
      case ImportChannels some -> missingOnAny(some.channels());
      case NameChannels some -> missingOnAny(some.names().keySet());
      case GetChannelNames some -> missingOnAny(some.channels());
      default -> missingOn(request.routingKey());
    };
  }

  /** Whoever lists channels sees all of them. */
  private Optional<String> missingOn(Optional<ChannelId> channel) {
    boolean allowed = channel.map(channels::holds).orElse(channels.equals(ChannelScope.ALL));
    return allowed
        ? Optional.empty()
        : Optional.of(channel.map(one -> "channel " + one).orElse("all channels"));
  }

  private Optional<String> missingOnAny(Collection<ChannelId> some) {
    return some.stream().flatMap(channel -> missingOn(Optional.of(channel)).stream()).findFirst();
  }
}
