package io.leveret.node.cluster.metadata;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static io.leveret.node.cluster.metadata.Scenario.q;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeRole;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ReplicaRetentionPolicy.StoredReplica;
import io.leveret.node.cluster.metadata.ReplicaRetentionPolicy.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReplicaRetentionPolicyTest {
    private final Scenario s = new Scenario();
    private StoredReplica replica;

    @BeforeEach
    void declare() {
        s.up("a", 1);
        s.up("b", 1);
        s.declare("q", true, "a", "b");
        replica = new StoredReplica(
                s.queue("q").replica(n("b")).generation(), s.queue("q").incarnation(), q("q"), 5);
    }

    private ReplicaRetentionPolicy retention() {
        return new ReplicaRetentionPolicy(s.image, n("b"), new UUID('b', 0));
    }

    private Verdict verdict(StoredReplica stored, boolean isReturning) {
        return retention().verdictsAtStartup(List.of(stored), isReturning).get(stored.generation());
    }

    private void enable() {
        s.apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.DISK_RECOVERY.flag())));
    }

    @Test
    void onlyTheRecordedStoreDeletesWhatTheMetadataHasRemoved() {
        assertThat(verdict(replica, false)).isEqualTo(Verdict.KEEP);
        s.apply(new ClusterCommand.Delete(List.of(replica.incarnation())));
        assertThat(verdict(replica, false)).isEqualTo(Verdict.DELETE);
        assertThat(retention().mayDeleteUnassigned(1)).isTrue();
        assertThat(verdict(replica, true)).isEqualTo(Verdict.SET_ASIDE);

        s.up("b", 2, 1, Set.of());
        assertThat(verdict(replica, false)).isEqualTo(Verdict.SET_ASIDE);
        assertThat(retention().mayDeleteUnassigned(1)).isFalse();
    }

    @Test
    void aForgottenNodeDeletesNothing() {
        s.down("b", 1);
        s.apply(new ClusterCommand.ForgetNode(n("b")));
        assertThat(retention().mayDeleteUnassigned(1)).isFalse();
        assertThat(verdict(replica, false)).isEqualTo(Verdict.SET_ASIDE);
    }

    @Test
    void aReplacedStoreIsMergedOnceAllNodesKnowTheCommand() {
        s.up("b", 2, 1, Set.of());
        assertThat(verdict(replica, true)).isEqualTo(Verdict.SET_ASIDE);
        enable();
        assertThat(verdict(replica, true)).isEqualTo(Verdict.MERGE);
        assertThat(verdict(replica, false)).as("it may be from another cluster").isEqualTo(Verdict.SET_ASIDE);

        ClusterCommand.NodeUp up = new ClusterCommand.NodeUp(n("b"), 3, new UUID('b', 0), NodeRole.BROKER, Set.of());
        s.apply(new ClusterCommand.NodeBack(up, Map.of(replica.incarnation(), replica.generation())));
        assertThat(s.queue("q").abandoned()).containsExactly(n("b"));
        assertThat(verdict(replica, false)).isEqualTo(Verdict.KEEP);
    }

    @Test
    void aReplicaFromAnotherHistoryIsNeverTakenForThatOfAnotherQueue() {
        enable();
        for (boolean isReturning : List.of(false, true)) {
            assertThat(List.of(
                            new StoredReplica(replica.generation(), replica.incarnation(), q("other"), 5),
                            new StoredReplica(replica.generation(), replica.incarnation() + 1, null, 5),
                            new StoredReplica(replica.generation() + 1, replica.incarnation(), q("q"), 5)))
                    .allMatch(each -> verdict(each, isReturning) == Verdict.SET_ASIDE);
        }
    }
}
