package io.leveret.system.effects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.leveret.model.control.Behaviour;
import io.leveret.system.effects.Proposal.EntryPoint;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ConsoleSession;
import io.leveret.system.harness.OnSharedCluster;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * For random vhosts and changes, all entry points report the same effects, and probe messages behave as those effects
 * say. See docs/internals/testing.md, "Effects of changes".
 */
@OnSharedCluster
class EffectsPropertyIT {
    /**
     * Together these prove each of the {@link #PROBED} behaviours, and make a change through each entry point. Seed 30
     * imports an unchanged policy whose values are spelt as text.
     */
    private static final List<Long> DEFAULT_SEEDS = List.of(3L, 19L, 27L, 30L, 5184L, 13392L, 17948L, 72796L);

    private static final Set<Behaviour> PROBED = EnumSet.of(
            Behaviour.ACCEPTS_DUPLICATES,
            Behaviour.ALLOWS_MORE_DELIVERIES,
            Behaviour.ALTERNATE_GAINED,
            Behaviour.ALTERNATE_LOST,
            Behaviour.ALTERNATE_REDIRECTED,
            Behaviour.CONSUMERS_CANCELLED,
            Behaviour.DEAD_LETTERS_AT_LEAST_ONCE,
            Behaviour.DEAD_LETTERS_AT_MOST_ONCE,
            Behaviour.DEAD_LETTERS_KEPT,
            Behaviour.DEAD_LETTERS_LOST,
            Behaviour.DEAD_LETTERS_REDIRECTED,
            Behaviour.DEAD_LETTERS_UNROUTABLE,
            Behaviour.DROPS_AFTER_RETRIES,
            Behaviour.DROPS_DUPLICATES,
            Behaviour.DROPS_OLDEST,
            Behaviour.EXCHANGE_DELETED,
            Behaviour.EXPIRES_MESSAGES,
            Behaviour.FEWER_REPLICAS,
            Behaviour.HOLDS_MORE,
            Behaviour.KEEPS_MESSAGES_LONGER,
            Behaviour.LIMITS_DELIVERIES,
            Behaviour.MESSAGES_DELETED,
            Behaviour.MORE_REPLICAS,
            Behaviour.ONLY_ROUTE_LOST,
            Behaviour.QUEUE_DELETED,
            Behaviour.REFUSES_PUBLISHES,
            Behaviour.REFUSES_WHEN_FULL,
            Behaviour.DEAD_LETTERING_STOPPED,
            Behaviour.RETRY_DELAY_CHANGED,
            Behaviour.ROUTE_ADDED,
            Behaviour.ROUTE_LOST,
            Behaviour.WAIT_QUEUE_STALLED);

    private final Set<Behaviour> proved = EnumSet.noneOf(Behaviour.class);
    private final Set<EntryPoint> used = EnumSet.noneOf(EntryPoint.class);

    @TestFactory
    Stream<DynamicTest> effectsMatchWhatMessagesDo() throws Exception {
        Cluster cluster = Cluster.shared();
        ConsoleSession session = new ConsoleSession(cluster.adminUrl());
        Long first = Long.getLong("effects.seed");
        List<Long> seeds = first == null
                ? DEFAULT_SEEDS
                : LongStream.range(first, first + Long.getLong("effects.rounds", 1))
                        .boxed()
                        .toList();
        List<DynamicTest> tests = new ArrayList<>();
        seeds.forEach(seed -> tests.add(
                DynamicTest.dynamicTest("seed " + seed, () -> run(new EffectsRound(cluster, session, seed), seed))));
        if (first == null) {
            tests.add(DynamicTest.dynamicTest("coverage", this::assertCoverage));
        }
        return tests.stream();
    }

    private void run(EffectsRound round, long seed) {
        Throwable failure = catchThrowable(round::run);
        if (failure != null) {
            String message = "-Deffects.seed=" + seed + ": " + failure.getMessage() + "\n" + round.describe();
            System.out.println(message); // a long run may be stopped before its report
            throw new AssertionError(message, failure);
        }
        List<Behaviour> behaviours = round.provedClaims().stream()
                .map(Claim::behaviour)
                .distinct()
                .sorted()
                .toList();
        System.out.println("seed " + seed + " proves " + behaviours + " through " + round.usedEntryPoints());
        proved.addAll(behaviours);
        used.addAll(round.usedEntryPoints());
    }

    private void assertCoverage() {
        assertThat(proved).containsExactlyInAnyOrderElementsOf(PROBED);
        assertThat(used).containsExactlyInAnyOrder(EntryPoint.values());
    }
}
