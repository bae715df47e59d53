package io.leveret.node.control.resource.broker;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.api.DiscardOperations;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.control.DiscardAcknowledgement;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.discard.DiscardKey;
import io.leveret.node.control.discard.DiscardPeers;
import io.leveret.node.control.discard.DiscardReplicator;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.problems.DiscardProblems;
import io.leveret.node.control.problems.RemovalProblems;
import io.leveret.node.control.resource.ResourceContext;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Routes that acknowledge recent discards, and receive those of other nodes. Neither needs a majority. */
public final class DiscardResource {
    private static final List<String> REASONS = Stream.concat(
                    Stream.of(MessageOutcome.values())
                            .filter(outcome -> outcome.category() != MessageOutcome.Category.REMOVED)
                            .map(MessageOutcome::word),
                    Stream.of(RemovalProblems.REASON))
            .toList();
    private static final List<String> KINDS = Stream.of(ProblemKind.values())
            .filter(ProblemKind::isAcknowledgeable)
            .map(ProblemKind::word)
            .toList();

    private final ResourceContext resources;
    private final Supplier<DiscardReplicator> replicator;
    private final Supplier<DiscardProblems> discards;
    private final Supplier<RemovalProblems> removals;

    /** A queue or exchange of the request's vhost, which may have been deleted. */
    private record Target(boolean isExchange, String name) {
        static Target of(DiscardKey key) {
            return new Target(key.type() == DiscardKey.Type.EXCHANGE, key.name());
        }
    }

    public DiscardResource(
            ResourceContext resources,
            Supplier<DiscardReplicator> replicator,
            Supplier<DiscardProblems> discards,
            Supplier<RemovalProblems> removals) {
        this.resources = resources;
        this.replicator = replicator;
        this.discards = discards;
        this.removals = removals;
    }

    public void addTo(Routes routes) {
        routes.add(DiscardOperations.ACKNOWLEDGE_QUEUE, this::acknowledgeQueue)
                .add(DiscardOperations.ACKNOWLEDGE_EXCHANGE, this::acknowledgeExchange)
                .add(DiscardOperations.ACKNOWLEDGE_VHOST, this::acknowledgeVhost)
                .add(PeerOperations.PUSH_DISCARDS, this::receive);
    }

    private HandlerResponse acknowledgeQueue(ControlRequest request) {
        QueueName queue = QueueResource.name(request);
        resources.permissions(request).checkSilence(queue);
        return acknowledge(request, new Target(false, queue.value())::equals, "queue '" + queue.value() + "' in ");
    }

    private HandlerResponse acknowledgeExchange(ControlRequest request) {
        ExchangeName exchange = ExchangeResource.name(request);
        resources.permissions(request).checkSilence(exchange);
        return acknowledge(
                request, new Target(true, exchange.value())::equals, "exchange '" + exchange.value() + "' in ");
    }

    /** Acknowledges nothing unless the user may configure every selected object, because one timeline entry covers all. */
    private HandlerResponse acknowledgeVhost(ControlRequest request) {
        PermissionChecker permissions = resources.permissions(request);
        VhostName vhost = request.vhost();
        permissions.checkVhostAccess(vhost);
        Predicate<Target> authorizer = target -> {
            if (target.isExchange) {
                permissions.checkSilence(new ExchangeName(vhost, target.name));
            } else {
                permissions.checkSilence(new QueueName(vhost, target.name));
            }
            return true;
        };
        return acknowledge(request, authorizer, "");
    }

    private HandlerResponse acknowledge(ControlRequest request, Predicate<Target> filter, String objectText) {
        VhostName vhost = request.vhost();
        DiscardAcknowledgement body = request.json(DiscardAcknowledgement.class);
        String reason = requireOneOf(REASONS, body.reason(), "reason");
        String kind = requireOneOf(KINDS, body.kind(), "kind");
        Set<DiscardKey> keys = discards.get().keys(kind == null ? null : ProblemKind.of(kind)).stream()
                .filter(key -> key.vhost().equals(vhost)
                        && (reason == null || key.reason().word().equals(reason))
                        && filter.test(Target.of(key)))
                .collect(Collectors.toSet());
        List<RemovalProblems.Subject> removed = removals.get().subjects().stream()
                .filter(subject -> RemovalProblems.isSelectedBy(body)
                        && subject.vhost().equals(vhost.value())
                        && filter.test(new Target(subject.isExchange(), subject.name())))
                .toList();
        if (!replicator.get().log().acknowledge(keys::contains) && removed.isEmpty()) {
            throw new ControlApiException(
                    404,
                    "not_found",
                    objectText + "vhost '" + vhost + "' has no recent discards"
                            + (reason == null ? "" : " with the reason " + reason)
                            + (kind == null ? "" : " that are listed as " + kind));
        }
        replicator.get().flush();
        return HandlerResponse.noContent();
    }

    private static @Nullable String requireOneOf(List<String> words, @Nullable String word, String field) {
        if (word != null && !words.contains(word)) {
            throw ControlApiException.badRequest("the " + field + " must be one of: " + String.join(", ", words));
        }
        return word;
    }

    private HandlerResponse receive(ControlRequest request) {
        if (!replicator.get().receive(request.json(DiscardPeers.Push.class))) {
            throw new ControlApiException(409, "conflict", "the sender's metadata is outdated, or of another cluster");
        }
        return HandlerResponse.noContent();
    }
}
