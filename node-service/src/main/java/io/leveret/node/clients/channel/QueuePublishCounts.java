package io.leveret.node.clients.channel;

import io.leveret.node.clients.ChannelStatistics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts one channel's publishes to one queue, in a linked list with one node per exchange (usually just one). Used on
 * the connection's event loop. Only the first {@value #MAX_EXCHANGES} exchanges are counted.
 */
final class QueuePublishCounts {
    static final int MAX_EXCHANGES = 8;

    private final String exchange;
    private final int depth;
    private long count;
    private @Nullable QueuePublishCounts next;

    QueuePublishCounts(String exchange) {
        this(exchange, 1);
    }

    private QueuePublishCounts(String exchange, int depth) {
        this.exchange = exchange;
        this.depth = depth;
    }

    void recordPublish(String exchangeName) {
        if (exchange.equals(exchangeName)) {
            count++;
        } else if (depth < MAX_EXCHANGES) {
            if (next == null) {
                next = new QueuePublishCounts(exchangeName, depth + 1);
            }
            next.recordPublish(exchangeName);
        }
    }

    void addTo(List<ChannelStatistics.QueuePublishes> list, String queue) {
        if (count > 0) {
            list.add(new ChannelStatistics.QueuePublishes(exchange, queue, count));
        }
        if (next != null) {
            next.addTo(list, queue);
        }
    }
}
