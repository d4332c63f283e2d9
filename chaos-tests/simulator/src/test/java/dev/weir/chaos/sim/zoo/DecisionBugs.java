package dev.weir.chaos.sim.zoo;

import static dev.weir.chaos.mutation.BytecodeChange.callGives;
import static dev.weir.chaos.mutation.BytecodeChange.fieldGives;
import static dev.weir.chaos.mutation.BytecodeChange.neverJumps;
import static dev.weir.chaos.mutation.BytecodeChange.returns;

import dev.weir.chaos.checker.Invariant;
import dev.weir.chaos.mutation.ReplacementValue;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Bugs in a region's decision where its {@code LOCAL_*} statements run. */
final class DecisionBugs {

  private static final String DECISION = "dev.weir.node.region.failover.decision.";
  private static final String CATCH_UP = "dev.weir.node.region.failover.catchup.";
  private static final String SCAN = CATCH_UP + "JournalScan";
  private static final String RANGE = CATCH_UP + "RangeRepair";
  private static final String CLAIMS = DECISION + "Claims";
  private static final String KNOWN = DECISION + "KnownClaims";
  private static final String LOCK = DECISION + "RegionLock";
  private static final String STALE = Invariant.CQL_STALE.number();
  private static final String TWICE = Invariant.CQL_LOCK.number();

  private DecisionBugs() {}

  /** Planted code calls this. */
  public interface Done {
    static CompletableFuture<Boolean> future() {
      return CompletableFuture.completedFuture(true);
    }
  }

  static List<PlantedBug> all() {
    return Stream.of(ofLock(), ofWitnesses(), ofCatchUp(), ofStaleRows())
        .flatMap(List::stream)
        .toList();
  }

  private static List<PlantedBug> ofWitnesses() {
    return List.of(
        PlantedBug.of("witnesses-grant-right", "A read of some claims grants a right.", STALE)
            .in(KNOWN, "nextRead", neverJumps(1))
            .in(LOCK, "learn", callGives("Read.takesAll", ReplacementValue.of(true))),
        PlantedBug.of("lost-witness-ignored", "A node finds a change two claims at a time.", "I12")
            .in(KNOWN, "learn", callGives("List.isEmpty", ReplacementValue.of(true))));
  }

  private static List<PlantedBug> ofStaleRows() {
    return List.of(
        PlantedBug.of("written-token-is-clean", "A journaled partition is read unchecked.", STALE)
            .in(CATCH_UP + "WrittenTokens", "mayContain", returns(ReplacementValue.of(false))),
        PlantedBug.of("old-findings-count", "An earlier outage says which rows are stale.", STALE)
            .in(
                DECISION + "KnownStaleRows",
                "under",
                callGives("OptionalInt.equals", ReplacementValue.of(true))),
        PlantedBug.of("repair-not-awaited", "A partition counts before its last read.", STALE)
            .in(
                CATCH_UP + "StalePartitions$Repair",
                "close",
                callGives("Group.isFinished", ReplacementValue.of(true))),
        PlantedBug.of(
                "late-repair-counts", "A partition is repaired after its grace period.", STALE)
            .in(
                CATCH_UP + "JournaledTable",
                "obstacleFor",
                returns(ReplacementValue.made(Optional.class, "empty"))));
  }

  private static List<PlantedBug> ofCatchUp() {
    return List.of(
        PlantedBug.of("segment-ends-early", "A segment counts before its last read.", STALE)
            .in(SCAN, "close", callGives("Group.isFinished", ReplacementValue.of(true))),
        PlantedBug.of("old-progress-counts", "An earlier outage's repairs count again.", STALE)
            .in(CATCH_UP + "Survey", "isOfThisOutage", returns(ReplacementValue.of(true))),
        PlantedBug.of("journal-page-skipped", "A journal's first page passes for all.", STALE)
            .in(
                DECISION + "JournalTable$Page",
                "last",
                returns(ReplacementValue.of(Long.MAX_VALUE))),
        PlantedBug.of("cut-range-skipped", "A range that needs a cut is dropped.", STALE)
            .in(RANGE, "cut", returns(ReplacementValue.none())),
        PlantedBug.of("wide-token-skipped", "A token's partitions are dropped.", STALE)
            .in(RANGE, "onPartitionsListed", returns(ReplacementValue.none())),
        PlantedBug.of("repair-not-checked", "A read at ALL counts without a comparison.", STALE)
            .in(RANGE, "onRepaired", callGives("Set.isEmpty", ReplacementValue.of(true))),
        PlantedBug.of("timeout-counts-as-repair", "A read that times out is dropped.", STALE)
            .in(RANGE, "onFailed", returns(ReplacementValue.none())),
        PlantedBug.of("failed-read-forgotten", "A read that fails is never repeated.", "I12")
            .in(CATCH_UP + "CallQueue", "setAside", returns(ReplacementValue.none())),
        PlantedBug.of("old-key-trusted", "A recreated table's old tokens are read.", STALE)
            .in(CATCH_UP + "JournaledTable", "hasAnotherKey", returns(ReplacementValue.of(false))),
        PlantedBug.of("grace-ignored", "A read counts after the tombstone is purged.", STALE)
            .in(SCAN, "expireIfDue", returns(ReplacementValue.none())));
  }

  private static List<PlantedBug> ofLock() {
    return List.of(
        PlantedBug.of("return-at-once", "A region returns without a repair.", STALE)
            .in(LOCK, "termsWith", callGives("Claims.needsRepair", ReplacementValue.of(false))),
        PlantedBug.of("node-returns-alone", "A node serves locally while another is away.", STALE)
            .in(CLAIMS, "allowHome", returns(ReplacementValue.of(true))),
        PlantedBug.of("node-leaves-alone", "A node fails over while another stays local.", STALE)
            .in(CLAIMS, "allowAway", returns(ReplacementValue.of(true))),
        PlantedBug.of("relapse-ignored", "A repair counts for a later outage too.", STALE)
            .in(LOCK, "markRepaired", callGives("OptionalInt.equals", ReplacementValue.of(true))),
        PlantedBug.of("repair-too-early", "The outage has a number while a node is away.", STALE)
            .in(CLAIMS, "outage", callGives("Claims.has", ReplacementValue.of(false))),
        PlantedBug.of("lease-not-checked", "An answer counts after its lease has lapsed.", STALE)
            .in(DECISION + "ModeLease", "hasLapsed", returns(ReplacementValue.of(false))),
        PlantedBug.of("acknowledged-before-journal", "A write does not wait for its entry.", STALE)
            .in(
                DECISION + "JournalWriter",
                "record",
                callGives(
                    "CompletableFuture.allOf",
                    ReplacementValue.made(DecisionBugs.Done.class, "future"))),
        PlantedBug.of("journal-entry-skipped", "A written partition is not journaled.", STALE)
            .in(
                DECISION + "JournalWriter",
                "record",
                callGives("List.stream", ReplacementValue.made(Stream.class, "empty"))),
        PlantedBug.of("term-not-revoked", "Answers outlive the right to give them.", STALE)
            .in(DECISION + "ModeLease", "revoke", returns(ReplacementValue.none())),
        PlantedBug.of("absence-dies-with-node", "A retired claim loses its outage.", STALE)
            .in(DECISION + "Claim", "retired", fieldGives("Claim.outage", ReplacementValue.none())),
        PlantedBug.of(
                "unconfirmed-claim-counts", "A claim counts though its write failed.", STALE, TWICE)
            .in(LOCK, "learn", fieldGives("RegionLock.stored", ReplacementValue.of(true)), 2),
        PlantedBug.of("conditions-in-two-places", "Each node moves its LWTs alone.", TWICE)
            .in(CLAIMS, "allowLwt", returns(ReplacementValue.of(true))),
        PlantedBug.of("conditions-return-early", "LWTs return before the repair.", TWICE)
            .in(CLAIMS, "haveMovedLwt", returns(ReplacementValue.of(false))),
        PlantedBug.of("conditions-leave-unasked", "LWTs fail over without declare-lost.", TWICE)
            .in(LOCK, "wantedLwtRegion", callGives("Orders.lost", ReplacementValue.of(true))),
        PlantedBug.of("old-claim-stays", "A restarted node leaves its old claim in place.", "I12")
            .in(LOCK, "tidy", returns(ReplacementValue.none())));
  }
}
