package io.leveret.node.broker.vhost;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DefinitionsListener;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.exchange.Exchange;
import io.leveret.node.broker.exchange.MessageRouter;
import io.leveret.node.broker.exchange.RouteDependency;
import io.leveret.node.broker.exchange.RouteTrace;
import io.leveret.node.broker.exchange.RoutingInput;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Caches the exchanges that this node has routed through, and their routes. A route stays valid while no exchange on its path changes. Each lookup checks that against the caller's definitions, so the result does not depend on when {@link #onChanged} runs. Thread-safe. The cache is cleared when the routes of all vhosts exceed {@link #MAX_BYTES}.
 */
final class RouteCache implements DefinitionsListener {
    /** Enough for about 40,000 single-queue routes. */
    static final long MAX_BYTES = 8 << 20;

    private static final int ROUTE_BYTES = 154;
    private static final int QUEUE_BYTES = 32;
    private static final int HOP_BYTES = 32;
    private static final long NO_ENTRY = 0;

    private final PolicyMatcherCache policies;
    private final @Nullable RouteTrace trace;
    private final Map<VhostName, Map<String, Entry>> entries = new ConcurrentHashMap<>();
    private final AtomicLong lastEntryId = new AtomicLong(NO_ENTRY);
    private final AtomicLong bytes = new AtomicLong();
    private @Nullable DefinitionsImage latest;

    RouteCache() {
        this(new PolicyMatcherCache(), null);
    }

    /** A cache with a {@code trace} serves only one message, because a cached route would record nothing. */
    RouteCache(PolicyMatcherCache policies, @Nullable RouteTrace trace) {
        this.policies = policies;
        this.trace = trace;
    }

    /** A further exchange that a route has visited, with the id of its entry at that time. */
    private record Hop(String exchange, long entryId) {}

    private record Route(List<QueueName> queues, List<Hop> hops) {}

    /** Frees the entries that refer to deleted exchanges or outdated bindings. */
    @Override
    public synchronized void onChanged(DefinitionsDelta delta, DefinitionsImage image) {
        latest = image;
        if (delta.isReload()) {
            clear();
        }
        delta.exchangesDeleted().forEach(exchange -> remove(exchange.name()));
        delta.bindingsAdded().forEach(binding -> remove(binding.source()));
        delta.bindingsRemoved().forEach(binding -> remove(binding.source()));
    }

    private synchronized void remove(ExchangeName name) {
        Map<String, Entry> vhostEntries = entries.get(name.vhost());
        Entry removed = vhostEntries == null ? null : vhostEntries.remove(name.value());
        if (vhostEntries != null && removed != null) {
            release(removed);
            if (vhostEntries.isEmpty()) {
                entries.remove(name.vhost());
            }
        }
    }

    private synchronized void clear() {
        entries.values().forEach(vhostEntries -> vhostEntries.values().forEach(this::release));
        entries.clear();
    }

    private void release(Entry entry) {
        bytes.addAndGet(-entry.bytes.getAndSet(Long.MIN_VALUE));
    }

    /** Returns the estimated memory use of the routes. */
    long bytes() {
        return bytes.get();
    }

    /** Returns the cache entry for an exchange, or null if the given definitions have no such exchange. */
    @Nullable
    Entry find(VhostName vhost, String name, DefinitionsImage image) {
        Map<String, Entry> vhostEntries = entries.get(vhost);
        Entry cached = vhostEntries == null ? null : vhostEntries.get(name);
        if (cached != null && revalidate(cached, image)) {
            return cached;
        }
        // The name of an alternate or dead-letter exchange may be invalid.
        ExchangeDefinition exchange = ShortString.fits(name) ? image.exchange(new ExchangeName(vhost, name)) : null;
        if (exchange == null) {
            return null;
        }
        Entry entry = new Entry(
                lastEntryId.incrementAndGet(),
                new Exchange(exchange, alternateOf(exchange, image), image.bindingsFrom(exchange.name())),
                image);
        add(entry);
        return entry;
    }

    /** Stores an entry, unless it is already outdated, in which case no later change might free it. */
    private synchronized void add(Entry entry) {
        ExchangeName name = entry.exchange.definition().name();
        if (latest == null || hasSameTopology(entry.exchange, latest)) {
            remove(name);
            entries.computeIfAbsent(name.vhost(), key -> new ConcurrentHashMap<>())
                    .put(name.value(), entry);
        } else {
            release(entry);
        }
    }

    private boolean revalidate(Entry entry, DefinitionsImage image) {
        if (entry.validatedFor.get() == image) {
            return true;
        }
        Exchange exchange = entry.exchange;
        boolean isValid = hasSameTopology(exchange, image)
                && Objects.equals(exchange.alternate(), alternateOf(exchange.definition(), image));
        if (isValid) {
            entry.validatedFor = new WeakReference<>(image);
        }
        return isValid;
    }

    @SuppressWarnings("ReferenceEquality") // images share whatever has not changed
    private static boolean hasSameTopology(Exchange exchange, DefinitionsImage image) {
        ExchangeName name = exchange.definition().name();
        Collection<BindingDefinition> bindings = image.bindingsFrom(name);
        return image.exchange(name) == exchange.definition()
                && (bindings == exchange.bindings()
                        || (bindings.isEmpty() && exchange.bindings().isEmpty()));
    }

    private @Nullable String alternateOf(ExchangeDefinition exchange, DefinitionsImage image) {
        return policies.forExchange(image, exchange.name()).resolve(exchange).string(PolicyKey.ALTERNATE_EXCHANGE);
    }

    /** Returns the cached route for a routing key, or null. The entry must have been found for the same image. */
    @Nullable
    List<QueueName> cachedRoute(Entry entry, String routingKey, DefinitionsImage image) {
        Route route = entry.keyIndependentRoute;
        if (route == null) {
            route = entry.byKey.get(routingKey);
        }
        if (route == null) {
            return null;
        }
        for (int i = 0; i < route.hops.size(); i++) {
            Hop hop = route.hops.get(i);
            if (idOf(find(entry.vhost(), hop.exchange, image)) != hop.entryId) {
                entry.keyIndependentRoute = null;
                return null;
            }
        }
        return route.queues;
    }

    private static long idOf(@Nullable Entry entry) {
        return entry == null ? NO_ENTRY : entry.id;
    }

    /** Routes a message, and caches the result if it is valid for other messages too. */
    List<QueueName> route(Entry entry, RoutingInput input, DefinitionsImage image) {
        List<Hop> hops = new ArrayList<>();
        MessageRouter.Result result = MessageRouter.route(
                entry.exchange,
                input,
                name -> {
                    Entry other = find(entry.vhost(), name, image);
                    hops.add(new Hop(name, idOf(other)));
                    return other == null ? null : other.exchange;
                },
                trace);
        List<QueueName> queues = new ArrayList<>(result.queues().size());
        for (String name : result.queues()) {
            if (ShortString.fits(name)) {
                queues.add(new QueueName(entry.vhost(), name));
            }
        }
        String key = input.routingKeys().get(0);
        Route route = new Route(queues, List.copyOf(hops));
        if (result.dependency() == RouteDependency.NOTHING) {
            entry.keyIndependentRoute = route;
            charge(entry, "", route);
        } else if (result.dependency() == RouteDependency.KEYS
                && input.routingKeys().size() == 1) {
            entry.byKey.put(key, route);
            charge(entry, key, route);
        }
        return queues;
    }

    private void charge(Entry entry, String key, Route route) {
        long added = ROUTE_BYTES
                + (long) Character.BYTES * key.length()
                + (long) QUEUE_BYTES * route.queues.size()
                + (long) HOP_BYTES * route.hops.size();
        if (entry.bytes.addAndGet(added) > 0 && bytes.addAndGet(added) > MAX_BYTES) {
            clear();
        }
    }

    /** An exchange with its cached routes. */
    static final class Entry {
        private final long id;
        private final Exchange exchange;
        private final Map<String, Route> byKey = new ConcurrentHashMap<>();

        /** The size of the routes. Negative once the entry has left the cache. */
        private final AtomicLong bytes = new AtomicLong();

        private volatile @Nullable Route keyIndependentRoute;

        /** Weak, so that an unused entry does not retain old definitions. */
        private volatile WeakReference<DefinitionsImage> validatedFor;

        private Entry(long id, Exchange exchange, DefinitionsImage image) {
            this.id = id;
            this.exchange = exchange;
            this.validatedFor = new WeakReference<>(image);
        }

        Exchange exchange() {
            return exchange;
        }

        private VhostName vhost() {
            return exchange.definition().name().vhost();
        }
    }
}
