package io.leveret.node.clients;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Counts one channel's publishes per exchange, and caches the last lookup. Used on the connection's event loop. */
public final class ExchangeCounts {
    /** Maximum number of exchanges counted individually. The rest appear only in the channel's totals. */
    private static final int MAX_EXCHANGES = 1024;

    private final Map<String, Count> counts = new HashMap<>();
    private @Nullable Count lastUsed;

    private static final class Count {
        final String exchange;
        long publishIn;
        long publishOut;
        long returned;
        long dropped;

        Count(String exchange) {
            this.exchange = exchange;
        }
    }

    void recordPublish(String exchange, int queueCount) {
        Count count = lastUsed;
        if (count == null || !count.exchange.equals(exchange)) {
            count = findOrCreate(exchange);
        }
        if (count != null) {
            lastUsed = count;
            count.publishIn++;
            count.publishOut += queueCount;
        }
    }

    /** Counts a publish that reached no queue. */
    public void recordUnroutable(String exchange, boolean isReturned) {
        Count count = findOrCreate(exchange);
        if (count != null) {
            count.returned += isReturned ? 1 : 0;
            count.dropped += isReturned ? 0 : 1;
        }
    }

    private @Nullable Count findOrCreate(String exchange) {
        Count count = counts.get(exchange);
        if (count == null && counts.size() < MAX_EXCHANGES) {
            count = new Count(exchange);
            counts.put(exchange, count);
        }
        return count;
    }

    public List<ChannelStatistics.Exchange> snapshot() {
        List<ChannelStatistics.Exchange> list = new ArrayList<>(counts.size());
        counts.values()
                .forEach(count -> list.add(new ChannelStatistics.Exchange(
                        count.exchange, count.publishIn, count.publishOut, count.returned, count.dropped)));
        return list;
    }
}
