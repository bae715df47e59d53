package io.leveret.node.broker.auth;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts successful and failed logins on this node, by protocol and by user and address. Thread-safe; the lock is only
 * held for a map lookup. Only the most recently seen users and addresses are retained.
 */
public final class LoginAttempts {
    /** The protocol names used in listings. */
    public static final String AMQP = "amqp091";

    public static final String HTTP = "http";
    /** Maximum number of tracked combinations of address, user and protocol. The least recently used is evicted. */
    static final int MAX_SOURCES = 1_000;
    /** User names are truncated to this length, because clients may send names of any length. */
    private static final int MAX_NAME_LENGTH = 255;

    private final Map<String, Counts> byProtocol = new LinkedHashMap<>();
    private final Map<Source, Counts> bySource = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Source, Counts> eldest) {
            return size() > MAX_SOURCES;
        }
    };

    private boolean tracksSources = true;

    private record Source(String address, String user, String protocol) {}

    private static final class Counts {
        private long succeeded;
        private long failed;

        void add(boolean isSuccess) {
            if (isSuccess) {
                succeeded++;
            } else {
                failed++;
            }
        }
    }

    /** One row of login statistics. The address and the user are null in per-protocol totals. */
    public record Row(@Nullable String address, @Nullable String user, String protocol, long succeeded, long failed) {}

    /** @param user empty if the attempt had no user name */
    public synchronized void recordAttempt(String protocol, InetAddress address, String user, boolean isSuccess) {
        String name = user.length() > MAX_NAME_LENGTH ? user.substring(0, MAX_NAME_LENGTH) : user;
        byProtocol.computeIfAbsent(protocol, key -> new Counts()).add(isSuccess);
        if (tracksSources) {
            bySource.computeIfAbsent(new Source(address.getHostAddress(), name, protocol), key -> new Counts())
                    .add(isSuccess);
        }
    }

    /** Enables or disables counting by user and address, which is enabled by default. */
    public synchronized void setTrackSources(boolean isEnabled) {
        tracksSources = isEnabled;
    }

    /** Returns a row for each protocol that has been used. */
    public synchronized List<Row> protocols() {
        return byProtocol.entrySet().stream()
                .map(entry -> new Row(null, null, entry.getKey(), entry.getValue().succeeded, entry.getValue().failed))
                .toList();
    }

    /** Returns a row for each tracked combination of address, user and protocol. */
    public synchronized List<Row> sources() {
        return bySource.entrySet().stream()
                .map(entry -> new Row(
                        entry.getKey().address(),
                        entry.getKey().user(),
                        entry.getKey().protocol(),
                        entry.getValue().succeeded,
                        entry.getValue().failed))
                .toList();
    }

    public synchronized void reset() {
        byProtocol.clear();
        bySource.clear();
    }
}
