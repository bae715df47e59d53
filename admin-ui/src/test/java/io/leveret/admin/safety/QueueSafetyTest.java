package io.leveret.admin.safety;

import static io.leveret.admin.fixture.Samples.N1;
import static io.leveret.admin.fixture.Samples.N2;
import static io.leveret.admin.fixture.Samples.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.overview.LossRow;
import io.leveret.admin.web.text.Json;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.QueueView;
import io.leveret.model.view.ReplicaView;
import io.leveret.model.view.ReplicationView;
import io.leveret.model.view.SafetyReason;
import io.leveret.model.view.SafetyView;
import io.leveret.model.view.Verdict;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class QueueSafetyTest {
    private static final ClusterState WELL = running(N1, N2, N3);
    private static final QueueView ON_ALL = Samples.queues().get(0);

    @Test
    void theLossOfANodeSumsTheForecastsOfItsQueues() {
        List<QueueSafety> queues = Samples.queues().stream()
                .map(queue -> QueueSafety.of(queue, WELL))
                .toList();
        assertThat(Stream.of(N1, N2, N3)
                        .map(node -> new LossRow(NodeLoss.of(node, queues), node.substring(0, 7)).sentence()))
                .containsExactly(
                        "If rabbit1 is lost: all queues keep serving, with all messages.",
                        "If rabbit2 is lost: 1 queue would lack unsynchronised messages (580 in all).",
                        "If rabbit3 is lost: 1 queue unavailable.");
    }

    @Test
    void anUnknownNumberOfMessagesIsNotSummedAsZero() {
        ReplicaView unknown = new ReplicaView(
                N1, ReplicaView.MIRROR, ReplicaView.State.NOT_SYNCHRONISED, false, true, null, null, null, null);
        List<QueueSafety> queues = Stream.of(
                        Samples.queues().get(1), Samples.queue("q", 5, List.of(Samples.leader(N2), unknown), "ha"))
                .map(queue -> QueueSafety.of(queue, WELL))
                .toList();
        assertThat(NodeLoss.of(N2, queues).incomplete()).isEqualTo(2);
        assertThat(NodeLoss.of(N2, queues).missingMessages()).isNull();
    }

    @Test
    void whatTheAdminObservesMakesTheVerdictWorse() {
        assertThat(reason(ON_ALL, WELL)).isEqualTo(SafetyReason.MIRRORED);
        assertThat(reason(ON_ALL, running(N1, N2))).isEqualTo(SafetyReason.MIRROR_SILENT);
        assertThat(QueueSafety.of(ON_ALL, running(N1, N2)).hasForecast()).isFalse();
        assertThat(reason(ON_ALL, running(N2, N3))).isEqualTo(SafetyReason.NO_LEADER);
        assertThat(Advice.of(QueueSafety.of(ON_ALL, running(N2, N3)))).startsWith("Wait a moment");
        assertThat(reason(ON_ALL, running(N3))).isEqualTo(SafetyReason.NO_MAJORITY);
        assertThat(reason(ON_ALL, withFirst(paused(N1), false))).isEqualTo(SafetyReason.NO_MAJORITY);
        assertThat(reason(ON_ALL, withFirst(paused(N1), true))).isEqualTo(SafetyReason.LEADER_PAUSED);
        assertThat(reason(ON_ALL, withFirst(Samples.alarmed(N1), true))).isEqualTo(SafetyReason.ALARM);
    }

    @Test
    void aForecastDoesNotHoldWhileTheAdminTakesADeadNodeForRunning() {
        ReplicaView down =
                new ReplicaView(N2, ReplicaView.MIRROR, ReplicaView.State.DOWN, false, false, null, null, null, null);
        QueueView queue = Samples.queue("q", 5, List.of(Samples.leader(N1), down), "ha");
        assertThat(QueueSafety.of(queue, WELL).hasForecast()).isFalse();
        assertThat(QueueSafety.of(queue, running(N1, N3)).hasForecast()).isTrue();
    }

    @Test
    void aSurvivorThatWasForcedToGoOnIsNotPaused() {
        assertThat(QueueSafety.of(ON_ALL, running(N1)).verdict()).isEqualTo(Verdict.AT_RISK);
    }

    @Test
    void aVerdictOfAnotherReleaseIsNeverReadAsSafe() {
        List<ReplicaView> replicas = ON_ALL.replication().replicas();
        QueueView earlier = Samples.with(ON_ALL, new ReplicationView(3, true, 0, null, null, replicas));
        assertThat(QueueSafety.of(earlier, WELL).verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(QueueSafety.of(earlier, WELL).hasForecast()).isFalse();
        assertThat(reason(earlier, running(N2, N3))).isEqualTo(SafetyReason.NO_LEADER);

        SafetyView news = new SafetyView("odd", "odd", Map.of(N1, "odd"), false);
        QueueSafety later =
                QueueSafety.of(Samples.with(ON_ALL, new ReplicationView(3, true, 0, null, news, replicas)), WELL);
        assertThat(later.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(later.effectOfLosing(N1).isHarmful()).isTrue();
    }

    private static SafetyReason reason(QueueView queue, ClusterState cluster) {
        return QueueSafety.of(queue, cluster).reason();
    }

    private static NodeView paused(String name) {
        return Json.fromTree(((ObjectNode) Json.toTree(Samples.node(name, true))).put("paused", true), NodeView.class);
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
