package dev.weir.node.foundation.auth;

import dev.weir.messages.AppendAll;
import dev.weir.messages.AppendBatches;
import dev.weir.messages.FindUsedChannels;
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
 * A client's roles and the channels they apply to.
 *
 * @param roles an empty set allows nothing
 * @param channels the channels that the client may read or write
 */
public record Permissions(Set<Role> roles, ChannelScope channels) {

  /** For nodes, and for all clients if authentication is disabled. */
  public static final Permissions ALL = new Permissions(Set.of(Role.values()), ChannelScope.ALL);

  public Permissions {
    roles = Set.copyOf(roles);
  }

  /** Describes the missing permission; empty if the role is granted. */
  public Optional<String> missingFor(Role role) {
    return roles.contains(role) || roles.stream().anyMatch(held -> held.includes(role))
        ? Optional.empty()
        : Optional.of("the role " + role.word());
  }

  /** Whether the admin port may show partition keys. */
  public boolean seesKeys() {
    return missingFor(Role.INSPECT).isEmpty();
  }

  /** Describes the missing permission; empty if the request is allowed. */
  public Optional<String> missingFor(Request<?> request) {
    Role role = request.isWrite() ? Role.WRITE : Role.READ;
    return missingFor(role).or(() -> missingOn(request));
  }

  private Optional<String> missingOn(Request<?> request) {
    return switch (request) {
      // A progress report touches no channel.
      case ImportProgress _ -> Optional.empty();
      case ImportChannels some -> missingOnAny(some.channels());
      case NameChannels some -> missingOnAny(some.names().keySet());
      case GetChannelNames some -> missingOnAny(some.channels());
      case FindUsedChannels some -> missingOnAny(some.channels());
      case AppendBatches some ->
          missingOnAny(some.batches().stream().map(AppendAll::channel).toList());
      default -> missingOn(request.routingKey());
    };
  }

  /** A request without a channel lists channels, so it needs permission for all of them. */
  private Optional<String> missingOn(Optional<ChannelId> channel) {
    boolean allowed = channel.map(channels::contains).orElse(channels.equals(ChannelScope.ALL));
    return allowed
        ? Optional.empty()
        : Optional.of(channel.map(one -> "channel " + one).orElse("all channels"));
  }

  private Optional<String> missingOnAny(Collection<ChannelId> some) {
    return some.stream().flatMap(channel -> missingOn(Optional.of(channel)).stream()).findFirst();
  }
}
