package io.leveret.node.broker.auth;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the login attempts on this node and how many failed, by protocol and by user and address. Any thread; the lock
 * is held for a look into a map. Only the most recent sources are remembered.
 */
public final class LoginAttempts {
    /** The names of protocols in listings. */
    public static final String AMQP = "amqp091";

    public static final String HTTP = "http";
    /** The number of remembered sources. A new one replaces the one that was seen last the longest time ago. */
    static final int MAX_SOURCES = 1_000;
    /** The length to which user names are cut, because clients may send names of any length. */
    private static final int MAX_NAME_LENGTH = 255;

    private final Map<String, Counts> byProtocol = new LinkedHashMap<>();
    private final Map<Source, Counts> bySource = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Source, Counts> eldest) {
            return size() > MAX_SOURCES;
        }
    };

    private boolean tracksSources = true;

    /** The user, address and protocol of an attempt. */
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

    /**
     * One row of a listing.
     *
     * @param address null in the rows by protocol
     * @param user null in the rows by protocol
     */
    public record Row(@Nullable String address, @Nullable String user, String protocol, long succeeded, long failed) {}

    /** @param user empty when the attempt named none */
    public synchronized void recordAttempt(String protocol, InetAddress clientAddress, String user, boolean isSuccess) {
        String name = user.length() > MAX_NAME_LENGTH ? user.substring(0, MAX_NAME_LENGTH) : user;
        byProtocol.computeIfAbsent(protocol, key -> new Counts()).add(isSuccess);
        if (tracksSources) {
            bySource.computeIfAbsent(new Source(clientAddress.getHostAddress(), name, protocol), key -> new Counts())
                    .add(isSuccess);
        }
    }

    /** Whether further attempts are counted by user and address, too. They are at first. */
    public synchronized void setTrackSources(boolean isEnabled) {
        tracksSources = isEnabled;
    }

    /** A row for each protocol that was used. */
    public synchronized List<Row> protocols() {
        return byProtocol.entrySet().stream()
                .map(entry -> new Row(null, null, entry.getKey(), entry.getValue().succeeded, entry.getValue().failed))
                .toList();
    }

    /** A row for each source that is remembered. */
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

    /** Resets all counts. */
    public synchronized void reset() {
        byProtocol.clear();
        bySource.clear();
    }
}
