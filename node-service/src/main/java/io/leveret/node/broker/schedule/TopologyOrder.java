package io.leveret.node.broker.schedule;

import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.ResolvedSettings;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.broker.schedule.DependencyGraph.Need;
import io.leveret.node.broker.schedule.DependencyGraph.Node;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Orders the policy changes and the new queues, exchanges and bindings of one vhost. No fixed order is right: a new
 * queue needs the new policies, and a policy needs the new queue to which it sends dead letters. Deterministic, and not
 * thread-safe.
 */
final class TopologyOrder {
    private final VhostName vhost;
    private final DefinitionsImage before;
    private final DefinitionsImage after;
    private final DependencyGraph graph;
    private final Node policies;
    private final PolicyMatcher newMatcher;

    /** Null if the policies do not change here. */
    private final @Nullable PolicyMatcher oldMatcher;

    private final Map<String, Node> queues = new LinkedHashMap<>();
    private final Map<String, Node> exchanges = new HashMap<>();

    /** The new bindings by their source and key. */
    private final Map<String, Map<String, List<Node>>> bindings = new HashMap<>();

    /** The exchanges to which each exchange is bound, by binding key. Filled on demand. */
    private final Map<String, Map<String, List<String>>> nextExchanges = new HashMap<>();

    private final Map<Route, Node> routes = new HashMap<>();
    private final Deque<Route> unexplored = new ArrayDeque<>();

    /** Everything that a message can reach from an exchange. The key is null if it is unknown or irrelevant. */
    private record Route(String exchange, @Nullable String key) {}

    private TopologyOrder(
            VhostName vhost, DefinitionsImage before, DefinitionsImage after, List<DefinitionChange> policyChanges) {
        this.vhost = vhost;
        this.before = before;
        this.after = after;
        this.graph = new DependencyGraph(
                group -> BatchSize.of(group).fits(before), group -> PolicyOrder.oneByOne(group, before));
        // The first node, because a queue is placed by the policies that precede it in its command.
        this.policies = graph.add(policyChanges);
        this.newMatcher = matcher(after, vhost);
        this.oldMatcher = policyChanges.isEmpty() ? null : matcher(before, vhost);
    }

    static List<Layer> sort(
            VhostName vhost, List<DefinitionChange> changes, DefinitionsImage before, DefinitionsImage after) {
        TopologyOrder order = new TopologyOrder(
                vhost,
                before,
                after,
                changes.stream().filter(Phase::isPolicyChange).toList());
        if (!changes.stream().allMatch(Phase::isPolicyChange)) {
            order.addAll(changes);
        }
        return order.graph.sort();
    }

    private static PolicyMatcher matcher(DefinitionsImage image, VhostName vhost) {
        return new PolicyMatcher(
                image.policies(vhost).values(), image.operatorPolicies(vhost).values());
    }

    private void addAll(List<DefinitionChange> changes) {
        ofType(changes, DefinitionChange.DeclareQueue.class).forEach(this::addQueue);
        ofType(changes, DefinitionChange.DeclareExchange.class).forEach(this::addExchange);
        ofType(changes, DefinitionChange.Bind.class).forEach(this::addBinding);
        if (oldMatcher != null) {
            before.queues(vhost).values().stream()
                    .filter(this::hasNewPolicy)
                    .forEach(queue -> addDeadLetterRoute(policies, Need.REQUIRED, queue));
            before.exchanges(vhost).values().stream()
                    .filter(this::hasNewPolicy)
                    .forEach(exchange -> addAlternateRoute(policies, Need.REQUIRED, exchange, null));
        }
        while (!unexplored.isEmpty()) {
            explore(unexplored.remove());
        }
    }

    private static <T> List<T> ofType(List<DefinitionChange> changes, Class<T> type) {
        return changes.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private void addQueue(DefinitionChange.DeclareQueue declare) {
        Node node = graph.add(List.of(declare));
        queues.put(declare.queue().name().value(), node);
        if (hasNewPolicy(declare.queue())) {
            node.add(Need.POLICY, policies);
        }
        addDeadLetterRoute(node, Need.TARGET, declare.queue());
    }

    private void addExchange(DefinitionChange.DeclareExchange declare) {
        ExchangeDefinition exchange = declare.exchange();
        Node node = graph.add(List.of(declare));
        exchanges.put(exchange.name().value(), node);
        if (DelayQueue.isNeededBy(exchange)) {
            requireIfNew(node, queues.get(DelayQueue.nameFor(exchange.name()).value()));
        }
        if (hasNewPolicy(exchange)) {
            node.add(Need.POLICY, policies);
        }
        addAlternateRoute(node, Need.TARGET, exchange, null);
        node.add(Need.BINDINGS, route(exchange.name().value(), null));
    }

    private void addBinding(DefinitionChange.Bind bind) {
        BindingDefinition binding = bind.binding();
        String destination = binding.destination().name();
        Node node = graph.add(List.of(bind));
        bindings.computeIfAbsent(binding.source().value(), source -> new LinkedHashMap<>())
                .computeIfAbsent(binding.bindingKey(), key -> new ArrayList<>())
                .add(node);
        requireIfNew(node, exchanges.get(binding.source().value()));
        if (binding.destination().kind() == BindingDefinition.Kind.EXCHANGE) {
            requireIfNew(node, exchanges.get(destination));
            node.add(Need.TARGET, route(destination, null));
            return;
        }
        requireIfNew(node, queues.get(destination));
        QueueDefinition existing = before.queues(vhost).get(destination);
        if (existing != null) {
            addDeadLetterRoute(node, Need.TARGET, existing);
            if (hasNewPolicy(existing)) {
                node.add(Need.POLICY, policies);
            }
        }
    }

    private void addDeadLetterRoute(Node node, Need need, QueueDefinition queue) {
        ResolvedSettings settings =
                ResolvedSettings.of(queue, newMatcher.forQueue(queue).definition());
        String target = settings.string(PolicyKey.DEAD_LETTER_EXCHANGE);
        if (target != null) {
            node.add(need, route(target, settings.string(PolicyKey.DEAD_LETTER_ROUTING_KEY)));
        }
    }

    private void addAlternateRoute(Node node, Need need, ExchangeDefinition exchange, @Nullable String key) {
        String target = ResolvedSettings.of(
                        exchange,
                        newMatcher.forExchange(exchange.name().value()).definition())
                .string(PolicyKey.ALTERNATE_EXCHANGE);
        if (target != null) {
            node.add(need, route(target, key));
        }
    }

    /** Only a direct exchange is split by key. That keeps the retry loops of many queues apart, at a linear cost. */
    private Node route(String exchangeName, @Nullable String key) {
        ExchangeDefinition exchange = after.exchanges(vhost).get(exchangeName);
        boolean isDirect = exchange != null && exchange.type().equals("direct");
        return routes.computeIfAbsent(new Route(exchangeName, isDirect ? key : null), route -> {
            unexplored.add(route);
            return graph.add(List.of());
        });
    }

    private void explore(Route route) {
        Node node = Objects.requireNonNull(routes.get(route));
        ExchangeDefinition exchange = after.exchanges(vhost).get(route.exchange);
        if (exchange == null) {
            return;
        }
        if (route.exchange.isEmpty()) {
            if (route.key == null) {
                queues.values().forEach(queue -> node.add(Need.REQUIRED, queue));
            } else {
                requireIfNew(node, queues.get(route.key));
            }
            return;
        }
        requireIfNew(node, exchanges.get(route.exchange));
        if (hasNewPolicy(exchange)) {
            node.add(Need.POLICY, policies);
        }
        select(bindings.getOrDefault(route.exchange, Map.of()), route.key)
                .forEach(binding -> node.add(Need.REQUIRED, binding));
        select(nextExchanges(exchange), route.key).forEach(next -> node.add(Need.REQUIRED, route(next, route.key)));
        addAlternateRoute(node, Need.REQUIRED, exchange, route.key);
    }

    private static <T> Stream<T> select(Map<String, List<T>> byKey, @Nullable String key) {
        return key == null
                ? byKey.values().stream().flatMap(List::stream)
                : byKey.getOrDefault(key, List.of()).stream();
    }

    private Map<String, List<String>> nextExchanges(ExchangeDefinition exchange) {
        return nextExchanges.computeIfAbsent(
                exchange.name().value(),
                name -> after.bindingsFrom(exchange.name()).stream()
                        .filter(binding -> binding.destination().kind() == BindingDefinition.Kind.EXCHANGE)
                        .collect(Collectors.groupingBy(
                                BindingDefinition::bindingKey,
                                Collectors.mapping(
                                        binding -> binding.destination().name(), Collectors.toList()))));
    }

    private static void requireIfNew(Node node, @Nullable Node declaration) {
        if (declaration != null) {
            node.add(Need.REQUIRED, declaration);
        }
    }

    private boolean hasNewPolicy(QueueDefinition queue) {
        return oldMatcher != null
                && !oldMatcher
                        .forQueue(queue)
                        .definition()
                        .equals(newMatcher.forQueue(queue).definition());
    }

    private boolean hasNewPolicy(ExchangeDefinition exchange) {
        String name = exchange.name().value();
        return oldMatcher != null
                && !oldMatcher
                        .forExchange(name)
                        .definition()
                        .equals(newMatcher.forExchange(name).definition());
    }
}
