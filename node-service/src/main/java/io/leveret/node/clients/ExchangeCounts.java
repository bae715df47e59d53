package io.leveret.node.clients;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the publishes of one channel for each exchange. Used on the connection's event loop. A publish to the same
 * exchange as the one before needs no look-up.
 */
public final class ExchangeCounts {
    /** Publishes to further exchanges appear only in the counters of the channel. */
    private static final int EXCHANGES_MAX = 1024;

    private final Map<String, Count> counts = new HashMap<>();
    private @Nullable Count last;

    private static final class Count {
        final String exchange;
        long in;
        long out;
        long returned;
        long dropped;

        Count(String exchange) {
            this.exchange = exchange;
        }
    }

    /** @param queues how many queues received the message */
    void published(String exchange, int queues) {
        Count count = last;
        if (count == null || !count.exchange.equals(exchange)) {
            count = find(exchange);
        }
        if (count != null) {
            last = count;
            count.in++;
            count.out += queues;
        }
    }

    /** A publish has reached no queue. */
    public void unroutable(String exchange, boolean isReturned) {
        Count count = find(exchange);
        if (count != null) {
            count.returned += isReturned ? 1 : 0;
            count.dropped += isReturned ? 0 : 1;
        }
    }

    private @Nullable Count find(String exchange) {
        Count known = counts.get(exchange);
        if (known == null && counts.size() < EXCHANGES_MAX) {
            known = new Count(exchange);
            counts.put(exchange, known);
        }
        return known;
    }

    public List<ChannelStatistics.Exchange> snapshot() {
        List<ChannelStatistics.Exchange> list = new ArrayList<>(counts.size());
        counts.values()
                .forEach(each -> list.add(
                        new ChannelStatistics.Exchange(each.exchange, each.in, each.out, each.returned, each.dropped)));
        return list;
    }
}
