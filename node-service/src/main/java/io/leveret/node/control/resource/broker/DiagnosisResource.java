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
import io.leveret.node.broker.definitions.Expectations;
import io.leveret.node.broker.discard.DiscardHistory;
import io.leveret.node.broker.discard.DiscardKey;
import io.leveret.node.broker.discard.DiscardLog;
import io.leveret.node.broker.discard.DiscardTotal;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.metrics.QueueDiagnoses;
import io.leveret.node.runtime.NodeClock;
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

    private final ResourceContext resources;
    private final Supplier<DiscardLog> discards;
    private final NodeClock clock;

    public DiagnosisResource(ResourceContext resources, Supplier<DiscardLog> discards, NodeClock clock) {
        this.resources = resources;
        this.discards = discards;
        this.clock = clock;
    }

    /**
     * One node's response. Its discards are only those that it has counted itself, because a node of release 1.3.0 adds
     * up the responses.
     *
     * @param sharesDiscards whether they also reach the caller's {@link DiscardLog}; false before release 1.4.0
     */
    record NodeDiagnoses(String node, DiagnosisList list, boolean sharesDiscards) {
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
        List<DiscardReport> reports = Stream.concat(
                        Stream.of(report(discards.get().recent(), query)),
                        responses.stream().filter(node -> !node.sharesDiscards).map(NodeDiagnoses::discardsOrGap))
                .toList();
        return all.plus(DiagnosisList.of(leaderlessQueues(image, query), query.limit()), query.limit())
                .withDiscards(DiscardReport.merge(reports, query.limit()));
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
        List<DiagnosedQueue> queues = resources.cluster().localDiagnoses().queues().stream()
                .filter(queue -> query.includes(queue.vhost()))
                .toList();
        return new NodeDiagnoses(
                resources.store().localNode().value(),
                DiagnosisList.of(queues, query.limit())
                        .withDiscards(report(discards.get().recentOfThisNode(), query)),
                true);
    }

    private DiscardReport report(DiscardHistory.Snapshot snapshot, DiagnosisQuery query) {
        long now = clock.currentTimeMillis();
        Expectations expectations = new Expectations(resources.store().image(), now);
        List<DiscardSummary> items = snapshot.totals().stream()
                .filter(total -> query.includes(total.key().vhost().value()) && total.isListed(expectations))
                .filter(total -> total.unacknowledged() > 0) // a summary cannot express an unknown count
                .map(total -> summary(total, now))
                .sorted(DiscardSummary.WORST_FIRST)
                .limit(query.limit())
                .toList();
        boolean isIncomplete = snapshot.incompleteVhosts().stream().anyMatch(vhost -> query.includes(vhost.value()));
        return new DiscardReport(items, List.of(), isIncomplete ? true : null);
    }

    private static DiscardSummary summary(DiscardTotal total, long now) {
        DiscardKey key = total.key();
        return new DiscardSummary(
                key.vhost().value(),
                key.type().word(),
                key.name(),
                key.reason().word(),
                total.unacknowledged(),
                Math.max(0, now - total.firstAtMillis()) / 1_000,
                Math.max(0, now - total.lastAtMillis()) / 1_000,
                total.isSustained(),
                total.cause(),
                total.target());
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
