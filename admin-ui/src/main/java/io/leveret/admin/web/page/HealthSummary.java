package io.leveret.admin.web.page;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.model.view.DiagnosisList;
import io.leveret.model.view.DiscardReport;
import io.leveret.model.view.DiscardSummary;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The cluster's health in one line, for the header of every page, and the part of the overview that explains it. */
public record HealthSummary(Pill pill, String link) {
    /**
     * Summarises the nodes and the queues.
     *
     * @param verdicts the number of queues per safety rating
     */
    static HealthSummary of(ClusterState cluster, Map<Verdict, Long> verdicts, DiagnosisList diagnoses) {
        // The safety summary already counts the queues that are down.
        long diagnosed = diagnoses.total() - diagnoses.counts().getOrDefault(DiagnosisKind.DOWN.word(), 0L);
        Pill safety = Verdicts.summary(cluster, verdicts);
        List<String> findings = new ArrayList<>();
        if (diagnosed > 0) {
            findings.add(Formats.count(diagnosed, "queue") + (diagnosed == 1 ? " needs" : " need") + " attention");
        }
        DiscardReport discards = diagnoses.discards();
        boolean isDropping =
                discards != null && discards.items().stream().anyMatch(DiscardSummary::isDiagnosedExchange);
        if (isDropping) {
            findings.add("unroutable messages");
        }
        if (!DiagnosisCache.describeGap(diagnoses, cluster).isEmpty()) {
            findings.add("diagnoses incomplete");
        }
        List<NodeView> drained = cluster.nodes().stream()
                .filter(node -> node.isRunning() && Boolean.TRUE.equals(node.isDrained()))
                .toList();
        if (!drained.isEmpty()) {
            findings.add((drained.size() == 1
                            ? cluster.shortName(drained.get(0).name())
                            : Formats.count(drained.size(), "node"))
                    + " drained");
        }
        String kind = safety.isNormal() && !findings.isEmpty() ? "warn" : safety.kind();
        if (findings.isEmpty() || !safety.isNormal()) {
            findings.add(0, safety.text());
        }
        int total = cluster.nodes().size();
        findings.add(0, total == 1 ? "1 node" : (total - cluster.down().size()) + " of " + total + " nodes");
        String panel = diagnosed > 0 ? "/#diagnoses" : isDropping ? "/#discarded" : "/#safety";
        return new HealthSummary(Pill.of(kind, String.join(" · ", findings)), kind.equals("bad") ? "/#safety" : panel);
    }
}
