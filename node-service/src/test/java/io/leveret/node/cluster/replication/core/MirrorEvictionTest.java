package io.leveret.node.cluster.replication.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.MessageId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 1 leads. Node 2 answers at once, and node 3 as each test says. */
class MirrorEvictionTest implements MirrorNodes {
    private static final long CHECK = 25;
    private static final long BACK_OFF = 1050;

    private final List<Integer> evicted = new ArrayList<>();
    private Set<Integer> sameZone = Set.of();
    private boolean isNode4Silent;
    private LeaderFixture leader;
    private long now;
    private long reads;
    private long roundTrip;
    private long published;
    private long backlog;
    private long linkBacklog;
    private boolean responds;
    private boolean isBusy;
    private boolean isCutOff;
    private boolean isLinkStalled;
    private long turns;

    @Override
    public LinkSample probe(int node) {
        turns++;
        if (node == 2) {
            return new LinkSample(1, isCutOff ? 0 : turns, turns, 0, false);
        }
        if (node == 4) {
            return new LinkSample(1, isNode4Silent ? 0 : turns, turns, 0, false);
        }
        reads += responds ? 1 : 0;
        return new LinkSample(1, reads, isLinkStalled ? 0 : turns, roundTrip, isBusy);
    }

    @Override
    public long backlogNanos(int node) {
        return backlog;
    }

    @Override
    public long linkBacklogNanos(int node) {
        return linkBacklog;
    }

    @Override
    public boolean sharesZone(int node) {
        return sameZone.contains(node);
    }

    @Override
    public void proposeEviction(int node, long boot, boolean isSilent) {
        evicted.add(node);
    }

    private void start(LeaderSettings settings, Integer... inSync) {
        leader = new LeaderFixture(settings, ProtocolRules.ALL, inSync);
        leader.core.enableEviction(new MirrorEviction(6 * CHECK, this, () -> now));
        List.of(inSync).forEach(node -> leader.hello(node, 1, MessageId.ZERO));
    }

    private void publishTo(int... mirrors) {
        leader.publish(++published, true);
        leader.fsync();
        for (int each : mirrors) {
            leader.answer(each, 1, published, published, 0, 0);
        }
    }

    /** The time until an eviction is proposed, or -1 if there is none within five seconds. */
    private long millisUntilEviction() {
        evicted.clear();
        for (long waited = CHECK; waited <= 5_000; waited += CHECK) {
            now += CHECK;
            leader.core.checkLag();
            if (!evicted.isEmpty()) {
                return waited;
            }
        }
        return -1;
    }

    private void record(int node, long boot, boolean isLive, boolean isInSync) {
        ReplicaSet was = leader.placement;
        leader.apply(new ReplicaSet(
                was.incarnation(),
                was.epoch(),
                was.leader(),
                was.version() + 1,
                true,
                0,
                was.replicas().stream()
                        .map(each -> each.node() == node
                                ? new ReplicaSet.Replica(node, boot, isLive, 1, isInSync, false)
                                : each)
                        .toList(),
                was.boots(),
                ReplicaSet.Departed.NONE));
    }

    private boolean joinsAfter(long millis) {
        now += millis;
        leader.taken();
        leader.core.advance();
        return leader.taken().contains("join 3");
    }

    private void evictAndCatchUp() {
        responds = false;
        publishTo(2);
        assertThat(millisUntilEviction()).isPositive();
        record(3, 1, true, false);
        leader.answer(3, 1, published, published, 0, 0);
    }

    @ParameterizedTest
    @CsvSource({"false,1000", "true,2000"})
    void theBacklogOfAMirrorDelaysItsEviction(boolean isResponding, long minMillis) {
        start(LeaderSettings.DEFAULT, 2, 3);
        responds = isResponding;
        backlog = 1_000;
        publishTo(2);

        assertThat(millisUntilEviction()).isGreaterThan(minMillis);
    }

    @Test
    void aMirrorKeepsItsAllowanceWhileItsBacklogShrinks() {
        start(LeaderSettings.DEFAULT, 2, 3);
        responds = true;
        backlog = 1_000;
        publishTo(2);
        leader.core.checkLag();
        leader.core.checkLag();
        backlog = 0;

        assertThat(millisUntilEviction()).isGreaterThan(2_000);
    }

    @ParameterizedTest
    @CsvSource({"false,175", "true,2075"})
    void otherTrafficOnTheLinkDelaysOnlyTheEvictionOfAResponsiveMirror(boolean isResponding, long millis) {
        start(LeaderSettings.DEFAULT, 2, 3);
        responds = isResponding;
        linkBacklog = 1_000;
        publishTo(2);

        assertThat(millisUntilEviction()).isEqualTo(millis);
    }

    @Test
    void aBacklogThatGrowsDuringTheSilenceDoesNotDelayTheEviction() {
        start(LeaderSettings.DEFAULT, 2, 3);
        publishTo(2);
        leader.core.checkLag();
        leader.core.checkLag();
        backlog = 1_000;

        assertThat(millisUntilEviction()).isBetween(CHECK, 150L);
    }

    @Test
    void aSilentMirrorIsEvictedAndConfirmsWaitForThat() {
        start(LeaderFixture.settings(1), 2, 3);
        publishTo(2);
        assertThat(millisUntilEviction()).isEqualTo(175);
        assertThat(evicted).containsExactly(3);
        assertThat(leader.taken()).doesNotContain("ack 1..1");
        record(3, 1, true, false);
        assertThat(leader.taken()).contains("ack 1..1");
    }

    @Test
    void aMirrorThatRespondsGetsASecond() {
        start(LeaderFixture.settings(1), 2, 3);
        responds = true;
        publishTo(2);
        assertThat(millisUntilEviction()).isEqualTo(1075);
    }

    @Test
    void theLastMirrorStays() {
        start(LeaderFixture.settings(1), 3);
        publishTo();
        assertThat(millisUntilEviction()).isNegative();
    }

    @Test
    void aMirrorStaysThatPublishesNeed() {
        start(LeaderFixture.settings(3), 2, 3);
        publishTo(2);
        assertThat(millisUntilEviction()).isNegative();
    }

    @Test
    void noMirrorLagsWhileAllAreSilent() {
        start(LeaderFixture.settings(1), 2, 3);
        publishTo();
        assertThat(millisUntilEviction()).isNegative();
    }

    @Test
    void noMirrorLagsWhileTheLeadersDiskIsAsSlow() {
        start(LeaderFixture.settings(1), 2, 3);
        leader.publish(1, true);
        leader.answer(2, 1, 1, 1, 0, 0);
        leader.answer(3, 1, 1, 0, 0, 0);
        assertThat(millisUntilEviction()).isNegative();
    }

    @Test
    void aLeaderThatHearsNobodyEvictsNobody() {
        start(LeaderFixture.settings(1), 2, 3);
        publishTo(2);
        isCutOff = true;
        assertThat(millisUntilEviction()).isNegative();
        isCutOff = false;
        assertThat(millisUntilEviction()).isEqualTo(125);
    }

    @Test
    void aStallOfTheOwnLinkIsNoSilence() {
        start(LeaderFixture.settings(1), 2, 3);
        publishTo(2);
        isLinkStalled = true;
        assertThat(millisUntilEviction()).isNegative();
    }

    @Test
    void aBackOffCausesNoNack() {
        start(LeaderFixture.settings(2), 2, 3);
        evictAndCatchUp();
        responds = true;
        assertThat(joinsAfter(0)).isFalse();
        publishTo();
        record(2, 1, false, false);
        leader.answer(3, 1, published, published, 0, 0);
        record(3, 1, true, true);
        assertThat(leader.taken()).contains("join 3", "ack 2..2").doesNotContain("nack 2..2");
    }

    /** Node 3 is live and out of sync, and this leader knows nothing of its eviction. */
    private void startAfterFailover(LeaderSettings settings) {
        start(settings);
        record(2, 1, false, false);
        publishTo();
    }

    @Test
    void aNewLeaderWaitsForAMirrorThatItsPredecessorHeldBack() {
        startAfterFailover(LeaderFixture.settings(2));
        leader.hello(3, 1, MessageId.ZERO);
        leader.heldNothing(3, 1, new MessageId(5, 1));
        assertThat(leader.taken()).doesNotContain("ack 1..1", "nack 1..1");
        record(3, 1, true, true);
        assertThat(leader.taken()).contains("ack 1..1");
    }

    @Test
    void theWaitForAJoinEndsAtTheMirrorDeadline() {
        startAfterFailover(LeaderFixture.settings(2));
        leader.core.tick(0);
        leader.core.tick(LeaderFixture.DEADLINE - 1);
        assertThat(leader.taken()).doesNotContain("nack 1..1");
        leader.core.tick(LeaderFixture.DEADLINE);
        publishTo();
        assertThat(leader.taken()).contains("nack 1..1", "nack 2..2");
    }

    @Test
    void noPublishWaitsForAMirrorThatIsDown() {
        startAfterFailover(LeaderFixture.settings(2));
        record(3, 1, false, false);
        assertThat(leader.taken()).contains("nack 1..1");
    }

    @Test
    void noPublishWaitsForAMirrorThatNeedsSyncQueue() {
        startAfterFailover(new LeaderSettings(2, false, false, 2, 1 << 20, 4 << 20, LeaderFixture.DEADLINE));
        leader.hello(3, 1, MessageId.ZERO);
        leader.heldNothing(3, 1, new MessageId(5, 1));
        assertThat(leader.taken()).contains("nack 1..1");
    }

    @Test
    void noPublishWaitsAgainForAMirrorThatMissedItsDeadline() {
        start(LeaderFixture.settings(3), 2, 3);
        publishTo(2);
        record(3, 1, true, false);
        assertThat(leader.taken()).contains("nack 1..1");
    }

    @Test
    void raisingMinInSyncDuringABackOffCausesNoNack() {
        start(LeaderFixture.settings(1), 2, 3);
        evictAndCatchUp();
        leader.core.configure(LeaderFixture.settings(3));
        publishTo(2, 3);
        record(3, 1, true, true);
        assertThat(leader.taken()).contains("join 3", "ack 2..2").doesNotContain("nack 2..2");
    }

    @Test
    void theLastMirrorInAnotherZoneStays() {
        sameZone = Set.of(2);
        start(LeaderFixture.settings(1), 2, 3);
        publishTo(2);
        assertThat(millisUntilEviction()).isNegative();
    }

    @Test
    void aMirrorInTheLeadersZoneIsEvicted() {
        sameZone = Set.of(3);
        start(LeaderFixture.settings(1), 2, 3);
        publishTo(2);
        assertThat(millisUntilEviction()).isEqualTo(175);
    }

    @Test
    void zonesDoNotMatterIfAllReplicasShareOne() {
        sameZone = Set.of(2, 3);
        start(LeaderFixture.settings(1), 2, 3);
        publishTo(2);
        assertThat(millisUntilEviction()).isEqualTo(175);
    }

    @Test
    void aMirrorInAnotherZoneIsEvictedOnlyWhileOneThereIsAheadAndResponds() {
        sameZone = Set.of(2);
        start(LeaderFixture.settings(1), 2, 3, 4);
        publishTo(2);
        assertThat(millisUntilEviction()).isNegative();
        leader.answer(4, 1, published, published, 0, 0);
        isNode4Silent = true;
        assertThat(millisUntilEviction()).isNegative();
        isNode4Silent = false;
        assertThat(millisUntilEviction()).isPositive();
        assertThat(evicted).containsExactly(3);
    }

    @Test
    void itJoinsImmediatelyWhenNoOtherZoneHasACopy() {
        sameZone = Set.of(2);
        start(LeaderFixture.settings(1), 2, 3, 4);
        publishTo(2, 4);
        assertThat(millisUntilEviction()).isPositive();
        record(3, 1, true, false);
        leader.answer(3, 1, published, published, 0, 0);
        assertThat(leader.taken()).doesNotContain("join 3");
        record(4, 1, false, false);
        assertThat(leader.taken()).contains("join 3");
    }

    @Test
    void syncQueueEndsTheBackOff() {
        start(LeaderFixture.settings(1), 2, 3);
        evictAndCatchUp();
        responds = true;
        assertThat(joinsAfter(0)).isFalse();
        leader.core.synchronise();
        assertThat(joinsAfter(0)).isTrue();
    }

    @Test
    void aPauseOfThisProcessDoesNotCount() {
        start(LeaderFixture.settings(1), 2, 3);
        publishTo(2);
        leader.core.checkLag();
        now += 60_000;
        assertThat(millisUntilEviction()).isEqualTo(150);
    }

    @Test
    void aDistantMirrorGetsThreeRoundTripsMore() {
        start(LeaderFixture.settings(1), 2, 3);
        roundTrip = 200;
        publishTo(2);
        assertThat(millisUntilEviction()).isEqualTo(775);
    }

    @Test
    void theTimeForALargeMessageDoesNotCount() {
        start(LeaderFixture.settings(1), 2, 3);
        isBusy = true;
        publishTo(2);
        assertThat(millisUntilEviction()).isNegative();
        isBusy = false;
        assertThat(millisUntilEviction()).isEqualTo(150);
    }

    @Test
    void itJoinsAfterASignOfLifeAndABackOffThatDoubles() {
        start(LeaderFixture.settings(1), 2, 3);
        for (long backOff : new long[] {BACK_OFF, 2 * BACK_OFF, 4 * BACK_OFF}) {
            evictAndCatchUp();
            assertThat(joinsAfter(10_000)).as("while it is silent").isFalse();
            responds = true;
            assertThat(joinsAfter(0)).isFalse();
            assertThat(joinsAfter(backOff - 1)).isFalse();
            assertThat(joinsAfter(1)).isTrue();
            record(3, 1, true, true);
        }
        now += 200_000;
        evictAndCatchUp();
        responds = true;
        assertThat(joinsAfter(0)).isFalse();
        assertThat(joinsAfter(BACK_OFF)).as("after a calm time").isTrue();
    }

    @Test
    void itJoinsAtOnceWhenTheOtherMirrorIsLost() {
        start(LeaderFixture.settings(1), 2, 3);
        evictAndCatchUp();
        assertThat(leader.taken()).doesNotContain("join 3");
        record(2, 1, false, false);
        assertThat(leader.taken()).contains("join 3");
    }

    /** Whether node 3 is sent what it lacks, with manual synchronisation, in a new session after these changes. */
    private boolean isBackfilledAfter(Runnable changes) {
        start(LeaderFixture.manualSync(), 2, 3);
        publishTo(2);
        changes.run();
        leader.hello(3, 2, MessageId.ZERO);
        leader.heldNothing(3, 2, new MessageId(5, 1));
        assertThat(leader.core.sessions()).anyMatch(each -> each.missingCount() == 1);
        published = 0;
        return !leader.reads.isEmpty();
    }

    @Test
    void itGetsWhatItMissedWithManualSynchronisation() {
        assertThat(isBackfilledAfter(() -> record(3, 1, true, false))).isTrue();
        assertThat(isBackfilledAfter(() -> {
                    record(3, 1, true, false);
                    record(3, 1, false, false);
                    record(3, 1, true, false);
                }))
                .as("also if its node was down later")
                .isTrue();
        assertThat(isBackfilledAfter(() -> {
                    record(3, 1, false, false);
                    record(3, 1, true, false);
                }))
                .as("but not if it left for that reason")
                .isFalse();
        assertThat(isBackfilledAfter(() -> {
                    record(3, 1, true, false);
                    leader.core.cancelSynchronise();
                }))
                .as("or after cancel_sync_queue")
                .isFalse();
    }
}
