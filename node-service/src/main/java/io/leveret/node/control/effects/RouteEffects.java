package io.leveret.node.control.effects;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.Behaviour;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the existing queues that lose or gain a route, which is a chain of bindings and alternate exchanges. It does
 * not intersect the keys along a chain, and visits each exchange once. Deterministic. Not thread-safe.
 */
final class RouteEffects {
    private final VhostChange change;

    /** The exchanges and queues directly behind a changed link, each with a description of the first such link. */
    private final Map<Destination, String> cut = new LinkedHashMap<>();

    private final Map<Destination, String> joined = new LinkedHashMap<>();

    RouteEffects(VhostChange change, List<ExchangeEffects.Settings> exchanges) {
        this.change = change;
        for (BindingDefinition binding : change.removedBindings) {
            if (!cut.containsKey(binding.destination()) && !hasEquivalent(change.after, binding)) {
                cut.put(binding.destination(), describeRemoval(binding));
            }
        }
        for (BindingDefinition binding : change.addedBindings) {
            if (!joined.containsKey(binding.destination()) && !hasEquivalent(change.before, binding)) {
                joined.put(
                        binding.destination(),
                        "exchange " + Wording.quote(binding.source().value()) + " gets a binding");
            }
        }
        exchanges.forEach(this::compareAlternates);
        change.before.exchanges().forEach((name, exchange) -> {
            String alternate = change.changesExchanges ? change.before.alternateOf(exchange) : null;
            if (alternate != null && !change.after.exchanges().containsKey(name)) {
                cut.putIfAbsent(exchange(alternate), describeDeletion(name));
            }
        });
    }

    private void compareAlternates(ExchangeEffects.Settings settings) {
        String old = settings.oldAlternate();
        String next = settings.newAlternate();
        String name = Wording.quote(settings.exchange());
        if (old != null && !old.equals(next)) {
            cut.putIfAbsent(exchange(old), "exchange " + name + " loses its alternate exchange");
        }
        if (next != null && !next.equals(old)) {
            joined.putIfAbsent(exchange(next), "exchange " + name + " gets an alternate exchange");
        }
    }

    /** Whether any message takes the same way as by this binding, as the bindings of a fanout exchange ignore keys. */
    private static boolean hasEquivalent(VhostState state, BindingDefinition binding) {
        ExchangeDefinition source = state.image.exchange(binding.source());
        return source != null
                && source.type().equals("fanout")
                && bindingsTo(state, binding.destination()).stream()
                        .anyMatch(other -> other.source().equals(binding.source()));
    }

    private String describeRemoval(BindingDefinition binding) {
        Destination destination = binding.destination();
        if (destination.kind() == Kind.EXCHANGE && !change.after.exchanges().containsKey(destination.name())) {
            return describeDeletion(destination.name());
        }
        String source = binding.source().value();
        return change.after.exchanges().containsKey(source)
                ? "exchange " + Wording.quote(source) + " loses a binding"
                : describeDeletion(source);
    }

    private static String describeDeletion(String exchange) {
        return "exchange " + Wording.quote(exchange) + " is deleted";
    }

    /** Whether any link between exchanges and queues differs. */
    boolean hasChanges() {
        return !cut.isEmpty() || !joined.isEmpty();
    }

    void addTo(EffectList effects, LiveFacts facts) {
        spread(change.before, cut);
        spread(change.after, joined);
        existingQueues(joined)
                .forEach((queue, cause) -> effects.add(
                        Effect.of(
                                Behaviour.ROUTE_ADDED,
                                SettingsChange.QUEUE,
                                Wording.of("will gain a route").because(cause)),
                        queue));
        Map<String, String> losers = existingQueues(cut);
        if (losers.isEmpty()) {
            return;
        }
        Set<String> unfed = findUnfedExchanges();
        LiveFacts.Statistics statistics = facts.statistics(change.vhost, List.copyOf(losers.keySet()));
        losers.forEach((queue, cause) -> {
            boolean isFed = bindingsTo(change.after, new Destination(Kind.QUEUE, queue)).stream()
                    .anyMatch(binding -> !unfed.contains(binding.source().value()));
            Wording wording = isFed
                    ? Wording.of("will lose a route")
                    : Wording.of("will lose its only route", "will lose their only route");
            effects.group(Effect.of(
                            isFed ? Behaviour.ROUTE_LOST : Behaviour.ONLY_ROUTE_LOST,
                            SettingsChange.QUEUE,
                            wording.because(cause).counting("consumer")))
                    .add(queue, statistics.get(queue, QueueMeasure.CONSUMERS));
        });
    }

    /** Passes each cause on to everything downstream. */
    private static void spread(VhostState state, Map<Destination, String> causes) {
        Deque<Destination> pending = new ArrayDeque<>(causes.keySet());
        for (Destination from = pending.poll(); from != null; from = pending.poll()) {
            if (from.kind() == Kind.EXCHANGE) {
                String cause = Objects.requireNonNull(causes.get(from));
                for (Destination to : outgoing(state, from.name())) {
                    if (causes.putIfAbsent(to, cause) == null) {
                        pending.add(to);
                    }
                }
            }
        }
    }

    private Map<String, String> existingQueues(Map<Destination, String> causes) {
        Map<String, String> queues = new TreeMap<>();
        causes.forEach((destination, cause) -> {
            String name = destination.name();
            if (destination.kind() == Kind.QUEUE
                    && change.before.queues().containsKey(name)
                    && change.after.queues().containsKey(name)) {
                queues.put(name, cause);
            }
        });
        return queues;
    }

    /** Returns the exchanges behind a cut that nothing feeds any more, and to which clients are not meant to publish. */
    private Set<String> findUnfedExchanges() {
        Set<String> unfed = new HashSet<>();
        for (Destination destination : cut.keySet()) {
            ExchangeDefinition exchange = destination.kind() == Kind.EXCHANGE
                    ? change.after.exchanges().get(destination.name())
                    : null;
            if (exchange != null && (exchange.isInternal() || exchange.isAutoDelete())) {
                unfed.add(destination.name());
            }
        }
        if (unfed.isEmpty()) {
            return unfed;
        }
        Deque<String> fed = new ArrayDeque<>(change.after.exchanges().keySet());
        fed.removeIf(unfed::contains);
        for (String name = fed.poll(); name != null; name = fed.poll()) {
            for (Destination to : outgoing(change.after, name)) {
                if (to.kind() == Kind.EXCHANGE && unfed.remove(to.name())) {
                    fed.add(to.name());
                }
            }
        }
        return unfed;
    }

    private static List<Destination> outgoing(VhostState state, String name) {
        ExchangeDefinition exchange = state.exchanges().get(name);
        List<Destination> destinations = new ArrayList<>();
        if (exchange != null) {
            state.image.bindingsFrom(exchange.name()).forEach(binding -> destinations.add(binding.destination()));
            String alternate = state.alternateOf(exchange);
            if (alternate != null) {
                destinations.add(exchange(alternate));
            }
        }
        return destinations;
    }

    private static Set<BindingDefinition> bindingsTo(VhostState state, Destination destination) {
        return destination.kind() == Kind.QUEUE
                ? state.image.bindingsTo(new QueueName(state.vhost, destination.name()))
                : state.image.bindingsTo(new ExchangeName(state.vhost, destination.name()));
    }

    private static Destination exchange(String name) {
        return new Destination(Kind.EXCHANGE, name);
    }
}
