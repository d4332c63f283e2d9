package dev.weir.node.failover;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Selects the next region to try for one request. Guarded by the lock of its {@link Journey}.
 *
 * @param attempts the request's live list of attempts, oldest first
 */
record Candidates(Surroundings around, Nature nature, List<Attempt> attempts) {

  /** Whether an outstanding attempt is still worth waiting for. */
  boolean isAwaiting() {
    for (Attempt attempt : attempts) {
      if (attempt.outstanding && attempt.awaited) {
        return true;
      }
    }
    return false;
  }

  /** Whether another attempt is running or could start. */
  boolean hasOther(Attempt attempt) {
    for (Attempt other : attempts) {
      if (!other.equals(attempt) && other.outstanding && other.awaited) {
        return true;
      }
    }
    return mayAskPeers() && hasUsablePeer() || !wasAsked(around.home()) && around.home().isUsable();
  }

  private boolean hasUsablePeer() {
    for (Peer peer : around.peers()) {
      if (!wasAsked(peer) && peer.isUsable()) {
        return true;
      }
    }
    return false;
  }

  /**
   * A request that needs all regions gains nothing from failover, unless the local breaker is open.
   */
  boolean mayAskPeers() {
    return !nature.regional() && (!nature.everywhere() || around.home().isLeft());
  }

  private boolean wasAsked(Guarded target) {
    for (Attempt attempt : attempts) {
      if (attempt.target.equals(target)) {
        return true;
      }
    }
    return false;
  }

  /** In configured order, except that regions as slow as the local one come last. */
  List<Peer> peersByPreference() {
    return around.peers().stream().sorted(Comparator.comparing(Peer::isPassedOver)).toList();
  }

  /** Acquires the first untried remote region that admits the request. */
  Optional<Peer> enterPeer() {
    for (Peer peer : peersByPreference()) {
      if (!wasAsked(peer) && peer.isUsable() && peer.enter(nature) == Admittance.ADMITTED) {
        return Optional.of(peer);
      }
    }
    return Optional.empty();
  }

  /** Acquires the local region if untried. A read whose only attempt failed may retry there. */
  Optional<Home> enterHome() {
    Home home = around.home();
    boolean again = nature.read() && attempts.size() == 1 && !attempts.getFirst().outstanding;
    return (again || !wasAsked(home))
            && home.isUsable()
            && home.enter(nature) == Admittance.ADMITTED
        ? Optional.of(home)
        : Optional.empty();
  }

  /** Acquires the untried local region despite its open breaker, if its database still answers. */
  Optional<Home> enterHomeAsLast() {
    Home home = around.home();
    return !wasAsked(home) && home.mayBeLast() && home.enterAsLast(nature) == Admittance.ADMITTED
        ? Optional.of(home)
        : Optional.empty();
  }

  /** The same for a remote region, if the local region is no last resort. */
  Optional<Peer> enterPeerAsLast() {
    boolean mayAsk = mayAskPeers() && !around.home().mayBeLast();
    for (Peer peer : around.peers()) {
      if (mayAsk && !wasAsked(peer) && peer.enterAsLast()) {
        return Optional.of(peer);
      }
    }
    return Optional.empty();
  }

  /** Whether another region could be tried after this one. */
  boolean isFollowed(Guarded target) {
    for (Peer peer : around.peers()) {
      if (!peer.equals(target) && !wasAsked(peer) && peer.isUsable()) {
        return true;
      }
    }
    return !wasAsked(around.home()) && around.home().isUsable();
  }
}
