package io.leveret.node.control.view;

import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.deadletter.DeadLetterTarget;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.broker.exchange.Exchange;
import io.leveret.node.broker.exchange.MessageRouter;
import io.leveret.node.broker.exchange.RouteDependency;
import io.leveret.node.broker.exchange.RoutingInput;
import io.leveret.node.broker.message.MessageProperties;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a vhost's dead letters and unroutable messages would reach a queue. Where the route depends on the
 * message, any binding is assumed to match. Deterministic. Not thread-safe.
 */
final class DeadLetterCheck {
    /** Stands for a queue that is not known yet. No queue has an empty name. */
    private static final String ANY_QUEUE = "";

    private final DefinitionsImage image;
    private final VhostName vhost;
    private final PolicyMatcher policies;
    private final String plannedExchange;
    private final Map<String, Optional<Exchange>> exchanges = new HashMap<>();

    /** Holds at most two queues per target, which suffices to find one besides the source. */
    private final Map<DeadLetterTarget, List<String>> routes = new HashMap<>();

    private final Map<String, List<String>> reachable = new HashMap<>();

    DeadLetterCheck(DefinitionsImage image, VhostName vhost, PolicyMatcher policies, String plannedExchange) {
        this.image = image;
        this.vhost = vhost;
        this.policies = policies;
        this.plannedExchange = plannedExchange;
    }

    /** Returns why the queue's dead letters would reach no other queue, or null if they would or none are expected. */
    @Nullable
    String findProblem(QueueDefinition queue, EffectivePolicy policy, EffectiveSettings settings) {
        DeadLetterTarget target = DeadLetterTarget.of(queue, policy);
        if (queue.kind().isInternal()) {
            return null;
        } else if (target == null) {
            return settings.limit(PolicyKey.DELIVERY_LIMIT) == Long.MAX_VALUE
                    ? null
                    : "without a dead-letter-exchange, messages are discarded at the delivery-limit";
        }
        List<String> queues = routes.computeIfAbsent(target, this::route);
        if (!queues.isEmpty()) {
            return queues.equals(List.of(queue.name().value()))
                    ? "dead letters return to the queue that they left"
                    : null;
        } else if (target.exchange().isEmpty()) {
            return "queue '" + target.routingKey() + "' does not exist";
        }
        return describeDeadEnd(target.exchange());
    }

    /** Returns why an exchange's alternate exchange leads to no queue, or null if it does or there is none. */
    @Nullable
    String findAlternateProblem(EffectiveSettings settings) {
        return settings.values().get(PolicyKey.ALTERNATE_EXCHANGE) instanceof String alternate
                        && reachable
                                .computeIfAbsent(alternate, this::queuesBehind)
                                .isEmpty()
                ? describeDeadEnd(alternate)
                : null;
    }

    private String describeDeadEnd(String name) {
        return "exchange '" + name + "' "
                + (exchange(name) == null ? "does not exist" : "has no matching binding to a queue");
    }

    private List<String> route(DeadLetterTarget target) {
        String key = target.routingKey();
        if (key != null && target.exchange().isEmpty()) {
            return existing(Set.of(key));
        }
        Exchange start = exchange(target.exchange());
        if (target.exchange().equals(plannedExchange)
                && (start == null
                        || image.bindingsFrom(start.definition().name()).isEmpty())) {
            return List.of(ANY_QUEUE);
        }
        if (key != null && start != null) {
            RoutingInput input = new RoutingInput(List.of(key), Map.of(), MessageProperties.of(MessageProperties.NONE));
            MessageRouter.Result result = MessageRouter.route(start, input, this::exchange);
            if (result.dependency() != RouteDependency.PROPERTIES) {
                return existing(result.queues());
            }
        }
        return reachable.computeIfAbsent(target.exchange(), this::queuesBehind);
    }

    private List<String> existing(Set<String> queues) {
        return queues.stream().filter(image.queues(vhost)::containsKey).limit(2).toList();
    }

    private List<String> queuesBehind(String exchange) {
        RoutingGraph graph = new RoutingGraph(image, vhost, policies);
        Set<Destination> visited = new HashSet<>(Set.of(RoutingGraph.exchange(exchange)));
        Deque<Destination> pending = new ArrayDeque<>(visited);
        List<String> queues = new ArrayList<>();
        for (Destination next = pending.poll(); next != null && queues.size() < 2; next = pending.poll()) {
            if (next.kind() == BindingDefinition.Kind.QUEUE) {
                queues.add(next.name());
            } else if (next.name().isEmpty()) {
                queues.add(ANY_QUEUE);
            } else {
                graph.outgoing(next).stream()
                        .map(RoutingGraph.Hop::to)
                        .filter(visited::add)
                        .forEach(pending::add);
            }
        }
        return queues;
    }

    private @Nullable Exchange exchange(String name) {
        return exchanges
                .computeIfAbsent(
                        name,
                        key -> Optional.ofNullable(image.exchanges(vhost).get(name))
                                .map(this::withBindings))
                .orElse(null);
    }

    private Exchange withBindings(ExchangeDefinition exchange) {
        EffectiveSettings settings = EffectiveSettings.of(
                exchange, policies.forExchange(exchange.name().value()));
        String alternate = settings.values().get(PolicyKey.ALTERNATE_EXCHANGE) instanceof String name ? name : null;
        return new Exchange(exchange, alternate, image.bindingsFrom(exchange.name()));
    }
}
