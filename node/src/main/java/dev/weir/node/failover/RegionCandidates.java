package dev.weir.node.failover;

import dev.weir.node.failover.Failover.FailoverContext;
import dev.weir.node.failover.GuardedRegion.AdmissionResult;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Selects the next region to try for one request. Guarded by the lock of its {@link
 * FailoverRequest}.
 *
 * @param attempts the request's live list of attempts, oldest first
 */
record RegionCandidates(
    FailoverContext context, RequestTraits traits, List<RegionAttempt> attempts) {

  /** Whether an outstanding attempt is still worth waiting for. */
  boolean isAwaiting() {
    for (RegionAttempt attempt : attempts) {
      if (attempt.outstanding && attempt.awaited) {
        return true;
      }
    }
    return false;
  }

  /** Whether another attempt is running or could start. */
  boolean hasOther(RegionAttempt attempt) {
    for (RegionAttempt other : attempts) {
      if (!other.equals(attempt) && other.outstanding && other.awaited) {
        return true;
      }
    }
    return mayTryRemotes() && hasUsableRemote()
        || !wasTried(context.local()) && context.local().isUsable();
  }

  private boolean hasUsableRemote() {
    for (GuardedRemoteRegion remote : context.remotes()) {
      if (!wasTried(remote) && remote.isUsable()) {
        return true;
      }
    }
    return false;
  }

  /**
   * A request that needs all regions gains nothing from failover, unless the local breaker is open.
   */
  boolean mayTryRemotes() {
    return !traits.regional() && (!traits.allRegions() || context.local().isFailedOver());
  }

  private boolean wasTried(GuardedRegion target) {
    for (RegionAttempt attempt : attempts) {
      if (attempt.target.equals(target)) {
        return true;
      }
    }
    return false;
  }

  /** In configured order, except that regions as slow as the local one come last. */
  List<GuardedRemoteRegion> remotesByPreference() {
    return context.remotes().stream()
        .sorted(Comparator.comparing(GuardedRemoteRegion::isPassedOver))
        .toList();
  }

  /** Acquires the first untried remote region that admits the request. */
  Optional<GuardedRemoteRegion> acquireRemote() {
    for (GuardedRemoteRegion remote : remotesByPreference()) {
      if (!wasTried(remote)
          && remote.isUsable()
          && remote.tryAcquire(traits) == AdmissionResult.ADMITTED) {
        return Optional.of(remote);
      }
    }
    return Optional.empty();
  }

  /** Acquires the local region if untried. A read whose only attempt failed may retry there. */
  Optional<GuardedLocalRegion> acquireLocal() {
    GuardedLocalRegion local = context.local();
    boolean again = traits.read() && attempts.size() == 1 && !attempts.getFirst().outstanding;
    return (again || !wasTried(local))
            && local.isUsable()
            && local.tryAcquire(traits) == AdmissionResult.ADMITTED
        ? Optional.of(local)
        : Optional.empty();
  }

  /** Acquires the untried local region despite its open breaker, if its database still answers. */
  Optional<GuardedLocalRegion> acquireLocalAsLastResort() {
    GuardedLocalRegion local = context.local();
    return !wasTried(local)
            && local.mayBeLastResort()
            && local.acquireAsLastResort(traits) == AdmissionResult.ADMITTED
        ? Optional.of(local)
        : Optional.empty();
  }

  /** The same for a remote region, if the local region is no last resort. */
  Optional<GuardedRemoteRegion> acquireRemoteAsLastResort() {
    boolean mayTry = mayTryRemotes() && !context.local().mayBeLastResort();
    for (GuardedRemoteRegion remote : context.remotes()) {
      if (mayTry && !wasTried(remote) && remote.acquireAsLastResort()) {
        return Optional.of(remote);
      }
    }
    return Optional.empty();
  }

  /** Whether another region could be tried after this one. */
  boolean hasFallbackAfter(GuardedRegion target) {
    for (GuardedRemoteRegion remote : context.remotes()) {
      if (!remote.equals(target) && !wasTried(remote) && remote.isUsable()) {
        return true;
      }
    }
    return !wasTried(context.local()) && context.local().isUsable();
  }
}
