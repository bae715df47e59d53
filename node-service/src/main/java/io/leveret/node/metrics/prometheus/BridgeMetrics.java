package io.leveret.node.metrics.prometheus;

import io.leveret.model.view.BridgeSummary;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.bridge.BridgeProgress;
import io.leveret.node.bridge.plan.BridgePlan;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.Collections;
import java.util.List;

/** Writes the metrics of the shovels, federation links and migration bridges on this node. Thread-safe. */
record BridgeMetrics(BridgeManager bridges) {
    void write(MetricSelection selection, MetricsWriter out) {
        out.general()
                .labelled(bridges.summaries(), summary -> Labels.of("kind", summary.kind()))
                .gauge("leveret_bridges", "Shovels, federation links and migration bridges here", BridgeSummary::total)
                .gauge("leveret_bridges_down", "Bridges whose last attempt has failed", BridgeSummary::down)
                .gauge("leveret_bridges_blocked", "Bridges whose target accepts no messages", BridgeSummary::blocked);
        out.general()
                .gauge(
                        "leveret_cluster_bridges_invalid",
                        "Definitions of bridges that cannot run anywhere",
                        bridges.unplannedKinds().size());
        List<String> linkStates = bridges.localBridges().stream()
                .filter(bridge -> bridge.plan().label().kind() == BridgePlan.Kind.FEDERATION)
                .map(bridge -> bridge.progress().isDown()
                        ? "error"
                        : bridge.progress().state() == BridgeProgress.State.RUNNING ? "running" : "starting")
                .toList();
        out.general()
                .labelled(List.of("starting", "running", "error"), status -> Labels.of("status", status))
                .gauge(
                        "rabbitmq_federation_links",
                        "Federation links here",
                        status -> Collections.frequency(linkStates, status));
        List<BridgeManager.RunningBridge> selected = bridges.localBridges().stream()
                .filter(bridge ->
                        selection.hasVhost(bridge.plan().label().vhost().value()))
                .toList();
        out.family(MetricFamily.BRIDGE_METRICS)
                .perObject(selected, bridge -> labels(bridge.plan().label()))
                .gauge(
                        "leveret_bridge_down",
                        "1 if the last attempt has failed",
                        bridge -> bridge.progress().isDown() ? 1 : 0)
                .gauge(
                        "leveret_bridge_messages_held",
                        "Messages taken and not yet confirmed",
                        BridgeManager.RunningBridge::unackedCount)
                .counter(
                        "leveret_bridge_messages_moved_total",
                        "Messages that the target has accepted",
                        bridge -> bridge.progress().transferred(),
                        bridges.transferredCount());
    }

    private static Labels labels(BridgePlan.Label label) {
        return Labels.of(
                "kind",
                label.kind().lowerCaseName(),
                "vhost",
                label.vhost().value(),
                "name",
                label.name(),
                "upstream",
                label.upstream());
    }
}
