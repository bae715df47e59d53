package io.leveret.node.control.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.control.Topology.Reason;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.control.view.RoutingGraph;
import io.leveret.node.control.view.RoutingGraph.Hop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the queues, exchanges and bindings of a vhost that pruning must keep for the sake of an object that stays although
 * the file lacks it: the routes to that object, and those of its dead letters and unroutable messages. A binding between
 * two objects that the file {@linkplain FileIndex#manages manages} is never kept.
 * Deterministic, and not thread-safe. Its memory is linear in the size of the vhost.
 */
final class KeptRoutes {
    private final FileIndex file;
    private final VhostName vhost;
    private final RoutingGraph graph;
    private final Map<Destination, String> objects = new HashMap<>();
    private final Map<Hop, String> bindings = new HashMap<>();
    private final Map<Destination, Map<String, List<Hop>>> directHops = new HashMap<>();
    private final Set<Visit> visited = new HashSet<>();
    private final Deque<Map.Entry<Visit, String>> pending = new ArrayDeque<>();

    /** @param routingKey the routing key of the dead letters that reach a direct exchange; empty for any key */
    private record Visit(Destination object, boolean isUpstream, String routingKey) {}

    /** Starts with the routes of temporary objects and delayed messages, which pruning never removes. */
    KeptRoutes(FileIndex file, DefinitionsImage image, VhostName vhost, PolicyMatcher policies) {
        this.file = file;
        this.vhost = vhost;
        this.graph = new RoutingGraph(image, vhost, policies);
        image.queues(vhost).forEach((name, queue) -> {
            if (RuntimeObjects.includes(queue) && !file.mentions(vhost, RoutingGraph.queue(name))) {
                addRoot(RoutingGraph.queue(name), "the temporary queue '" + name + "'");
            }
        });
        image.exchanges(vhost).forEach((name, exchange) -> {
            Destination object = RoutingGraph.exchange(name);
            if (RuntimeObjects.includes(exchange) && !file.mentions(vhost, object)) {
                addRoot(object, "the temporary exchange '" + name + "'");
            } else if (DelayQueue.isNeededBy(exchange) && !file.manages(vhost, object)) {
                addRoot(object, "the delayed-message exchange '" + name + "'");
            }
        });
    }

    /** Keeps the routes of a queue that stays, unless the file decides them. */
    void addQueue(String name) {
        if (!file.manages(vhost, RoutingGraph.queue(name))) {
            addRoot(RoutingGraph.queue(name), "queue '" + name + "', which stays");
        }
    }

    /** Returns why a queue or exchange must stay, or null. */
    @Nullable
    String reasonFor(Destination object) {
        return objects.get(object);
    }

    /** Returns why a binding must stay, or null. */
    @Nullable
    String reasonFor(BindingDefinition binding) {
        return bindings.get(Hop.of(binding));
    }

    private void addRoot(Destination root, String description) {
        String routeTo = "it is on a route to " + description;
        objects.putIfAbsent(root, routeTo);
        enqueue(new Visit(root, true, ""), routeTo);
        enqueue(new Visit(root, false, ""), "it is on a route from " + description);
        while (!pending.isEmpty()) {
            Map.Entry<Visit, String> next = pending.remove();
            if (next.getKey().isUpstream()) {
                visitSources(next.getKey().object(), next.getValue());
            } else {
                visitTargets(next.getKey(), next.getValue());
            }
        }
    }

    private void enqueue(Visit visit, String reason) {
        // The default exchange needs no bindings, and a dead letter for a queue behind it is a hop to that queue.
        if (!visit.object().name().isEmpty() && graph.type(visit.object()) != null && visited.add(visit)) {
            pending.add(Map.entry(visit, reason));
        }
    }

    private void visitSources(Destination object, String reason) {
        for (Hop hop : graph.incoming(object)) {
            // A shared dead-letter or alternate exchange must not keep everything that uses it.
            boolean isRoute = hop.reason() == Reason.BINDING
                    ? keepBinding(hop, reason)
                    : hop.reason() == Reason.ALTERNATE && !file.manages(vhost, object);
            if (isRoute) {
                keepObject(hop.from(), reason);
                enqueue(new Visit(hop.from(), true, ""), reason);
            }
        }
    }

    private void visitTargets(Visit visit, String reason) {
        keepObject(visit.object(), reason);
        for (Hop hop : hopsFrom(visit)) {
            if (hop.reason() == Reason.BINDING && !keepBinding(hop, reason)) {
                continue;
            }
            if (hop.to().kind() == Kind.QUEUE) {
                keepObject(hop.to(), reason);
            } else {
                boolean isKeyed = hop.reason() == Reason.DEAD_LETTER && "direct".equals(graph.type(hop.to()));
                enqueue(new Visit(hop.to(), false, isKeyed ? hop.key() : ""), reason);
            }
        }
    }

    private List<Hop> hopsFrom(Visit visit) {
        if (visit.routingKey().isEmpty()) {
            return graph.outgoing(visit.object());
        }
        Map<String, List<Hop>> byKey = directHops.computeIfAbsent(
                visit.object(), exchange -> graph.outgoing(exchange).stream().collect(Collectors.groupingBy(Hop::key)));
        Stream<Hop> alternate =
                byKey.getOrDefault("", List.of()).stream().filter(hop -> hop.reason() == Reason.ALTERNATE);
        return Stream.concat(byKey.getOrDefault(visit.routingKey(), List.of()).stream(), alternate)
                .toList();
    }

    /** Keeps a queue with all its own routes, and an exchange with its alternate exchange. */
    private void keepObject(Destination object, String reason) {
        if (file.manages(vhost, object) || objects.putIfAbsent(object, reason) != null) {
            return;
        }
        if (object.kind() == Kind.QUEUE) {
            enqueue(new Visit(object, true, ""), "it is on a route to queue '" + object.name() + "', which stays");
            enqueue(new Visit(object, false, ""), "it is on a route from queue '" + object.name() + "', which stays");
        } else {
            String alternateReason = "it is on a route from exchange '" + object.name() + "', which stays";
            graph.outgoing(object).stream()
                    .filter(hop -> hop.reason() == Reason.ALTERNATE)
                    .forEach(hop -> enqueue(new Visit(hop.to(), false, ""), alternateReason));
        }
    }

    /** Returns whether the binding stays, because the file has it or does not manage one of its ends. */
    private boolean keepBinding(Hop hop, String reason) {
        if (isKept(hop.from()) || isKept(hop.to())) {
            bindings.putIfAbsent(hop, reason);
            return true;
        }
        return file.has(new BindingDefinition(
                new ExchangeName(vhost, hop.from().name()), hop.to(), hop.key(), hop.arguments()));
    }

    private boolean isKept(Destination object) {
        return objects.containsKey(object) || !file.manages(vhost, object);
    }
}
