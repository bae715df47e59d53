package io.leveret.node.broker.auth.ldap;

import io.leveret.model.Causes;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.runtime.WorkerPool;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the LDAP servers, their idle connections, and the worker threads that block on them. A failed server is tried
 * last until a probe reaches it, so that only the probe waits for its timeout. Thread-safe. Queues at most
 * {@link #MAX_QUEUED} requests.
 *
 * <p>A connection that has searched as a user is <em>retained</em> outside the pool, for the case that the user's
 * password changes. Each server has at most {@link ServerSettings#poolSize} idle connections, and as many retained ones.
 */
final class ServerPool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerPool.class);

    /** Maximum number of queued requests, enough for the reconnecting clients of a failed node. */
    static final int MAX_QUEUED = 4_096;

    /** How long a bind may be reused. Limited because a bind stays valid after a password change or account lock. */
    static final Duration MAX_BIND_AGE = Duration.ofSeconds(30);

    private final ServerSettings settings;
    private final LongSupplier clock;
    private final Connector connector;
    private final Binder binder;
    private final List<Server> servers;
    private final WorkerPool workers;
    private volatile boolean isClosed;

    enum Purpose {
        /** A login, which always binds again in order to verify the password. */
        LOGIN,
        /** A search, which may reuse a connection that is already bound. */
        SEARCH,
        /** A search on a retained connection, which never binds. */
        RETAINED_SEARCH,
        /** A health check, which always binds, and tries all servers in their configured order, even failed ones. */
        PROBE
    }

    interface LdapOperation<T> {
        T execute(Connection connection) throws RejectedException;
    }

    private record PooledConnection(Connection connection, long boundAt, long usedAt) {}

    ServerPool(ServerSettings settings, LongSupplier currentTimeMillis) {
        this.settings = settings;
        this.clock = currentTimeMillis;
        this.connector = new Connector(settings);
        this.binder = new Binder(currentTimeMillis);
        this.servers = settings.endpoints().stream().map(Server::new).toList();
        this.workers = new WorkerPool("ldap", settings.poolSize(), MAX_QUEUED);
    }

    Duration timeout() {
        return settings.overallTimeout();
    }

    Binder binder() {
        return binder;
    }

    /** Runs a task on a thread that may block. */
    <T> CompletionStage<T> submit(Function<Request, T> task) {
        Request request = new Request(clock.getAsLong() + timeout().toMillis());
        try {
            return CompletableFuture.supplyAsync(() -> task.apply(request), workers);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    unavailable(isClosed ? "the node is stopping" : MAX_QUEUED + " requests are waiting"));
        }
    }

    static BackendUnavailableException unavailable(String reason) {
        return new BackendUnavailableException(AuthBackend.LDAP, reason);
    }

    @Override
    public void close() {
        isClosed = true;
        workers.close();
        servers.forEach(Server::closeExpired);
    }

    /** One login, access check or health probe, whose LDAP operations share a deadline. Not thread-safe. */
    final class Request {
        private final long deadline;

        private Request(long deadline) {
            this.deadline = deadline;
        }

        /**
         * Binds and runs the operation on the first server that responds. The operation may run more than once.
         *
         * @throws BackendUnavailableException if all servers fail, or immediately if a service account's password is
         *     wrong
         */
        <T> T call(Purpose purpose, Identity identity, LdapOperation<T> operation) throws RejectedException {
            if (servers.isEmpty()) {
                throw new RejectedException("auth_ldap.servers names no server");
            } else if (usesStoredPassword(purpose, identity)) {
                binder.checkBackoff(identity);
            }
            Deque<Server> untried = orderServers(purpose);
            Set<Server> retried = new HashSet<>();
            Map<Server, String> failures = new LinkedHashMap<>();
            while (!untried.isEmpty() && clock.getAsLong() < deadline) {
                Server server = untried.removeFirst();
                PooledConnection idle = retried.contains(server) ? null : server.acquire(identity);
                try {
                    return attempt(server, idle, purpose, identity, operation);
                } catch (ServerFailedException e) {
                    failures.put(server, server + ": " + e.getMessage());
                    server.closeIdle();
                    // An idle connection may be stale, so retry with a new one. On a timeout, try other servers first.
                    boolean mayBeStale = idle != null && retried.add(server);
                    if (mayBeStale && !e.isTimeout()) {
                        untried.addFirst(server);
                        continue;
                    } else if (mayBeStale) {
                        untried.addLast(server);
                    }
                    server.setFailure(String.valueOf(e.getMessage()));
                }
            }
            throw unavailable(
                    failures.isEmpty()
                            ? Causes.timedOut("waiting for a connection", timeout())
                            : String.join("; ", failures.values()));
        }

        /**
         * Runs the operation on a connection that the user has bound earlier, with any password. Returns empty if there
         * is none, or another thread is using it.
         */
        <T> Optional<T> callRetained(Identity user, LdapOperation<T> operation) {
            for (Server server : orderServers(Purpose.RETAINED_SEARCH)) {
                PooledConnection retained = server.acquireRetained(user);
                if (retained == null) {
                    continue;
                }
                try {
                    return Optional.of(attempt(server, retained, Purpose.RETAINED_SEARCH, user, operation));
                } catch (RejectedException | ServerFailedException e) {
                    if (e instanceof ServerFailedException failure && failure.isTimeout()) {
                        throw unavailable(server + ": " + e.getMessage());
                    }
                }
            }
            return Optional.empty();
        }

        private Deque<Server> orderServers(Purpose purpose) {
            Deque<Server> order = new ArrayDeque<>();
            List<Server> failed = new ArrayList<>();
            for (Server server : servers) {
                server.closeExpired();
                (server.hasFailed() && purpose != Purpose.PROBE ? failed : order).add(server);
            }
            order.addAll(failed);
            return order;
        }

        private <T> T attempt(
                Server server,
                @Nullable PooledConnection idle,
                Purpose purpose,
                Identity identity,
                LdapOperation<T> operation)
                throws RejectedException {
            Connection connection = idle == null ? connector.open(server.endpoint) : idle.connection();
            long boundAt = idle == null ? clock.getAsLong() : idle.boundAt();
            boolean isUsable = false;
            boolean isRetained = false;
            try {
                boolean isBound = purpose == Purpose.SEARCH
                        && connection.identity().hasSameCredentials(identity)
                        && !isOlderThan(boundAt, MAX_BIND_AGE);
                if (!isBound && purpose != Purpose.RETAINED_SEARCH) {
                    long startedAt = clock.getAsLong();
                    if (usesStoredPassword(purpose, identity)) {
                        binder.bind(connection, server.endpoint.host(), identity);
                    } else {
                        connection.bind(identity);
                    }
                    boundAt = startedAt;
                }
                T result = operation.execute(connection);
                isUsable = true;
                isRetained = identity.isUser() && purpose != Purpose.LOGIN;
                return result;
            } catch (RejectedException e) {
                isUsable = true;
                throw e;
            } catch (ServerFailedException e) {
                connector.markFailed(connection.address());
                throw e;
            } finally {
                if (isUsable) {
                    server.setFailure(null);
                    server.release(new PooledConnection(connection, boundAt, clock.getAsLong()), isRetained);
                } else {
                    connection.close();
                }
            }
        }
    }

    private static boolean usesStoredPassword(Purpose purpose, Identity identity) {
        return identity.isService() || (identity.isUser() && purpose == Purpose.SEARCH);
    }

    /** Returns whether the time is at least {@code age} ago, or as far in the future if the clock was set back. */
    private boolean isOlderThan(long time, Duration age) {
        return Math.abs(clock.getAsLong() - time) >= age.toMillis();
    }

    /** One server and its idle connections. Closing a connection does not block, so it is done under the lock. */
    private final class Server {
        private final ServerSettings.Endpoint endpoint;
        private final ConditionLog outage = new ConditionLog(LOG);
        /** Idle connections, most recently used first. */
        private final Deque<PooledConnection> idle = new ArrayDeque<>();

        /** Retained connections by DN, least recently used first. */
        private final Map<String, PooledConnection> retained = new LinkedHashMap<>();

        private boolean hasFailed;

        Server(ServerSettings.Endpoint endpoint) {
            this.endpoint = endpoint;
        }

        /** Takes an idle connection, preferably bound as this identity. Skips other service accounts. Null if none. */
        synchronized @Nullable PooledConnection acquire(Identity identity) {
            PooledConnection chosen = null;
            for (PooledConnection pooled : idle) {
                Identity bound = pooled.connection().identity();
                if (bound.hasSameCredentials(identity)) {
                    chosen = pooled;
                    break;
                } else if (chosen == null && (bound.isUser() || bound.equals(Identity.ANONYMOUS))) {
                    chosen = pooled;
                }
            }
            idle.remove(chosen);
            return chosen;
        }

        synchronized @Nullable PooledConnection acquireRetained(Identity user) {
            return retained.remove(user.name());
        }

        synchronized void release(PooledConnection pooled, boolean isRetained) {
            PooledConnection spare = isRetained ? retain(pooled) : pooled;
            if (spare != null) {
                idle.addFirst(spare);
            }
            closeExpired();
        }

        /** Returns the connection that this one replaces, if any. */
        private @Nullable PooledConnection retain(PooledConnection pooled) {
            String dn = pooled.connection().identity().name();
            PooledConnection replaced = retained.remove(dn);
            retained.put(dn, pooled);
            return retained.size() > settings.poolSize()
                    ? retained.remove(retained.keySet().iterator().next())
                    : replaced;
        }

        synchronized void closeExpired() {
            idle.removeIf(this::closeIfExpired);
            retained.values().removeIf(this::closeIfExpired);
            while (idle.size() > settings.poolSize()) {
                idle.removeLast().connection().close();
            }
        }

        private boolean closeIfExpired(PooledConnection pooled) {
            boolean isExpired = isClosed || isOlderThan(pooled.usedAt(), settings.idleTimeout());
            if (isExpired) {
                pooled.connection().close();
            }
            return isExpired;
        }

        synchronized void closeIdle() {
            idle.forEach(pooled -> pooled.connection().close());
            idle.clear();
        }

        synchronized boolean hasFailed() {
            return hasFailed;
        }

        /** @param reason why the server has failed; null to mark it as healthy */
        synchronized void setFailure(@Nullable String reason) {
            if (reason != null) {
                outage.report("LDAP server {} has failed: {}", this, reason);
            } else {
                outage.resolve("LDAP server {} responds again", this);
            }
            hasFailed = reason != null;
        }

        @Override
        public String toString() {
            return endpoint.host() + ":" + endpoint.port();
        }
    }
}
