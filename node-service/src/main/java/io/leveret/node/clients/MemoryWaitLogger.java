package io.leveret.node.clients;

import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.MessagePool.Use;
import io.leveret.node.runtime.SerialExecutor;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the top memory holders, at most once a minute, when a publisher waits too long. Owned by its executor. */
public final class MemoryWaitLogger {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryWaitLogger.class);
    private static final int CHECK_SECONDS = 5;
    private static final int MIN_LOG_INTERVAL_SECONDS = 60;
    private static final int MAX_LISTED_CONNECTIONS = 3;
    private static final Set<Use> PUBLISHER_USES = EnumSet.of(Use.PUBLISHES, Use.COPIES, Use.STALLED);

    private final MessagePool pool;
    private final ConnectionRegistry connections;
    private final SerialExecutor executor;
    private long lastOldestWait;

    private MemoryWaitLogger(MessagePool pool, ConnectionRegistry connections, SerialExecutor executor) {
        this.pool = pool;
        this.connections = connections;
        this.executor = executor;
    }

    /** Starts periodic checks, which continue until the executor stops. */
    public static void start(MessagePool pool, ConnectionRegistry connections, SerialExecutor executor) {
        executor.execute(new MemoryWaitLogger(pool, connections, executor)::check);
    }

    private void check() {
        long oldestWait = pool.oldestWait(PUBLISHER_USES);
        boolean isLongWait = oldestWait != 0 && oldestWait == lastOldestWait;
        lastOldestWait = isLongWait ? 0 : oldestWait;
        if (isLongWait) {
            connections.connections().thenAccept(this::log);
        }
        executor.schedule(this::check, TimeUnit.SECONDS.toNanos(isLongWait ? MIN_LOG_INTERVAL_SECONDS : CHECK_SECONDS));
    }

    private void log(List<ConnectionStatistics> snapshot) {
        String uses = Arrays.stream(Use.values())
                .filter(use -> pool.bytes(use) > 0)
                .map(use -> use.name().toLowerCase(Locale.ROOT) + " " + (pool.bytes(use) >> 10) + " KiB")
                .collect(Collectors.joining(", "));
        String holders = snapshot.stream()
                .filter(stats -> stats.memoryUsage().memoryBytes() > 0)
                .sorted(Comparator.comparingLong(stats -> -stats.memoryUsage().memoryBytes()))
                .limit(MAX_LISTED_CONNECTIONS)
                .map(MemoryWaitLogger::describe)
                .collect(Collectors.joining("; "));
        LOG.warn(
                "a publisher has waited for memory for over {} s. In use: {}. Connections that hold the most: {}",
                CHECK_SECONDS,
                uses,
                holders.isEmpty() ? "none" : holders);
    }

    private static String describe(ConnectionStatistics connection) {
        return connection.name() + " (user '" + ClientLogin.sanitizeForLog(connection.user()) + "', vhost '"
                + ClientLogin.sanitizeForLog(connection.vhost()) + "') "
                + (connection.memoryUsage().memoryBytes() >> 10) + " KiB, "
                + connection.memoryUsage().state();
    }
}
