package io.leveret.node.control.resource.broker;

import io.leveret.model.NodeName;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.DiagnosisQuery;
import io.leveret.model.control.QueueValues;
import io.leveret.model.view.DiagnosedQueue;
import io.leveret.model.view.DiagnosisList;
import io.leveret.model.view.DiscardReport;
import io.leveret.model.view.DiscardSummary;
import io.leveret.node.broker.discard.DeletedQueueLog;
import io.leveret.node.broker.discard.UnroutableLog;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.metrics.QueueDiagnoses;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the queues that have a diagnosis. Each node diagnoses the queues that it leads. */
public final class DiagnosisResource {

    /** Exchanges and deleted queues are ordered by the sums over all nodes, so each reports more than requested. */
    private static final int MIN_PARTIAL_COUNTS = 1_000;

    private final ResourceContext resources;
    private final Supplier<UnroutableLog> unroutable;
    private final Supplier<DeletedQueueLog> deletedQueues;
    private final NodeClock clock;

    public DiagnosisResource(
            ResourceContext resources,
            Supplier<UnroutableLog> unroutable,
            Supplier<DeletedQueueLog> deletedQueues,
            NodeClock clock) {
        this.resources = resources;
        this.unroutable = unroutable;
        this.deletedQueues = deletedQueues;
        this.clock = clock;
    }

    /** One node's response. */
    record NodeDiagnoses(String node, DiagnosisList list) {
        DiscardReport discardsOrGap() {
            return Objects.requireNonNullElse(list.discards(), new DiscardReport(List.of(), List.of(node)));
        }
    }

    public void addTo(Routes routes) {
        routes.add(QueueOperations.DIAGNOSE, request -> HandlerResponse.ok(list(query(request))))
                .add(PeerOperations.DIAGNOSES, request -> HandlerResponse.ok(localList(query(request))));
    }

    private static DiagnosisQuery query(ControlRequest request) {
        request.requiredField("limit");
        return request.json(DiagnosisQuery.class);
    }

    private DiagnosisList list(DiagnosisQuery query) {
        ClusterView cluster = resources.cluster();
        List<NodeDiagnoses> responses = cluster.queryAllBlocking(
                () -> localList(query), PeerOperations.DIAGNOSES.path(), query, NodeDiagnoses.class);
        Set<String> responded = responses.stream().map(NodeDiagnoses::node).collect(Collectors.toSet());
        ClusterImage image = resources.store().cluster();
        DiagnosisList all = DiagnosisList.unknown(image.nodes().keySet().stream()
                .filter(node -> image.isLive(node) && image.load(node).leaders() > 0)
                .map(NodeName::value)
                .filter(node -> !responded.contains(node))
                .toList());
        for (NodeDiagnoses response : responses) {
            all = all.plus(response.list(), query.limit());
        }
        return all.plus(DiagnosisList.of(leaderlessQueues(image, query), query.limit()), query.limit())
                .withDiscards(DiscardReport.merge(
                        responses.stream().map(NodeDiagnoses::discardsOrGap).toList(), query.limit()));
    }

    private static List<DiagnosedQueue> leaderlessQueues(ClusterImage image, DiagnosisQuery query) {
        return image.placements().values().stream()
                .filter(queue -> queue.leader() == null
                        && query.includes(queue.queue().vhost().value()))
                .map(queue -> QueueDiagnoses.down(queue.queue(), describeAbsence(image, queue)))
                .toList();
    }

    private static String describeAbsence(ClusterImage image, QueuePlacement queue) {
        String absent = queue.nodes().stream()
                .filter(node -> !image.isLive(node))
                .map(NodeName::value)
                .collect(Collectors.joining(", "));
        return absent.isEmpty() || queue.isStuckLeaderless()
                ? "none of its replicas may lead"
                : "it waits for " + absent;
    }

    private NodeDiagnoses localList(DiagnosisQuery query) {
        QueueDiagnoses.Findings findings = resources.cluster().localDiagnoses();
        List<DiscardSummary> partialCounts = new ArrayList<>(deletedQueues.get().recent());
        partialCounts.addAll(QueueDiagnoses.summarizeUnroutable(
                unroutable.get().recent(), resources.store().image(), clock.currentTimeMillis()));
        List<DiscardSummary> discards = Stream.concat(
                        worst(findings.discards(), query, query.limit()),
                        worst(partialCounts, query, Math.max(MIN_PARTIAL_COUNTS, query.limit())))
                .toList();
        List<DiagnosedQueue> queues = findings.queues().stream()
                .filter(queue -> query.includes(queue.vhost()))
                .toList();
        return new NodeDiagnoses(
                resources.store().localNode().value(),
                DiagnosisList.of(queues, query.limit()).withDiscards(new DiscardReport(discards, List.of())));
    }

    private static Stream<DiscardSummary> worst(List<DiscardSummary> discards, DiagnosisQuery query, int limit) {
        return discards.stream()
                .filter(item -> query.includes(item.vhost()))
                .sorted(DiscardSummary.WORST_FIRST)
                .limit(limit);
    }

    /** Returns the {@link DiagnosedQueue#rank ranks} of the diagnosed queues that this node leads. */
    static QueueValues localRanks(ClusterView cluster) {
        Map<String, Map<String, Double>> ranks = new HashMap<>();
        for (DiagnosedQueue queue : cluster.localDiagnoses().queues()) {
            ranks.computeIfAbsent(queue.vhost(), vhost -> new HashMap<>()).put(queue.name(), (double) queue.rank());
        }
        return new QueueValues(ranks, Set.of(cluster.store().localNode().value()));
    }
}
