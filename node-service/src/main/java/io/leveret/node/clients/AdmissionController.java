package io.leveret.node.clients;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.auth.RemoteUsageProvider;
import io.leveret.node.broker.auth.Usage;
import io.leveret.node.broker.auth.Usage.Count;
import io.leveret.node.broker.definitions.HeapEstimate;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the limits on connections (per vhost, user and node), on channels (per user and node), and on the total heap
 * used by connections, channels and consumers. Thread-safe.
 *
 * <pre>
 * pending ──(below the limits of the whole cluster)──► open ──► released
 *    └───────(a limit is reached)────────────────────────────────▲
 * </pre>
 *
 * A permit is counted as pending before this node queries the other nodes' counts. Of two requests for the last permit,
 * at least one therefore sees the other, and a limit is never exceeded. If the limit is only reached by counting
 * pending permits, the request is retried, up to {@link #MAX_ATTEMPTS} attempts. Other nodes are not queried unless a
 * limit is set. Gossiped counts would leak under bursts, and counting in Raft would cost an fsync per connection.
 */
public final class AdmissionController {
    static final int MAX_ATTEMPTS = 8;
    private static final long MIN_RETRY_MILLIS = 10;
    private static final int RETRY_JITTER_MILLIS = 50;
    /** Increment of the retry jitter. Coprime with {@link #RETRY_JITTER_MILLIS}, so successive delays differ. */
    private static final int JITTER_STEP = 17;

    private static final int KIB = 1024;
    // Estimated heap use per connection, channel and consumer, rounded up from what benchmarks/growth.py prints.
    private static final int CONNECTION_KIB = 6;
    private static final int CHANNEL_KIB = 5;
    private static final int CONSUMER_KIB = 2;
    private static final Key HEAP = new NodeLocalKey("heap");

    private final ServerLimits limits;
    private final Permissions permissions;
    private final RemoteUsageProvider remote;
    private volatile LongSupplier availableHeap = () -> Long.MAX_VALUE;
    /** The current count for each limit. Entries are removed when they reach zero. */
    private final ConcurrentMap<Key, Count> counts = new ConcurrentHashMap<>();
    /** Source of jitter, so that competing requests do not retry at the same time. */
    private final AtomicInteger jitter;

    /** The {@code seed} is the initial jitter value, and must differ between nodes. */
    AdmissionController(ServerLimits limits, Permissions permissions, RemoteUsageProvider remote, int seed) {
        this.limits = limits;
        this.permissions = permissions;
        this.remote = remote;
        this.jitter = new AtomicInteger(seed);
    }

    /** Sets a second, variable limit on the clients' heap use, which shrinks as the definitions grow. */
    void limitHeap(LongSupplier maxBytes) {
        availableHeap = maxBytes;
    }

    long heapBytes() {
        return (long) KIB * count(HEAP).open();
    }

    /** Identifies a counter that a limit applies to, such as the connections of one user. */
    private sealed interface Key {
        /** Extracts this key's count from the other nodes' usage. Zero for a node-local key. */
        default Count countIn(Usage usage) {
            return Count.ZERO;
        }
    }

    private record VhostConnections(VhostName vhost) implements Key {
        @Override
        public Count countIn(Usage usage) {
            return usage.vhostConnections();
        }
    }

    private record UserConnections(UserName user) implements Key {
        @Override
        public Count countIn(Usage usage) {
            return usage.userConnections();
        }
    }

    private record UserChannels(UserName user) implements Key {
        @Override
        public Count countIn(Usage usage) {
            return usage.channels();
        }
    }

    private record NodeLocalKey(String name) implements Key {}

    /** An amount requested against one limit, and the error if it is exceeded. A negative max is unlimited. */
    private record Claim(Key key, int amount, long max, Supplier<String> error) {
        Claim(Key key, long max, Supplier<String> error) {
            this(key, 1, max, error);
        }
    }

    /** Builds the heap request for a connection, channel or consumer, including its properties or arguments. */
    private Claim heapClaim(int kib, Map<String, ?> table) {
        long maxBytes = Math.min(limits.maxClientBytes(), availableHeap.getAsLong());
        Supplier<String> error =
                () -> "the connections, channels and consumers of this node have reached their limit of "
                        + (maxBytes >> 20) + " MiB, "
                        + (maxBytes < limits.maxClientBytes()
                                ? "the heap that its definitions leave"
                                : "half of its heap")
                        + ". Close some, or raise -Xmx";
        return new Claim(HEAP, kib + (int) (HeapEstimate.of(table) / KIB), maxBytes / KIB, error);
    }

    /** Returns this node's counts for a user and vhost. */
    Usage usage(UserName user, VhostName vhost) {
        return new Usage(
                count(new VhostConnections(vhost)), count(new UserConnections(user)), count(new UserChannels(user)));
    }

    private Count count(Key key) {
        return counts.getOrDefault(key, Count.ZERO);
    }

    /** Requests a permit for a new connection. Retries run on the given executor. */
    Permit requestConnection(UserName user, VhostName vhost, Map<String, ?> clientProperties, SerialExecutor executor) {
        long vhostLimit = permissions.maxConnections(vhost);
        long userLimit = permissions.maxConnections(user);
        List<Claim> claims = List.of(
                heapClaim(CONNECTION_KIB, clientProperties),
                new Claim(
                        new NodeLocalKey("connections"),
                        limits.maxConnections(),
                        () -> "connection refused: node connection limit (" + limits.maxConnections() + ") is reached"),
                new Claim(
                        new VhostConnections(vhost),
                        vhostLimit,
                        () -> "access to vhost '" + vhost + "' refused for user '" + user + "': connection limit ("
                                + vhostLimit + ") is reached"),
                new Claim(
                        new UserConnections(user),
                        userLimit,
                        () -> "connection refused for user '" + user + "': user connection limit (" + userLimit
                                + ") is reached"));
        return submit(new Permit(user, vhost, executor, claims));
    }

    /** Requests a permit for a new channel. Retries run on the given executor. */
    public Permit requestChannel(UserName user, VhostName vhost, SerialExecutor executor) {
        long userLimit = permissions.maxChannels(user);
        List<Claim> claims = List.of(
                heapClaim(CHANNEL_KIB, Map.of()),
                new Claim(
                        new NodeLocalKey("channels"),
                        limits.maxChannels(),
                        () -> "number of channels opened on this node has reached the maximum allowed limit of ("
                                + limits.maxChannels() + ")"),
                new Claim(
                        new UserChannels(user),
                        userLimit,
                        () -> "number of channels opened for user '" + user
                                + "' has reached the maximum allowed user limit of (" + userLimit + ")"));
        return submit(new Permit(user, vhost, executor, claims));
    }

    /** Requests a permit for a new consumer. Only local limits apply, so it is decided before this returns. */
    public Permit requestConsumer(UserName user, VhostName vhost, Map<String, ?> arguments, SerialExecutor executor) {
        return submit(new Permit(user, vhost, executor, List.of(heapClaim(CONSUMER_KIB, arguments))));
    }

    private Permit submit(Permit permit) {
        permit.claims.forEach(claim -> add(claim, 0, 1));
        permit.decide(1);
        return permit;
    }

    private void add(Claim claim, int open, int pending) {
        Count delta = new Count(open * claim.amount(), pending * claim.amount());
        counts.compute(claim.key(), (key, before) -> {
            Count after = (before == null ? Count.ZERO : before).plus(delta);
            return after.equals(Count.ZERO) ? null : after;
        });
    }

    private enum State {
        PENDING,
        OPEN,
        RELEASED
    }

    /** The permit for one connection, channel or consumer, from its request to its release. */
    public final class Permit {
        private final UserName user;
        private final VhostName vhost;
        private final SerialExecutor executor;
        private final List<Claim> claims;
        private final AtomicReference<State> state = new AtomicReference<>(State.PENDING);
        private final CompletableFuture<@Nullable String> decision = new CompletableFuture<>();

        private Permit(UserName user, VhostName vhost, SerialExecutor executor, List<Claim> claims) {
            this.user = user;
            this.vhost = vhost;
            this.executor = executor;
            this.claims = claims;
        }

        /** Completes with null if the permit is granted, or else with the reason. May complete on any thread. */
        public CompletionStage<@Nullable String> decision() {
            return decision;
        }

        /** Releases the permit. Idempotent. */
        public void release() {
            State previous = state.getAndSet(State.RELEASED);
            if (previous != State.RELEASED) {
                int open = previous == State.OPEN ? -1 : 0;
                claims.forEach(claim -> add(claim, open, -1 - open));
            }
        }

        private void decide(int attempt) {
            List<Claim> clusterClaims = new ArrayList<>();
            for (Claim claim : claims) {
                if (claim.max() >= 0) {
                    Count localCount = count(claim.key());
                    boolean isFull = claim.key() instanceof NodeLocalKey
                            ? localCount.open() + localCount.pending() > claim.max()
                            : localCount.open() >= claim.max();
                    if (isFull) {
                        refuse(claim);
                        return;
                    } else if (!(claim.key() instanceof NodeLocalKey)) {
                        clusterClaims.add(claim);
                    }
                }
            }
            if (clusterClaims.isEmpty()) {
                grant();
            } else {
                remote.query(user, vhost).thenAccept(usage -> decide(clusterClaims, usage, attempt));
            }
        }

        private void decide(List<Claim> clusterClaims, Usage usage, int attempt) {
            for (Claim claim : clusterClaims) {
                Count total = count(claim.key()).plus(claim.key().countIn(usage));
                boolean isContested = total.open() + total.pending() > claim.max();
                if (total.open() >= claim.max() || (isContested && attempt >= MAX_ATTEMPTS)) {
                    refuse(claim);
                    return;
                } else if (isContested) {
                    // Back off with jitter.
                    long millis = MIN_RETRY_MILLIS + Math.floorMod(jitter.addAndGet(JITTER_STEP), RETRY_JITTER_MILLIS);
                    executor.execute(() -> executor.schedule(
                            () -> decide(attempt + 1), TimeUnit.MILLISECONDS.toNanos(attempt * millis)));
                    return;
                }
            }
            grant();
        }

        private void grant() {
            if (state.compareAndSet(State.PENDING, State.OPEN)) {
                claims.forEach(claim -> add(claim, 1, -1));
                decision.complete(null);
            }
        }

        private void refuse(Claim claim) {
            release();
            decision.complete(claim.error().get());
        }
    }
}
