package io.leveret.node.clients;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts what one channel has published to one queue, with a link for each exchange. Nearly always there is one. Used on
 * the connection's event loop. Bound: {@value #EXCHANGES_MAX} exchanges; further ones are not counted.
 */
final class CopyCounts {
    static final int EXCHANGES_MAX = 8;

    private final String exchange;
    private final int place;
    private long copies;
    private @Nullable CopyCounts next;

    CopyCounts(String exchange) {
        this(exchange, 1);
    }

    private CopyCounts(String exchange, int place) {
        this.exchange = exchange;
        this.place = place;
    }

    void published(String to) {
        if (exchange.equals(to)) {
            copies++;
        } else if (place < EXCHANGES_MAX) {
            if (next == null) {
                next = new CopyCounts(to, place + 1);
            }
            next.published(to);
        }
    }

    void addTo(List<ChannelStatistics.Copies> list, String queue) {
        if (copies > 0) {
            list.add(new ChannelStatistics.Copies(exchange, queue, copies));
        }
        if (next != null) {
            next.addTo(list, queue);
        }
    }
}
