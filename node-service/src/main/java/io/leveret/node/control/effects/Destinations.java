package io.leveret.node.control.effects;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.view.DeadLetterRoute;
import io.leveret.node.broker.deadletter.DeadLetterTarget;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.exchange.Exchange;
import io.leveret.node.broker.exchange.MessageRouter;
import io.leveret.node.broker.exchange.RouteDependency;
import io.leveret.node.broker.exchange.RoutingInput;
import io.leveret.node.broker.message.MessageProperties;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the queues that dead letters and unroutable messages reach in one state of a vhost. Where the route depends on
 * the message, any binding is assumed to match. Deterministic. Not thread-safe.
 */
public final class Destinations {
    /** Limits the work for each exchange, of which there may be one per queue. */
    private static final int MAX_QUEUES = 100;

    private static final int MAX_VISITED_EXCHANGES = 1_000;

    private final VhostState state;
    private final VhostState previous;
    private final String plannedExchange;
    private final Map<String, Optional<Exchange>> exchanges = new HashMap<>();
    private final Map<String, Reach> byExchange = new HashMap<>();
    private final Map<String, Reach> byKeylessExchange = new HashMap<>();
    private final Map<DeadLetterTarget, Reach> byTarget = new HashMap<>();

    /**
     * @param previous the state before the change, which shows whether the change deletes a missing target
     * @param plannedExchange an exchange that the caller will create and bind unless it has bindings; may be empty
     */
    Destinations(VhostState state, VhostState previous, String plannedExchange) {
        this.state = state;
        this.previous = previous;
        this.plannedExchange = plannedExchange;
    }

    /**
     * The queues that messages reach.
     *
     * @param isOpen whether they may also reach other queues
     */
    record Reach(Set<String> queues, boolean isOpen) {
        static final Reach NONE = new Reach(Set.of(), false);
        static final Reach ANY = new Reach(Set.of(), true);

        boolean isEmpty() {
            return !isOpen && queues.isEmpty();
        }

        boolean hasOtherThan(String queue) {
            return isOpen || queues.size() > (queues.contains(queue) ? 1 : 0);
        }

        /** Returns a queue that {@code next} certainly lacks, or null. */
        @Nullable
        String findMissingIn(Reach next) {
            if (!next.isOpen) {
                for (String queue : queues) {
                    if (!next.queues.contains(queue)) {
                        return queue;
                    }
                }
            }
            return null;
        }
    }

    /** Returns where a queue's dead letters go. Resolves the policies of no other queue. */
    public static DeadLetterRoute deadLetterRoute(DefinitionsImage image, QueueDefinition queue) {
        VhostState state = new VhostState(image, queue.name().vhost());
        DeadLetterTarget target = DeadLetterTarget.of(queue, state.matcher().forQueue(queue));
        if (target == null || queue.kind().isInternal()) {
            return DeadLetterRoute.NONE;
        }
        Reach reach = new Destinations(state, state, "").ofDeadLetters(queue, target);
        return new DeadLetterRoute(
                target.exchange(),
                state.exchanges().containsKey(target.exchange()),
                List.copyOf(reach.queues),
                reach.isOpen);
    }

    Reach ofDeadLetters(QueueDefinition source, DeadLetterTarget target) {
        if (!target.exchange().isEmpty()) {
            return byTarget.computeIfAbsent(target, this::route);
        } else if (target.routingKey() != null) {
            return existing(Set.of(target.routingKey()));
        }
        // Dead letters keep their routing key. Without a binding, that can only be the name of their queue.
        return state.image.bindingsTo(source.name()).isEmpty()
                ? existing(Set.of(source.name().value()))
                : Reach.ANY;
    }

    /** Returns the queues that any message to this exchange may reach. */
    Reach behind(String exchange) {
        return byExchange.computeIfAbsent(exchange, name -> search(Set.of(name), true));
    }

    /** Returns the queues that may receive dead letters which are sent at most once. */
    Set<String> findAtMostOnceReceivers() {
        Set<String> receivers = new HashSet<>();
        Set<String> wideExchanges = new HashSet<>();
        Set<DeadLetterTarget> visited = new HashSet<>();
        for (VhostState.ResolvedQueue source : state.queues().values()) {
            DeadLetterTarget target = DeadLetterTarget.of(source.definition(), source.policy());
            if (target == null
                    || target.isAtLeastOnce()
                    || source.definition().kind().isInternal()
                    || source.profile().sentReasons.isEmpty()
                    || (target.exchange().isEmpty() && target.routingKey() == null)
                    || !visited.add(target)) {
                continue;
            }
            Reach reach = ofDeadLetters(source.definition(), target);
            receivers.addAll(reach.queues);
            if (reach.isOpen) {
                wideExchanges.add(target.exchange());
            }
        }
        receivers.addAll(search(wideExchanges, false).queues);
        return receivers;
    }

    /** Says why dead letters reach no other queue. */
    String describeDeadEnd(DeadLetterTarget target, Reach reach) {
        if (!reach.isEmpty()) {
            return "dead letters return to the queue that they left";
        }
        String key = target.routingKey();
        return target.exchange().isEmpty()
                ? "queue '" + key + "' " + describeAbsence(previous.queues().containsKey(key))
                : describeDeadEnd(target.exchange());
    }

    String describeDeadEnd(String exchange) {
        return "exchange '" + exchange + "' "
                + (state.exchanges().containsKey(exchange)
                        ? "has no matching binding to a queue"
                        : describeAbsence(previous.exchanges().containsKey(exchange)));
    }

    private static String describeAbsence(boolean existed) {
        return existed ? "is deleted" : "does not exist";
    }

    private Reach route(DeadLetterTarget target) {
        String name = target.exchange();
        Exchange start = exchange(name);
        if (name.equals(plannedExchange) && (start == null || start.bindings().isEmpty())) {
            return Reach.ANY;
        } else if (target.routingKey() == null || start == null) {
            return behind(name);
        }
        Reach known = byKeylessExchange.get(name);
        if (known != null) {
            return known;
        }
        RoutingInput input =
                new RoutingInput(List.of(target.routingKey()), Map.of(), MessageProperties.of(MessageProperties.NONE));
        MessageRouter.Result result = MessageRouter.route(start, input, this::exchange);
        Reach reach = result.dependency() == RouteDependency.PROPERTIES ? behind(name) : existing(result.queues());
        if (!start.matchesByKey() && result.dependency() != RouteDependency.KEYS) {
            byKeylessExchange.put(name, reach);
        }
        return reach;
    }

    private Reach existing(Set<String> names) {
        if (names.size() > MAX_QUEUES) {
            return Reach.ANY;
        }
        Set<String> queues = new TreeSet<>(names);
        queues.removeIf(name -> !state.image.allQueues(state.vhost).containsKey(name));
        return new Reach(queues, false);
    }

    /** @param isBounded whether to return {@link Reach#ANY} at the limits or at the default exchange */
    private Reach search(Set<String> starts, boolean isBounded) {
        Set<String> visited = new HashSet<>(starts);
        Deque<String> pending = new ArrayDeque<>(visited);
        Set<String> queues = new TreeSet<>();
        for (String name = pending.poll(); name != null; name = pending.poll()) {
            if (isBounded && name.isEmpty()) {
                return Reach.ANY;
            }
            ExchangeDefinition exchange = state.exchanges().get(name);
            if (exchange == null) {
                continue;
            }
            Set<BindingDefinition> bindings = state.image.bindingsFrom(exchange.name());
            for (BindingDefinition binding : bindings) {
                String destination = binding.destination().name();
                if (binding.destination().kind() == BindingDefinition.Kind.QUEUE) {
                    queues.add(destination);
                } else if (visited.add(destination)) {
                    pending.add(destination);
                }
                if (isBounded
                        && (queues.size() > MAX_QUEUES
                                || (queues.size() > 1 && visited.size() > MAX_VISITED_EXCHANGES))) {
                    return Reach.ANY;
                }
            }
            String alternate = state.alternateOf(exchange);
            boolean matchesAll = exchange.type().equals("fanout") && !bindings.isEmpty();
            if (alternate != null && !matchesAll && visited.add(alternate)) {
                pending.add(alternate);
            }
        }
        return new Reach(queues, false);
    }

    private @Nullable Exchange exchange(String name) {
        return exchanges
                .computeIfAbsent(
                        name,
                        key -> Optional.ofNullable(state.exchanges().get(name))
                                .map(definition -> new Exchange(
                                        definition,
                                        state.alternateOf(definition),
                                        state.image.bindingsFrom(definition.name()))))
                .orElse(null);
    }
}
