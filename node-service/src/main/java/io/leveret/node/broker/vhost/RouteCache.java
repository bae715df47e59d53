package io.leveret.node.broker.vhost;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.exchange.Exchange;
import io.leveret.node.broker.exchange.MessageRouter;
import io.leveret.node.broker.exchange.RouteDependency;
import io.leveret.node.broker.exchange.RouteTrace;
import io.leveret.node.broker.exchange.RoutingInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Caches the exchanges that this node has routed through, and their routes, until the definitions change. Thread-safe.
 * The cache is cleared when the routes of all vhosts exceed {@link #MAX_BYTES}.
 */
final class RouteCache {
    /** Enough for about 40,000 single-queue routes. */
    static final long MAX_BYTES = 8 << 20;

    private static final int ROUTE_BYTES = 130;
    private static final int QUEUE_BYTES = 32;

    private final PolicyMatcherCache policies;
    private final @Nullable RouteTrace trace;
    private volatile Generation current = new Generation(DefinitionsImage.EMPTY);

    RouteCache() {
        this(new PolicyMatcherCache(), null);
    }

    /** A cache with a {@code trace} serves only one message, because a cached route would record nothing. */
    RouteCache(PolicyMatcherCache policies, @Nullable RouteTrace trace) {
        this.policies = policies;
        this.trace = trace;
    }

    private static final class Generation {
        final DefinitionsImage image;
        final Map<VhostName, Map<String, Entry>> entries = new ConcurrentHashMap<>();
        final AtomicLong bytes = new AtomicLong();

        Generation(DefinitionsImage image) {
            this.image = image;
        }
    }

    /** Discards the cached routes, and the reference to the definitions that they were computed from. */
    void clear() {
        current = new Generation(DefinitionsImage.EMPTY);
    }

    /** Returns the estimated memory use of the routes. */
    long bytes() {
        return current.bytes.get();
    }

    /** Returns the cache entry for an exchange, or null if the given definitions have no such exchange. */
    @Nullable
    Entry find(VhostName vhost, String name, DefinitionsImage image) {
        Generation generation = current;
        if (generation.image != image) {
            generation = new Generation(image);
            current = generation;
        }
        return find(vhost, name, generation);
    }

    private @Nullable Entry find(VhostName vhost, String name, Generation generation) {
        Map<String, Entry> vhostEntries = generation.entries.get(vhost);
        Entry cached = vhostEntries == null ? null : vhostEntries.get(name);
        if (cached != null) {
            return cached;
        }
        DefinitionsImage image = generation.image;
        // The name of an alternate or dead-letter exchange may be invalid.
        ExchangeDefinition exchange = ShortString.fits(name) ? image.exchange(new ExchangeName(vhost, name)) : null;
        if (exchange == null) {
            return null;
        }
        Entry entry = new Entry(
                generation, new Exchange(exchange, alternateOf(exchange, image), image.bindingsFrom(exchange.name())));
        generation
                .entries
                .computeIfAbsent(vhost, key -> new ConcurrentHashMap<>())
                .put(name, entry);
        return entry;
    }

    private @Nullable String alternateOf(ExchangeDefinition exchange, DefinitionsImage image) {
        return exchange.arguments().get(PolicyKey.ALTERNATE_EXCHANGE.key()) instanceof String argument
                ? argument
                : policies.forExchange(image, exchange.name()).stringValue(PolicyKey.ALTERNATE_EXCHANGE.key());
    }

    /** Routes a message, and caches the result if it is valid for other messages too. */
    List<QueueName> route(Entry entry, RoutingInput input) {
        VhostName vhost = entry.exchange.definition().name().vhost();
        MessageRouter.Result result = MessageRouter.route(
                entry.exchange,
                input,
                name -> {
                    Entry other = find(vhost, name, entry.generation);
                    return other == null ? null : other.exchange;
                },
                trace);
        List<QueueName> queues = new ArrayList<>(result.queues().size());
        for (String name : result.queues()) {
            if (ShortString.fits(name)) {
                queues.add(new QueueName(vhost, name));
            }
        }
        String key = input.routingKeys().get(0);
        if (result.dependency() == RouteDependency.NOTHING) {
            entry.keyIndependentRoute = queues;
            charge(entry.generation, "", queues);
        } else if (result.dependency() == RouteDependency.KEYS
                && input.routingKeys().size() == 1) {
            entry.byKey.put(key, queues);
            charge(entry.generation, key, queues);
        }
        return queues;
    }

    private void charge(Generation generation, String key, List<QueueName> queues) {
        long bytes = ROUTE_BYTES + (long) Character.BYTES * key.length() + (long) QUEUE_BYTES * queues.size();
        if (generation.bytes.addAndGet(bytes) > MAX_BYTES) {
            clear();
        }
    }

    /** An exchange with its cached routes. */
    static final class Entry {
        private final Generation generation;
        private final Exchange exchange;
        private final Map<String, List<QueueName>> byKey = new ConcurrentHashMap<>();
        private volatile @Nullable List<QueueName> keyIndependentRoute;

        private Entry(Generation generation, Exchange exchange) {
            this.generation = generation;
            this.exchange = exchange;
        }

        Exchange exchange() {
            return exchange;
        }

        /** Returns the cached route for a routing key, or null. */
        @Nullable
        List<QueueName> cachedRoute(String routingKey) {
            List<QueueName> route = keyIndependentRoute;
            return route != null ? route : byKey.get(routingKey);
        }
    }
}
