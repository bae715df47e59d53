package io.leveret.node.control.resource.broker;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.control.QueueNames;
import io.leveret.model.control.QueueSample;
import io.leveret.model.control.QueueValues;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.LocalLeaders.MirrorProgress;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.control.view.QueueGroups;
import io.leveret.node.control.view.QueueViews;
import io.leveret.node.control.view.SyncProgress;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.metrics.QueueReport;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Serves the UI's queue list as three small responses, from which the admin server assembles any page: all queue names
 * in groups, the metric to sort by, and the details of the queues on that page. See docs/operating/management-ui.md.
 */
public final class QueueListResource {
    private final ResourceContext resources;

    public QueueListResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(QueueOperations.GROUPS, request -> groups())
                .add(
                        QueueOperations.VALUES,
                        request -> HandlerResponse.ok(values(resources.cluster(), measure(request))))
                .add(QueueOperations.ROWS, this::rows)
                .add(QueueOperations.SAMPLES, request -> HandlerResponse.ok(samples(resources.cluster())))
                .add(
                        PeerOperations.QUEUE_SAMPLES,
                        request -> HandlerResponse.ok(Await.result(localSamples(resources.cluster()))))
                .add(
                        PeerOperations.QUEUE_VALUES,
                        request -> HandlerResponse.ok(Await.result(localValues(resources.cluster(), measure(request)))))
                .add(
                        PeerOperations.QUEUE_ROWS,
                        request -> HandlerResponse.ok(Await.result(localReport(resources.cluster(), names(request)))));
    }

    private HandlerResponse groups() {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        List<NodeReport> nodeReports = reports(cluster, new QueueNames(Map.of()));
        return HandlerResponse.ok(QueueGroups.of(
                image,
                new QueueViews(cluster, image, nodeReports),
                SyncProgress.collect(cluster, image, Selection.ALL)));
    }

    private HandlerResponse rows(ControlRequest request) {
        QueueNames names = names(request);
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        QueueViews views = new QueueViews(cluster, image, reports(cluster, names));
        List<QueuePlacement> placements = placements(image, names);
        Map<QueueName, Map<NodeName, MirrorProgress>> progress =
                placements.stream().anyMatch(placement -> SyncProgress.isBehind(image, placement))
                        ? SyncProgress.collect(cluster, image, Selection.ALL)
                        : Map.of();
        return HandlerResponse.ok(placements.stream()
                .map(placement -> image.definitions().queue(placement.queue()))
                .filter(Objects::nonNull)
                .map(queue -> views.view(queue, progress.getOrDefault(queue.name(), Map.of())))
                .toList());
    }

    private static QueueNames names(ControlRequest request) {
        request.requiredField("names");
        return request.json(QueueNames.class);
    }

    public static List<NodeReport> reports(ClusterView cluster, QueueNames names) {
        return cluster.queryAll(localReport(cluster, names), PeerOperations.QUEUE_ROWS.path(), names, NodeReport.class);
    }

    private static CompletableFuture<NodeReport> localReport(ClusterView cluster, QueueNames names) {
        return cluster.localReport(placements(cluster.store().cluster(), names));
    }

    /** Returns the leader and mirror assignments of the named queues, skipping queues that do not exist. */
    private static List<QueuePlacement> placements(ClusterImage image, QueueNames names) {
        try {
            return names.names().entrySet().stream()
                    .flatMap(vhost -> vhost.getValue().stream().map(name -> QueueName.of(vhost.getKey(), name)))
                    .map(queue -> image.placement(queue))
                    .filter(Objects::nonNull)
                    .toList();
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    private static QueueMeasure measure(ControlRequest request) {
        return Arrays.stream(QueueMeasure.values())
                .filter(measure -> measure.word().equals(request.pathParam("measure")))
                .findFirst()
                .orElseThrow(ControlApiException::notFound);
    }

    /** Returns one metric for all queues, from recent samples. */
    static QueueValues values(ClusterView cluster, QueueMeasure measure) {
        String path = PeerOperations.QUEUE_VALUES.path(measure.word());
        if (measure == QueueMeasure.DIAGNOSIS) {
            return merge(cluster.queryAllBlocking(
                    () -> DiagnosisResource.localRanks(cluster), path, Map.of(), QueueValues.class));
        }
        return merge(cluster.queryAll(localValues(cluster, measure), path, Map.of(), QueueValues.class));
    }

    /** Returns one metric for the queues in these reports. */
    static QueueValues values(List<NodeReport> reports, QueueMeasure measure) {
        return merge(reports.stream().map(report -> valuesIn(report, measure)).toList());
    }

    private static QueueValues merge(List<QueueValues> nodeValues) {
        Map<String, Map<String, Double>> byVhost = new HashMap<>();
        Set<String> nodes = new HashSet<>();
        for (QueueValues node : nodeValues) {
            nodes.addAll(node.nodes());
            node.values()
                    .forEach((vhost, values) -> byVhost.computeIfAbsent(vhost, key -> new HashMap<>())
                            .putAll(values));
        }
        return new QueueValues(byVhost, nodes);
    }

    private static CompletableFuture<QueueValues> localValues(ClusterView cluster, QueueMeasure measure) {
        if (measure == QueueMeasure.DIAGNOSIS) {
            return CompletableFuture.completedFuture(DiagnosisResource.localRanks(cluster));
        }
        return cluster.localReport(Set.of(Part.QUEUES, Part.RECENT), Selection.ALL)
                .thenApply(report -> valuesIn(report, measure));
    }

    /** Returns the chart values of the busiest queues, of which the admin keeps a copy. */
    private static List<QueueSample> samples(ClusterView cluster) {
        return busiest(
                cluster
                        .queryAll(
                                localSamples(cluster),
                                PeerOperations.QUEUE_SAMPLES.path(),
                                Map.of(),
                                QueueSample[].class)
                        .stream()
                        .flatMap(Arrays::stream));
    }

    private static CompletableFuture<QueueSample[]> localSamples(ClusterView cluster) {
        return cluster.localReport(Set.of(Part.QUEUES, Part.RECENT), Selection.ALL)
                .thenApply(report -> busiest(
                                Objects.requireNonNull(report.queues()).stream().map(QueueListResource::sample))
                        .toArray(QueueSample[]::new));
    }

    private static List<QueueSample> busiest(Stream<QueueSample> samples) {
        return samples.sorted(QueueSample.BUSIEST_FIRST)
                .limit(QueueSample.MAX_QUEUES)
                .toList();
    }

    private static QueueSample sample(QueueReport queue) {
        ToDoubleFunction<QueueMeasure> value = measure -> measure.of(queue.figures(), queue.stats());
        return new QueueSample(
                queue.vhost(),
                queue.name(),
                (long) value.applyAsDouble(QueueMeasure.MESSAGES),
                (long) value.applyAsDouble(QueueMeasure.READY),
                (long) value.applyAsDouble(QueueMeasure.UNACKED),
                value.applyAsDouble(QueueMeasure.PUBLISH_RATE),
                value.applyAsDouble(QueueMeasure.DELIVER_RATE),
                value.applyAsDouble(QueueMeasure.ACK_RATE),
                queue.figures().leaderSinceMillis());
    }

    private static QueueValues valuesIn(NodeReport report, QueueMeasure measure) {
        Map<String, Map<String, Double>> values = new HashMap<>();
        for (QueueReport queue : Objects.requireNonNull(report.queues())) {
            double value = measure.of(queue.figures(), queue.stats());
            if (value != 0) {
                values.computeIfAbsent(queue.vhost(), key -> new HashMap<>()).put(queue.name(), value);
            }
        }
        return new QueueValues(values, Set.of(report.node()));
    }
}
