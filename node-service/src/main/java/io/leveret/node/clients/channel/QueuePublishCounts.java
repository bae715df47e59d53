package io.leveret.node.clients.channel;

import io.leveret.node.clients.ChannelStatistics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts what one channel has published to one queue, with a link for each exchange. Nearly always there is one. Used on
 * the connection's event loop. Bound: {@value #EXCHANGES_MAX} exchanges; further ones are not counted.
 */
final class QueuePublishCounts {
    static final int EXCHANGES_MAX = 8;

    private final String exchange;
    private final int place;
    private long copies;
    private @Nullable QueuePublishCounts next;

    QueuePublishCounts(String exchange) {
        this(exchange, 1);
    }

    private QueuePublishCounts(String exchange, int place) {
        this.exchange = exchange;
        this.place = place;
    }

    void published(String to) {
        if (exchange.equals(to)) {
            copies++;
        } else if (place < EXCHANGES_MAX) {
            if (next == null) {
                next = new QueuePublishCounts(to, place + 1);
            }
            next.published(to);
        }
    }

    void addTo(List<ChannelStatistics.QueuePublishes> list, String queue) {
        if (copies > 0) {
            list.add(new ChannelStatistics.QueuePublishes(exchange, queue, copies));
        }
        if (next != null) {
            next.addTo(list, queue);
        }
    }
}
