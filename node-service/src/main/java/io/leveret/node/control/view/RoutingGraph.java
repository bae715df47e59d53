package io.leveret.node.control.view;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.control.Topology.Reason;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.deadletter.DeadLetterTarget;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routing graph of one vhost: bindings, alternate exchanges and dead-lettering. The default exchange reaches every
 * queue, which would clutter the graph, so it is linked only to queues that have no binding. Deterministic. Not
 * thread-safe.
 */
public final class RoutingGraph {
    private static final Destination DEFAULT_EXCHANGE = exchange("");

    private final DefinitionsImage image;
    private final VhostName vhost;
    private final PolicyMatcher policies;
    private @Nullable Map<Destination, List<Hop>> indirectHops;

    public RoutingGraph(DefinitionsImage image, VhostName vhost, PolicyMatcher policies) {
        this.image = image;
        this.vhost = vhost;
        this.policies = policies;
    }

    /** One routing step between two exchanges or queues. */
    public record Hop(Destination from, Destination to, Reason reason, String key, Map<String, Object> arguments) {
        public static Hop of(BindingDefinition binding) {
            return new Hop(
                    exchange(binding.source().value()),
                    binding.destination(),
                    Reason.BINDING,
                    binding.bindingKey(),
                    binding.arguments());
        }

        String label() {
            return arguments.isEmpty() ? key : (key + " " + new TreeMap<>(arguments)).strip();
        }
    }

    public static Destination exchange(String name) {
        return new Destination(Kind.EXCHANGE, name);
    }

    public static Destination queue(String name) {
        return new Destination(Kind.QUEUE, name);
    }

    /** Returns all exchanges except predeclared ones without bindings. The default exchange comes last. */
    public List<Destination> exchangesInUse() {
        List<Destination> used = new ArrayList<>();
        image.exchanges(vhost).forEach((name, exchange) -> {
            if (!name.isEmpty()
                    && (!name.startsWith("amq.")
                            || !image.bindingsFrom(exchange.name()).isEmpty())) {
                used.add(exchange(name));
            }
        });
        if (unboundQueues().findAny().isPresent()) {
            used.add(DEFAULT_EXCHANGE);
        }
        return used;
    }

    /** Returns the exchanges and queues whose names contain the given text. */
    public List<Destination> findByName(String text) {
        return Stream.concat(
                        image.exchanges(vhost).keySet().stream().map(RoutingGraph::exchange),
                        image.queues(vhost).keySet().stream().map(RoutingGraph::queue))
                .filter(destination -> destination.name().contains(text))
                .toList();
    }

    /** Returns the type of an exchange or queue, or null if it does not exist. */
    public @Nullable String type(Destination vertex) {
        if (vertex.kind() == Kind.EXCHANGE) {
            ExchangeDefinition exchange = image.exchanges(vhost).get(vertex.name());
            return exchange == null ? null : exchange.type();
        }
        QueueDefinition queue = image.queues(vhost).get(vertex.name());
        return queue == null ? null : queue.type().keyword();
    }

    public List<Hop> outgoing(Destination vertex) {
        if (vertex.equals(DEFAULT_EXCHANGE)) {
            return unboundQueues()
                    .map(queue -> defaultHop(queue(queue.name().value())))
                    .toList();
        }
        if (vertex.kind() == Kind.QUEUE) {
            return Optional.ofNullable(image.queues(vhost).get(vertex.name())).flatMap(this::deadLetterHop).stream()
                    .toList();
        }
        ExchangeDefinition exchange = image.exchanges(vhost).get(vertex.name());
        return exchange == null
                ? List.of()
                : Stream.concat(
                                alternateHop(exchange).stream(),
                                image.bindingsFrom(exchange.name()).stream().map(Hop::of))
                        .toList();
    }

    /** Returns the hops that lead into an existing exchange or queue. */
    public List<Hop> incoming(Destination vertex) {
        boolean isQueue = vertex.kind() == Kind.QUEUE;
        Set<BindingDefinition> bindings = isQueue
                ? image.bindingsTo(new QueueName(vhost, vertex.name()))
                : image.bindingsTo(new ExchangeName(vhost, vertex.name()));
        Stream<Hop> hops = isQueue && bindings.isEmpty()
                ? Stream.of(defaultHop(vertex))
                : bindings.stream().map(Hop::of);
        return Stream.concat(hops, indirectHops().getOrDefault(vertex, List.of()).stream())
                .toList();
    }

    private Stream<QueueDefinition> unboundQueues() {
        return image.queues(vhost).values().stream()
                .filter(queue -> image.bindingsTo(queue.name()).isEmpty());
    }

    private static Hop defaultHop(Destination queue) {
        return new Hop(DEFAULT_EXCHANGE, queue, Reason.BINDING, queue.name(), Map.of());
    }

    /** Returns the alternate-exchange and dead-letter edges by target. Built lazily, as no such index exists. */
    private Map<Destination, List<Hop>> indirectHops() {
        if (indirectHops == null) {
            indirectHops = Stream.concat(
                            image.exchanges(vhost).values().stream().map(this::alternateHop),
                            image.queues(vhost).values().stream().map(this::deadLetterHop))
                    .filter(Optional::isPresent)
                    .map(Optional::orElseThrow)
                    .collect(Collectors.groupingBy(Hop::to));
        }
        return indirectHops;
    }

    private Optional<Hop> alternateHop(ExchangeDefinition exchange) {
        String name = exchange.name().value();
        String alternate = policies.forExchange(name).resolve(exchange).string(PolicyKey.ALTERNATE_EXCHANGE);
        return alternate == null || name.isEmpty()
                ? Optional.empty()
                : Optional.of(new Hop(exchange(name), exchange(alternate), Reason.ALTERNATE, "", Map.of()));
    }

    private Optional<Hop> deadLetterHop(QueueDefinition queue) {
        DeadLetterTarget target = DeadLetterTarget.of(queue, policies.forQueue(queue));
        if (target == null || target.isDelay()) {
            return Optional.empty();
        }
        String key = Objects.requireNonNullElse(target.routingKey(), "");
        Destination to = target.exchange().isEmpty() && !key.isEmpty() ? queue(key) : exchange(target.exchange());
        return Optional.of(new Hop(queue(queue.name().value()), to, Reason.DEAD_LETTER, key, Map.of()));
    }
}
