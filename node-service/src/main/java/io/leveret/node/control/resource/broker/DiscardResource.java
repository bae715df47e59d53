package io.leveret.node.control.resource.broker;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.api.DiscardOperations;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.control.DiscardAcknowledgement;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.discard.DiscardKey;
import io.leveret.node.control.discard.DiscardPeers;
import io.leveret.node.control.discard.DiscardReplicator;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.problems.RemovalProblems;
import io.leveret.node.control.resource.ResourceContext;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Routes that acknowledge recent discards, and receive those of other nodes. Neither needs a majority. */
public final class DiscardResource {
    private static final List<String> REASONS = Stream.concat(
                    Stream.of(MessageOutcome.values())
                            .filter(outcome -> outcome.category() != MessageOutcome.Category.REMOVED)
                            .map(MessageOutcome::word),
                    Stream.of(RemovalProblems.REASON))
            .toList();

    private final ResourceContext resources;
    private final Supplier<DiscardReplicator> replicator;
    private final Supplier<RemovalProblems> removals;

    public DiscardResource(
            ResourceContext resources, Supplier<DiscardReplicator> replicator, Supplier<RemovalProblems> removals) {
        this.removals = removals;
        this.resources = resources;
        this.replicator = replicator;
    }

    public void addTo(Routes routes) {
        routes.add(DiscardOperations.ACKNOWLEDGE_QUEUE, this::acknowledgeQueue)
                .add(DiscardOperations.ACKNOWLEDGE_EXCHANGE, this::acknowledgeExchange)
                .add(PeerOperations.PUSH_DISCARDS, this::receive);
    }

    private HandlerResponse acknowledgeQueue(ControlRequest request) {
        QueueName queue = QueueResource.name(request);
        resources.permissions(request).checkSilence(queue);
        return acknowledge(request, queue.vhost(), queue.value(), false);
    }

    private HandlerResponse acknowledgeExchange(ControlRequest request) {
        ExchangeName exchange = ExchangeResource.name(request);
        resources.permissions(request).checkSilence(exchange);
        return acknowledge(request, exchange.vhost(), exchange.value(), true);
    }

    private HandlerResponse acknowledge(ControlRequest request, VhostName vhost, String name, boolean isExchange) {
        String reason = request.json(DiscardAcknowledgement.class).reason();
        if (reason != null && !REASONS.contains(reason)) {
            throw ControlApiException.badRequest("the reason must be one of: " + String.join(", ", REASONS));
        }
        boolean hasMatch = replicator
                .get()
                .log()
                .acknowledge(key -> key.vhost().equals(vhost)
                        && key.name().equals(name)
                        && (key.type() == DiscardKey.Type.EXCHANGE) == isExchange
                        && (reason == null || key.reason().word().equals(reason)));
        boolean hasRemoval = (reason == null || reason.equals(RemovalProblems.REASON))
                && removals.get().includes(vhost, name, isExchange);
        if (!hasMatch && !hasRemoval) {
            throw new ControlApiException(
                    404,
                    "not_found",
                    (isExchange ? "exchange '" : "queue '") + name + "' in vhost '" + vhost + "' has no recent discards"
                            + (reason == null ? "" : " with the reason " + reason));
        }
        replicator.get().flush();
        return HandlerResponse.noContent();
    }

    private HandlerResponse receive(ControlRequest request) {
        if (!replicator.get().receive(request.json(DiscardPeers.Push.class))) {
            throw new ControlApiException(409, "conflict", "the sender's metadata is outdated, or of another cluster");
        }
        return HandlerResponse.noContent();
    }
}
