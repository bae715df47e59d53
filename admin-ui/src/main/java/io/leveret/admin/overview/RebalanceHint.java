package io.leveret.admin.overview;

import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.model.control.LeaderSkew;
import io.leveret.model.control.QueueGroup;
import io.leveret.model.view.ReplicaView;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Suggests a rebalance to those who may start one. */
final class RebalanceHint {
    private RebalanceHint() {}

    /** Returns the reason for a rebalance, or null if there is none or the cluster is not ready for it. */
    static @Nullable String of(PageFrame frame, List<QueueGroup> groups) {
        boolean isReady = frame.cluster().isHealthy()
                && frame.cluster().nodes().stream().noneMatch(node -> Boolean.TRUE.equals(node.isDrained()));
        if (!frame.isAdministrator() || !isReady) {
            return null;
        }
        return LeaderSkew.describe(groups.stream()
                        .filter(group -> group.example().leader() != null)
                        .map(group -> toPlacement(QueueSafety.of(group, frame.cluster())))
                        .toList())
                .orElse(null);
    }

    private static LeaderSkew.Placement toPlacement(QueueSafety group) {
        Map<String, Object> policy = group.queue().effectivePolicy();
        return new LeaderSkew.Placement(
                String.valueOf(group.queue().leader()),
                group.replicas().stream()
                        .filter(ReplicaView::isInSync)
                        .map(ReplicaView::node)
                        .toList(),
                policy != null
                        && policy.containsKey("ha-mode")
                        && !group.queue().isExclusive(),
                group.count());
    }
}
