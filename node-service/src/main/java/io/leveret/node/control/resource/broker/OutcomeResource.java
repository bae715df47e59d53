package io.leveret.node.control.resource.broker;

import io.leveret.model.ExchangeName;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.Operation;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.view.DiscardList;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.ExchangeOutcomes;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.discard.DiscardLog;
import io.leveret.node.broker.discard.DiscardSamples;
import io.leveret.node.broker.discard.UnroutableLog;
import io.leveret.node.broker.queue.core.MessageLedger;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.RequestForwarder;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.LocalLeaders;
import io.leveret.node.control.view.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Serves the outcome counters and discard samples of queues, from their leaders, and of exchanges, from all nodes. */
public final class OutcomeResource {
    private final ResourceContext resources;
    private final Supplier<LocalLeaders> leaders;
    private final Supplier<UnroutableLog> unroutable;
    private final Supplier<DiscardLog> log;

    public OutcomeResource(
            ResourceContext resources,
            Supplier<LocalLeaders> leaders,
            Supplier<UnroutableLog> unroutable,
            Supplier<DiscardLog> log) {
        this.resources = resources;
        this.leaders = leaders;
        this.unroutable = unroutable;
        this.log = log;
    }

    /** The unroutable messages of an exchange, on one node or on all. */
    record UnroutableReport(ExchangeOutcomes outcomes, List<DiscardView> samples) {}

    public void addTo(Routes routes) {
        routes.add(
                        QueueOperations.OUTCOMES,
                        request -> readLedger(request, QueueOperations.OUTCOMES, MessageLedger::outcomesWithCauses))
                .add(QueueOperations.DISCARDS, this::queueDiscards)
                .add(
                        ExchangeOperations.OUTCOMES,
                        request -> HandlerResponse.ok(collect(request).outcomes()))
                .add(ExchangeOperations.DISCARDS, this::exchangeDiscards)
                .add(PeerOperations.UNROUTABLE, request -> HandlerResponse.ok(localReport(request)));
    }

    private HandlerResponse queueDiscards(ControlRequest request) {
        QueueName name = QueueResource.name(request);
        resources.permissions(request).checkBrowseMessages(name);
        List<DiscardView> logged = log.get().samples(name);
        Function<List<DiscardView>, DiscardList> toList =
                current -> new DiscardList(DiscardSamples.withEarlier(current, logged), List.of());
        QueuePlacement queue = resources.store().cluster().placement(name);
        return queue != null && queue.leader() == null && !logged.isEmpty()
                ? HandlerResponse.ok(toList.apply(List.of()))
                : readLedger(request, QueueOperations.DISCARDS, ledger -> toList.apply(ledger.samples()));
    }

    private <T> HandlerResponse readLedger(
            ControlRequest request, Operation<T> operation, Function<MessageLedger, T> reader) {
        RequestForwarder forwarder = new RequestForwarder(resources.cluster());
        QueuePlacement queue = forwarder.requireQueue(QueueResource.name(request));
        return forwarder.handleOrForward(
                forwarder.requireLeader(queue),
                request,
                path(operation, request),
                () -> HandlerResponse.ok(Await.result(leaders.get().readLedger(queue, reader))));
    }

    private static String path(Operation<?> operation, ControlRequest request) {
        return operation.path(request.pathParam("vhost"), request.pathParam("name"));
    }

    private HandlerResponse exchangeDiscards(ControlRequest request) {
        ExchangeName exchange = ExchangeResource.name(request);
        PermissionChecker permissions = resources.permissions(request);
        permissions.checkReadExchange(exchange);
        UnroutableReport report = collect(request);
        List<DiscardView> visible = DiscardSamples.withEarlier(
                        report.samples(), log.get().samples(exchange))
                .stream()
                .filter(sample -> mayRead(permissions, exchange, sample))
                .toList();
        return HandlerResponse.ok(new DiscardList(visible, report.outcomes().unknownNodes()));
    }

    /** Applies topic permissions: the user sees only the messages for which they could bind a queue. */
    private static boolean mayRead(PermissionChecker permissions, ExchangeName exchange, DiscardView sample) {
        try {
            permissions.checkReadExchange(exchange, Objects.requireNonNullElse(sample.routingKey(), ""));
            return true;
        } catch (AccessRefusedException e) {
            return false;
        }
    }

    private UnroutableReport localReport(ControlRequest request) {
        ExchangeName exchange = ExchangeResource.name(request);
        return new UnroutableReport(
                unroutable.get().outcomes(exchange), unroutable.get().samples(exchange));
    }

    private UnroutableReport collect(ControlRequest request) {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        ExchangeName exchange = ExchangeResource.name(request);
        if (image.definitions().exchange(exchange) == null) {
            throw new ControlApiException(404, "not_found", "exchange " + exchange + " not found");
        }
        List<NodeName> peers = image.nodes().values().stream()
                .filter(node ->
                        !node.isWitness() && !node.name().equals(cluster.store().localNode()))
                .map(ClusterNode::name)
                .toList();
        Map<NodeName, JsonNode> responses = cluster.tryGetAll(
                peers.stream().filter(image::isLive).toList(), path(PeerOperations.UNROUTABLE, request));
        List<UnroutableReport> reports = new ArrayList<>(List.of(localReport(request)));
        responses.values().forEach(response -> reports.add(Json.convert(response, UnroutableReport.class)));
        List<ExchangeOutcomes> counts =
                reports.stream().map(UnroutableReport::outcomes).toList();
        return new UnroutableReport(
                new ExchangeOutcomes(
                        counts.stream()
                                .mapToLong(ExchangeOutcomes::sinceMillis)
                                .max()
                                .orElseThrow(),
                        counts.stream().mapToLong(ExchangeOutcomes::unroutable).sum(),
                        counts.stream().mapToLong(ExchangeOutcomes::returned).sum(),
                        peers.stream()
                                .filter(node -> !responses.containsKey(node))
                                .map(NodeName::value)
                                .toList()),
                DiscardSamples.newestFirst(reports.stream().flatMap(report -> report.samples().stream())));
    }
}
