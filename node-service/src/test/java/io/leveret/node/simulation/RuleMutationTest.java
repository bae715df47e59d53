package io.leveret.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.cluster.replication.core.Seams;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Turns off one rule of docs/internals/replication.md, "Rules", at a time. Then some seed must break an invariant that
 * holds with all rules. This shows that the simulation would notice if the code lost the rule. The seed that is known
 * to fail is tried first.
 *
 * <p>Not all are here. {@code DeadLetterSimulationTest} and {@code LivenessSimulationTest} do the same for dead
 * letters and holders. {@code ProtocolRuleTest}, {@code LeaderCoreTest} and {@code HolderReleaseTest} show directly what
 * those rules do that have another barrier behind them, or need a schedule that is too rare to wait for.
 */
class RuleMutationTest {
    private static final int MAX_SEEDS = 3000;

    private record Mutant(String rule, long seed) {}

    private static final List<Mutant> CAUGHT = List.of(
            new Mutant("RESEND_IN_ORDER", 22),
            new Mutant("RESEND_IS_FLAGGED", 13),
            new Mutant("OWN_PUBLISHES_ARE_KEPT", 16),
            new Mutant("PUBLISH_NEEDS_SESSION", 505),
            new Mutant("SESSION_NEEDS_BOOT_AND_GENERATION", 74),
            new Mutant("PENDING_JOIN_IS_NEEDED", 107),
            new Mutant("PENDING_JOIN_IS_ADOPTED", 40),
            new Mutant("JOIN_NEEDS_FSYNC", 315),
            new Mutant("JOIN_NEEDS_COMMITTED_CUT", 440),
            new Mutant("JOIN_NEEDS_ALL_RECEIVED", 109),
            new Mutant("JOIN_NEEDS_BACKFILL", 10),
            new Mutant("SHRINK_COUNTS_WHEN_APPLIED", 3),
            new Mutant("COMMIT_NEEDS_ALL", 1),
            new Mutant("COMMIT_NEEDS_OPEN", 1596),
            new Mutant("STALE_ACKS_ARE_IGNORED", 3),
            new Mutant("PERSISTENT_WAITS_FOR_DISK", 31),
            new Mutant("MEMBER_IS_TRUNCATED", 45),
            new Mutant("TRUNCATION_UNDOES_SETTLES", 96),
            new Mutant("TRUNCATION_IS_JOURNALLED", 11482),
            new Mutant("DUPLICATE_WAITS_FOR_COMMIT", 159),
            new Mutant("DEDUPE_REMEMBERS_SETTLED", 39),
            new Mutant("DEDUPE_COUNTS_KNOWN_ONLY", 137),
            new Mutant("DEDUPE_ROLLS_BACK", 28),
            new Mutant("FREEZE_STOPS_TRIMMING", 2252),
            new Mutant("RESENT_IS_REMEMBERED", 110),
            new Mutant("BACKFILL_SKIPS_KNOWN", 23),
            new Mutant("SETTLED_MARKS_KNOWN", 23),
            new Mutant("MISSING_IS_NOT_KNOWN", 1),
            new Mutant("ABANDONED_IS_MERGED", 2),
            new Mutant("MERGE_SKIPS_KNOWN", 31),
            new Mutant("MERGE_SKIPS_DUPLICATES", 110),
            new Mutant("MERGE_SETTLES_WHAT_IS_SETTLED_THERE", 348),
            new Mutant("TX_ACKS_WAIT_FOR_DISK", 99),
            new Mutant("TX_ACKS_OF_UNKNOWN_ARE_REFUSED", 806),
            new Mutant("MOVE_STOPS_DELIVERIES", 62),
            new Mutant("MOVE_IS_OF_THE_LAST_EPOCH", 5),
            new Mutant("CANCELLED_MOVE_WAITS_FOR_COMMIT", 20));

    /** These need a queue with claims and deduplication. */
    private static final List<Mutant> CAUGHT_WITH_DUPLICATES = List.of(
            new Mutant("RESERVATION_ENDS_WITH_LOSS", 1628),
            new Mutant("KNOWN_KEY_WAITS_FOR_COMMIT", 93),
            new Mutant("KEYS_ROLL_BACK", 85),
            new Mutant("KEYS_OF_UNKNOWN_ARE_DISCARDED", 82));

    private static final List<String> SHOWN_ELSEWHERE = List.of(
            "COMMIT_NEEDS_RELEASE",
            "CONFIRM_NEEDS_RELEASE",
            "EPOCHS_ARE_FENCED",
            "HELLO_IS_NUMBERED",
            "SESSION_ENDS_WITH_CONNECTION",
            "DURABLE_ACK_NEEDS_SESSION_ON_DISK",
            "JOIN_NEEDS_COMMITTED_COMPARISON",
            "UNKNOWN_LOW_NUMBER_IS_REFUSED",
            "DUPLICATE_IS_NO_ORIGINAL",
            "ORDER_SINCE_FIRST_SENDING",
            "DEAD_LETTERS_ARE_KNOWN_BY_SOURCE",
            "INHERITED_DEAD_LETTERS_ARE_FLAGGED",
            "FORMER_SOURCES_ARE_REFUSED");

    @Test
    void noRuleIsLeftOut() {
        List<String> shown = new ArrayList<>(SHOWN_ELSEWHERE);
        mutants().forEach(mutant -> shown.add(mutant.rule()));
        assertThat(shown).containsExactlyInAnyOrderElementsOf(Seams.rules());
    }

    @TestFactory
    Stream<DynamicTest> everyRuleIsMissedWhenItIsGone() {
        return mutants()
                .map(mutant -> DynamicTest.dynamicTest(
                        mutant.rule(),
                        () -> assertThat(caughtBy(mutant))
                                .as("without " + mutant.rule() + " a seed of " + MAX_SEEDS + " breaks an invariant")
                                .isPositive()));
    }

    private static Stream<Mutant> mutants() {
        return Stream.concat(CAUGHT.stream(), CAUGHT_WITH_DUPLICATES.stream());
    }

    private static long caughtBy(Mutant mutant) {
        if (isCaughtBecauseOfIt(mutant.rule(), mutant.seed())) {
            return mutant.seed();
        }
        for (long seed = 1; seed <= MAX_SEEDS; seed++) {
            if (isCaughtBecauseOfIt(mutant.rule(), seed)) {
                System.out.println(mutant.rule() + " is caught by seed " + seed + ", no longer by " + mutant.seed());
                return seed;
            }
        }
        return 0;
    }

    /** The same seed must pass with every rule. Otherwise the failure has another cause. */
    private static boolean isCaughtBecauseOfIt(String rule, long seed) {
        boolean hasDuplicates =
                CAUGHT_WITH_DUPLICATES.stream().anyMatch(mutant -> mutant.rule().equals(rule));
        boolean isCaught = isCaught(List.of(rule), seed, hasDuplicates);
        if (isCaught) {
            assertThat(isCaught(List.of(), seed, hasDuplicates))
                    .as("seed %d fails with all rules, too", seed)
                    .isFalse();
        }
        return isCaught;
    }

    private static boolean isCaught(List<String> missing, long seed, boolean hasDuplicates) {
        try {
            SimulatedCluster cluster = new SimulatedCluster(seed, new Seams(missing), false);
            (hasDuplicates ? cluster.withDuplicates(seed) : cluster).run();
            return false;
        } catch (RuntimeException e) {
            return true;
        }
    }
}
