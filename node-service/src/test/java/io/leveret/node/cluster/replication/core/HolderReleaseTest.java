package io.leveret.node.cluster.replication.core;

import static io.leveret.node.cluster.replication.core.LeaderFixture.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.ReplicaSet.Departed;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader that is alone in sync, and whose mirror on node 2 has just left. */
class HolderReleaseTest {
    private static final Departed HOLDER = new Departed(List.of(2), false, false);

    private static void record(LeaderFixture it, Departed departed) {
        ReplicaSet was = it.placement;
        it.apply(new ReplicaSet(1, was.epoch(), 1, was.version() + 1, true, 0, was.replicas(), was.boots(), departed));
    }

    private static LeaderFixture leader(LeaderSettings settings, Departed departed) {
        LeaderFixture it = new LeaderFixture(settings, ProtocolRules.ALL);
        it.fsync();
        record(it, departed);
        return it;
    }

    @Test
    void releasesOnlyToCommitAndWaitsForTheOutcome() {
        LeaderFixture it = leader(LeaderFixture.settings(1), HOLDER);
        it.core.tick(0);
        assertThat(it.taken()).isEmpty();
        assertThat(it.core.isIdle()).isTrue();

        it.publish(1, true);
        it.fsync();
        it.fsync();
        assertThat(it.taken()).containsExactly("release");
        it.core.tick(1);
        assertThat(it.taken()).containsExactly("release");

        record(it, Departed.NONE);
        assertThat(it.taken()).containsExactly("ack 1..1");
    }

    @Test
    void defersTheReleaseWhileTheLastNodesStop() {
        LeaderFixture it = leader(LeaderFixture.settings(1), new Departed(List.of(2), false, true));
        it.publish(1, true);
        it.fsync();
        it.core.tick(0);
        it.core.tick(DEADLINE - 1);
        assertThat(it.taken()).isEmpty();
        it.core.tick(DEADLINE);
        assertThat(it.taken()).containsExactly("release");
    }

    @Test
    void releasesAHolderThatLacksTransientMessages() {
        LeaderFixture it = leader(LeaderFixture.manualSync(), Departed.NONE);
        it.publish(1, false);
        it.fsync();
        record(it, HOLDER);
        it.hello(2, 1, MessageId.ZERO);
        assertThat(it.taken()).doesNotContain("release");
        it.heldNothing(2, 1, it.state.end());
        assertThat(it.taken()).containsExactly("release");
    }

    @Test
    void aQuorumQueueWithoutItsMajorityKeepsTheReplicaEligible() {
        LeaderFixture it = leader(new LeaderSettings(2, true, true, 2, 1 << 20, 4 << 20, DEADLINE), HOLDER);
        it.publish(1, true);
        it.fsync();
        assertThat(it.taken()).containsExactly("release without confirms");
        record(it, new Departed(List.of(), true, false));
        assertThat(it.taken()).containsExactly("nack 1..1");
    }

    /** The leader also proposes the release without this rule, so a loss takes a schedule too rare for the simulation. */
    @Test
    void aConfirmWaitsUntilNoReplicaIsEligible() {
        Departed eligible = new Departed(List.of(), true, false);
        LeaderFixture it = leader(LeaderFixture.settings(1), eligible);
        it.publish(1, true);
        it.fsync();
        assertThat(it.taken()).containsExactly("release");
        record(it, Departed.NONE);
        assertThat(it.taken()).containsExactly("ack 1..1");

        LeaderFixture hasty =
                new LeaderFixture(LeaderFixture.settings(1), Seams.allExcept(ProtocolRule.CONFIRM_NEEDS_RELEASE));
        record(hasty, eligible);
        hasty.publish(1, true);
        hasty.fsync();
        assertThat(hasty.taken()).contains("ack 1..1");
    }

    @Test
    void aRestoreOrCopyAlsoWaitsUntilNoReplicaIsEligible() {
        LeaderFixture it = leader(
                new LeaderSettings(2, true, true, 2, 1 << 20, 4 << 20, DEADLINE), new Departed(List.of(), true, false));
        assertThat(it.core.tryAcknowledge(it.state.end())).isFalse();
        assertThat(it.taken()).containsExactly("release");
        record(it, Departed.NONE);
        assertThat(it.core.tryAcknowledge(it.state.end())).isTrue();
    }
}
