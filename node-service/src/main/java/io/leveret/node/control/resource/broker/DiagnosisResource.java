package io.leveret.node.control.resource.broker;

import io.leveret.model.NodeName;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.DiagnosisQuery;
import io.leveret.model.control.QueueValues;
import io.leveret.model.view.DiagnosedQueue;
import io.leveret.model.view.DiagnosisList;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.ClusterView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Lists the queues that have a diagnosis. Each node diagnoses the queues that it leads. */
public final class DiagnosisResource {

    private final ResourceContext resources;

    public DiagnosisResource(ResourceContext resources) {
        this.resources = resources;
    }

    /** One node's response. */
    record NodeDiagnoses(String node, DiagnosisList list) {}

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
        return all;
    }

    private NodeDiagnoses localList(DiagnosisQuery query) {
        List<DiagnosedQueue> queues = resources.cluster().localDiagnoses().stream()
                .filter(queue -> query.includes(queue.vhost()))
                .toList();
        return new NodeDiagnoses(resources.store().localNode().value(), DiagnosisList.of(queues, query.limit()));
    }

    /** Returns the {@link DiagnosedQueue#rank ranks} of the diagnosed queues that this node leads. */
    static QueueValues localRanks(ClusterView cluster) {
        Map<String, Map<String, Double>> ranks = new HashMap<>();
        for (DiagnosedQueue queue : cluster.localDiagnoses()) {
            ranks.computeIfAbsent(queue.vhost(), vhost -> new HashMap<>()).put(queue.name(), (double) queue.rank());
        }
        return new QueueValues(ranks, Set.of(cluster.store().localNode().value()));
    }
}
