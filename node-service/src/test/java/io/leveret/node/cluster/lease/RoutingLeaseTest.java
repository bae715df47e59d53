package io.leveret.node.cluster.lease;

import static io.leveret.node.cluster.lease.SimulatedLeases.MILLISECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.definitions.DefinitionsUnavailableException;
import io.leveret.node.cluster.lease.LeaseContext.PeerState;
import io.leveret.node.cluster.lease.LeaseGrantor.Ack;
import io.leveret.node.cluster.lease.LeaseGrantor.Grant;
import io.leveret.node.cluster.lease.SimulatedLeases.Node;
import io.leveret.node.cluster.metadata.LogPosition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** Single scenarios of the lease and the barrier, in simulated time. */
class RoutingLeaseTest {
    private static final long GRANT_MILLIS = LeaseGrantor.GRANT_NANOS / MILLISECOND;
    private static final long ROUND_TRIP_MILLIS = 50;

    private final SimulatedLeases cluster = new SimulatedLeases(1, 3);
    private final Node a = cluster.nodes.get(0);
    private final Node b = cluster.nodes.get(1);
    private final Node c = cluster.nodes.get(2);

    private void start() {
        cluster.startAll();
        cluster.advance(3_000);
    }

    private long millisToDeclare(Node node) {
        CompletionStage<?> declared = node.declare();
        long millis = cluster.millisUntil(declared);
        assertThat(declared).isCompleted();
        return millis;
    }

    private void assertUnavailable(CompletionStage<?> stage, String message) {
        cluster.millisUntil(stage);
        assertThat(stage)
                .failsWithin(Duration.ZERO)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(DefinitionsUnavailableException.class)
                .withMessageContaining(message);
    }

    @Test
    void onlyTheFirstDeclarationWaitsForAnIsolatedNode() {
        start();
        cluster.isolate(c);

        assertThat(millisToDeclare(a)).isBetween(GRANT_MILLIS / 2, GRANT_MILLIS + ROUND_TRIP_MILLIS);
        assertThat(c.process.lease.isValid()).isFalse();
        assertThat(millisToDeclare(b)).isLessThan(ROUND_TRIP_MILLIS);
        assertThat(List.of(a, b)).allMatch(node -> node.process.lease.isValid());
    }

    @Test
    void leasesSurviveAStallOfAllLinks() {
        start();
        cluster.nodes.forEach(cluster::cutLinks);

        for (int millis = 0; millis < 2 * GRANT_MILLIS; millis++) {
            cluster.advance(1);
            assertThat(cluster.nodes).allMatch(node -> node.process.lease.isValid());
        }
    }

    @Test
    void aLeaseSurvivesRenewalsThatEachTakeMoreThanHalfOfIt() {
        start();
        c.isRaftCut = true;
        int lagMillis = 1_300;

        for (int millis = 0; millis < 3 * GRANT_MILLIS; millis++) {
            cluster.committed++;
            c.process.applied = Math.max(0, cluster.committed - lagMillis);
            cluster.advance(1);
            assertThat(c.process.lease.isValid()).isTrue();
        }
    }

    @Test
    void aDeclarationWaitsForALeaseThatWasGrantedOverRaft() {
        start();
        cluster.cutLinks(c);
        cluster.advance(2 * GRANT_MILLIS);
        cluster.isolate(c);

        assertThat(millisToDeclare(a)).isGreaterThan(GRANT_MILLIS / 2);
    }

    @Test
    void aNodeWhoseLinksStayDownStopsDelayingDeclarations() {
        start();
        cluster.cutLinks(c);
        cluster.advance(RoutingLease.HEDGE_WINDOW_NANOS / MILLISECOND + GRANT_MILLIS);

        assertThat(c.process.lease.isValid()).isFalse();
        assertThat(millisToDeclare(a)).isLessThan(ROUND_TRIP_MILLIS);
    }

    @Test
    void raftIsNotUsedWhileEnoughLinksRespond() {
        start();
        cluster.cuts.add(List.of(a, c));
        cluster.advance(GRANT_MILLIS);

        assertThat(cluster.raftRenewals).isZero();
    }

    @Test
    void aRenewalThatReachesTheWrongVoterIsRefused() {
        start();

        assertThat(c.process.grantor.onRaftRenewal(LeaseGrantor.encodeRaftRenewal(a.name, b.name)))
                .isCompletedExceptionally();
    }

    @Test
    void aHeldPublishContinuesOnceTheNodeHasCaughtUp() {
        start();
        cluster.isolate(c);
        millisToDeclare(a);
        CompletionStage<Long> routedWith = c.process.lease.whenValid().thenApply(valid -> c.process.applied);
        cluster.advance(5_000);
        assertThat(routedWith).isNotDone();

        cluster.heal();

        assertThat(cluster.millisUntil(routedWith)).isLessThan(500);
        assertThat(routedWith).isCompletedWithValue(cluster.committed);
    }

    @Test
    void aHeldPublishFailsAtItsDeadline() {
        start();
        cluster.isolate(c);
        cluster.advance(GRANT_MILLIS);

        assertUnavailable(c.process.lease.whenValid(), "connect to another node");
    }

    @Test
    void aNodeThatCannotApplyTheLogStopsDelayingDeclarations() {
        start();
        c.isRaftCut = true;
        millisToDeclare(a);
        cluster.advance(GRANT_MILLIS);

        assertThat(millisToDeclare(a)).isLessThan(ROUND_TRIP_MILLIS);
    }

    @Test
    void aRedeclarationWaitsLikeTheDeclaration() {
        start();
        cluster.isolate(c);
        a.declare();
        cluster.advance(ROUND_TRIP_MILLIS);

        assertThat(cluster.millisUntil(b.redeclare())).isGreaterThan(GRANT_MILLIS / 2);
        assertThat(b.redeclare()).isCompleted();
    }

    @Test
    void nobodyWaitsForANodeThatHasExitedOrReleasedItsLease() {
        start();
        c.kill(PeerState.EXITED);
        assertThat(millisToDeclare(a)).isLessThan(ROUND_TRIP_MILLIS);

        c.start();
        cluster.advance(3_000);
        c.process.lease.release();
        cluster.advance(ROUND_TRIP_MILLIS);
        assertThat(c.process.lease.isValid()).isFalse();
        c.kill(PeerState.DOWN);
        assertThat(millisToDeclare(a)).isLessThan(ROUND_TRIP_MILLIS);
    }

    @Test
    void afterACrashOfAllNodesTheAbsentOneNeedNotBeRecordedAsDown() {
        a.start();
        b.start();
        cluster.advance(ROUND_TRIP_MILLIS);

        assertThat(millisToDeclare(a)).isBetween(GRANT_MILLIS / 2, GRANT_MILLIS + ROUND_TRIP_MILLIS);
    }

    @Test
    void aDeclarationFailsIfNoMajorityAcknowledgesIt() {
        start();
        cluster.isolate(a);

        assertUnavailable(a.declare(), "n1");
    }

    @Test
    void withoutTheFeatureFlagADeclarationWaitsUntilTheNodeIsDown() {
        cluster.isLeaseEnabled = false;
        start();
        cluster.isolate(c);
        CompletionStage<?> declared = a.declare();
        cluster.advance(10_000);
        assertThat(declared).isNotDone();
        assertThat(c.process.lease.isValid()).isTrue();

        c.kill(PeerState.DOWN);

        assertThat(cluster.millisUntil(declared)).isLessThan(ROUND_TRIP_MILLIS);
        assertThat(declared).isCompleted();
    }

    @Test
    void aGrantFromAnotherRaftConfigurationDoesNotCount() {
        start();
        a.voters = Set.of(a.name, b.name);
        b.voters = a.voters;
        cluster.advance(GRANT_MILLIS);

        assertThat(c.process.lease.isValid()).isFalse();
        assertThat(a.process.lease.isValid()).isTrue();
    }

    @Test
    void theWireFormatIsStable() {
        int hash = LeaseGrantor.hashVoters(Set.of(b.name, a.name));
        Grant grant = new Grant(hash, new LogPosition(1, 2, 3));
        Ack ack = new Ack(hash, 5, Map.of(c.name, 300L));

        assertThat(hex(grant.encode())).isEqualTo("0001b402" + "00000001" + "0000000000000002" + "0000000000000003");
        assertThat(hex(ack.encode())).isEqualTo("0001b402" + "05" + "01" + "026e32" + "ac02");
        assertThat(hex(LeaseGrantor.encodeRaftRenewal(a.name, b.name))).isEqualTo("026e30" + "026e31");
        assertThat(Grant.decode(grant.encode())).isEqualTo(grant);
        assertThat(Ack.decode(ack.encode())).isEqualTo(ack);
    }

    private static String hex(ByteBuffer bytes) {
        return HexFormat.of().formatHex(bytes.array());
    }
}
