package io.leveret.model.control;

import java.util.Collection;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far each node's wall clock is ahead of the local one, from the responses of its control API. Offsets are
 * lower bounds, so a slow response never appears as skew. They play no part in authentication.
 *
 * <p>Holds one entry per node address. Thread-safe.
 */
public final class ClockOffsets {
    /** Response header with the time at which the request arrived, in milliseconds since the epoch. */
    public static final String HEADER = "Leveret-Clock";

    /** The difference between two clocks from which operators are warned. */
    public static final long WARNING_MILLIS = 2_000;

    public static final String ADVICE =
            "Synchronise the clocks. Otherwise TTLs, delays and deduplication windows end early or late after a queue changes its leader.";

    private final Map<String, Long> offsets = new ConcurrentHashMap<>();

    /** Returns the offset in milliseconds, or null if the last request failed or the node is older than 1.3.0. */
    public @Nullable Long get(String address) {
        return offsets.get(address);
    }

    void update(String address, @Nullable String header, long sentAtMillis, long receivedAtMillis) {
        if (header == null || !header.matches("[0-9]{1,15}")) {
            offsets.remove(address);
            return;
        }
        long remote = Long.parseLong(header);
        offsets.put(
                address, remote > receivedAtMillis ? remote - receivedAtMillis : Math.min(0, remote - sentAtMillis));
    }

    /** Returns the largest difference between any two of the offsets. */
    public static long skewMillis(Collection<Long> offsets) {
        return offsets.isEmpty() ? 0 : Collections.max(offsets) - Collections.min(offsets);
    }

    /** Formats an offset in seconds, such as {@code +90.0 s}. */
    public static String format(long offsetMillis) {
        return String.format(Locale.ROOT, "%+.1f s", offsetMillis / 1000.0);
    }
}
