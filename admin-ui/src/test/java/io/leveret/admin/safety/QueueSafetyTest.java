package io.leveret.admin.safety;

import static io.leveret.admin.fixture.Samples.N1;
import static io.leveret.admin.fixture.Samples.N2;
import static io.leveret.admin.fixture.Samples.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.overview.LossRow;
import io.leveret.admin.safety.QueueSafety.Reason;
import io.leveret.admin.web.text.Json;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.QueueView;
import io.leveret.model.view.ReplicaView;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class QueueSafetyTest {
    private static final ClusterState WELL = running(N1, N2, N3);
    private static final QueueView ON_ALL = Samples.queues().get(0);
    private static final QueueView PLAIN = Samples.queues().get(2);
    private static final ReplicaView DOWN =
            new ReplicaView(N2, ReplicaView.MIRROR, ReplicaView.State.DOWN, false, false, null, null, 1L, null);

    @Test
    void aQueueWithAMirrorInSyncIsSafe() {
        QueueSafety safety = safety(Samples.leader(N1), Samples.inSync(N2));
        assertThat(safety.verdict()).isEqualTo(QueueSafety.Verdict.SAFE);
        assertThat(safety.effectOfLosing(N1)).isEqualTo(QueueSafety.Effect.FAILS_OVER);
        assertThat(safety.effectOfLosing(N2)).isEqualTo(QueueSafety.Effect.NOTHING);
    }

    @Test
    void promotingALaggingMirrorLosesMessages() {
        QueueSafety safety = safety(Samples.leader(N1), Samples.syncing(N2), DOWN);
        assertThat(safety.verdict()).isEqualTo(QueueSafety.Verdict.AT_RISK);
        assertThat(safety.effectOfLosing(N1)).isEqualTo(QueueSafety.Effect.LOSES_MESSAGES);
        assertThat(safety.messagesAtRisk()).isEqualTo(580);
        assertThat(safety.hasMirrorDown()).isTrue();
    }

    @Test
    void aMirrorThatIsDownCannotBecomeTheLeader() {
        QueueSafety safety = safety(Samples.leader(N1), DOWN);
        assertThat(safety.verdict()).isEqualTo(QueueSafety.Verdict.AT_RISK);
        assertThat(safety.effectOfLosing(N1)).isEqualTo(QueueSafety.Effect.AWAY);
        assertThat(Advice.of(safety)).startsWith("Start " + N2);
    }

    @Test
    void aQueueWithOneCopyIsUnavailableWithoutItsNode() {
        QueueSafety durable = safety(Samples.leader(N1));
        assertThat(durable.verdict()).isEqualTo(QueueSafety.Verdict.ONE_COPY);
        assertThat(durable.effectOfLosing(N1)).isEqualTo(QueueSafety.Effect.AWAY);
        QueueSafety gone = QueueSafety.of(with(durable.queue(), Map.of("durable", false)), WELL);
        assertThat(gone.effectOfLosing(N1)).isEqualTo(QueueSafety.Effect.GONE);
    }

    @Test
    void theLossOfANodeCountsAllItsQueues() {
        List<QueueSafety> queues = Samples.queues().stream()
                .map(queue -> QueueSafety.of(queue, WELL))
                .toList();
        NodeLoss second = NodeLoss.of(N2, queues);
        assertThat(second.leads()).isEqualTo(1);
        assertThat(second.loseMessages()).isEqualTo(1);
        assertThat(second.messagesLost()).isEqualTo(580);
        assertThat(NodeLoss.of(N1, queues).isHarmless()).isTrue();
    }

    @Test
    void theStateOfTheNodesOverrulesTheInSyncSet() {
        assertThat(reason(ON_ALL, WELL)).isEqualTo(Reason.MIRRORED);
        assertThat(reason(ON_ALL, running(N1, N2))).isEqualTo(Reason.NO_SPARE_NODE);
        assertThat(reason(ON_ALL, running(N2, N3))).isEqualTo(Reason.NO_LEADER);
        assertThat(reason(ON_ALL, running(N3))).isEqualTo(Reason.NO_MAJORITY);
        assertThat(reason(ON_ALL, withFirst(paused(N1), false))).isEqualTo(Reason.NO_MAJORITY);
        assertThat(reason(ON_ALL, withFirst(paused(N1), true))).isEqualTo(Reason.LEADER_PAUSED);
        assertThat(reason(ON_ALL, withFirst(Samples.alarmed(N1), true))).isEqualTo(Reason.ALARM);
    }

    @Test
    void aSurvivorThatWasForcedToGoOnIsNotPaused() {
        assertThat(reason(ON_ALL, running(N1))).isEqualTo(Reason.MIRRORS_AWAY);
    }

    @Test
    void theCopiesThatAConfirmNeedsCount() {
        QueueView strict =
                with(ON_ALL, Map.of("effective_policy_definition", Map.of("ha-mode", "all", "ha-min-in-sync", 3)));
        assertThat(reason(strict, WELL)).isEqualTo(Reason.NO_SPARE_COPY);
        assertThat(reason(strict, running(N1, N2))).isEqualTo(Reason.TOO_FEW_IN_SYNC);
        QueueView quorum = with(Samples.queues().get(1), Map.of("type", "quorum"));
        assertThat(reason(quorum, WELL)).isEqualTo(Reason.TOO_FEW_IN_SYNC);
        assertThat(QueueSafety.of(quorum, WELL).effectOfLosing(N2)).isEqualTo(QueueSafety.Effect.AWAY);
    }

    @Test
    void theLossOfAnyCopyThatAConfirmNeedsIsNotHarmless() {
        QueueView two = Samples.queue("q", 5, List.of(Samples.leader(N1), Samples.inSync(N2)), "ha");
        Map<String, Object> needsTwo =
                Map.of("effective_policy_definition", Map.of("ha-mode", "all", "ha-min-in-sync", 2));
        for (QueueView queue : List.of(with(two, needsTwo), with(two, Map.of("type", "quorum")))) {
            List<QueueSafety> queues =
                    List.of(QueueSafety.of(queue, WELL), QueueSafety.of(with(ON_ALL, needsTwo), WELL));
            assertThat(Stream.of(N1, N2, N3).map(node -> NodeLoss.of(node, queues)))
                    .containsExactly(
                            new NodeLoss(N1, 2, 1, 1, 0, 0, 0, 0),
                            new NodeLoss(N2, 0, 0, 1, 0, 0, 0, 0),
                            new NodeLoss(N3, 0, 0, 0, 0, 0, 0, 0));
            assertThat(new LossRow(NodeLoss.of(N2, queues), "rabbit2").sentence())
                    .contains("1 would nack publishes");
            assertThat(Advice.of(QueueSafety.of(queue, running(N2, N3)))).startsWith("Wait a moment");
        }
    }

    @Test
    void exclusiveAndReplyQueuesNeedNoMirror() {
        assertThat(reason(with(PLAIN, Map.of("exclusive", true)), WELL)).isEqualTo(Reason.TEMPORARY);
        assertThat(reason(with(PLAIN, Map.of("durable", false, "auto_delete", true)), WELL))
                .isEqualTo(Reason.TEMPORARY);
        assertThat(reason(with(PLAIN, Map.of("durable", false)), WELL)).isEqualTo(Reason.NO_POLICY);
    }

    private static Reason reason(QueueView queue, ClusterState cluster) {
        return QueueSafety.of(queue, cluster).reason();
    }

    private static QueueSafety safety(ReplicaView... replicas) {
        return QueueSafety.of(Samples.queue("q", 5, List.of(replicas), "ha"), WELL);
    }

    private static QueueView with(QueueView queue, Map<String, Object> fields) {
        ObjectNode tree = (ObjectNode) Json.tree(queue);
        tree.setAll((ObjectNode) Json.tree(fields));
        return Json.view(tree, QueueView.class);
    }

    private static NodeView paused(String name) {
        return Json.view(((ObjectNode) Json.tree(Samples.node(name, true))).put("paused", true), NodeView.class);
    }

    /** The first node is the Raft leader. */
    private static ClusterState running(String... names) {
        return new ClusterState(
                Stream.of(N1, N2, N3)
                        .map(name -> Samples.node(name, List.of(names).contains(name)))
                        .toList(),
                Map.of());
    }

    private static ClusterState withFirst(NodeView first, boolean areOthersRunning) {
        return new ClusterState(
                List.of(first, Samples.node(N2, areOthersRunning), Samples.node(N3, areOthersRunning)), Map.of());
    }
}
