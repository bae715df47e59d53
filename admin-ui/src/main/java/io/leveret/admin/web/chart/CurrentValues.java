package io.leveret.admin.web.chart;

import io.leveret.model.view.ChannelView;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.ExchangeView;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.MessageStats.Counter;
import io.leveret.model.view.NodeFigures;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.QueueFigures;
import io.leveret.model.view.QueueView;
import io.leveret.model.view.Rate;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The values that a page shows in its tiles, by the name of their metric; NaN if unknown. They end the lines of the
 * page's charts, whose samples are averages and some seconds old, so that legends and tiles agree.
 */
public record CurrentValues(Map<String, Double> byMetric) {
    static CurrentValues of(QueueView queue) {
        QueueFigures stats = queue.figures();
        boolean isKnown = stats != null && stats.messages() != null;
        Map<String, Double> values = rates(queue.messageStats(), Counter.PUBLISH, Counter.DELIVER_GET, Counter.ACK);
        if (!isKnown) {
            values.replaceAll((metric, rate) -> Double.NaN);
        }
        values.put("messages_ready", level(stats == null ? null : stats.ready()));
        values.put("messages_unacknowledged", level(stats == null ? null : stats.unacked()));
        values.put("messages", level(stats == null ? null : stats.messages()));
        return new CurrentValues(values);
    }

    public static CurrentValues of(ExchangeView exchange) {
        return new CurrentValues(rates(exchange.messageStats(), Counter.PUBLISH_IN, Counter.PUBLISH_OUT));
    }

    public static CurrentValues of(ConnectionView connection) {
        return new CurrentValues(Map.of(
                "recv_oct",
                bytesPerSecond(connection.bytesReceivedRate()),
                "send_oct",
                bytesPerSecond(connection.bytesSentRate())));
    }

    public static CurrentValues of(ChannelView channel) {
        Map<String, Double> values = rates(channel.messageStats(), Counter.values());
        values.put("messages_unacknowledged", level(channel.unacked()));
        values.put("messages_unconfirmed", level(channel.unconfirmed()));
        return new CurrentValues(values);
    }

    public static CurrentValues of(NodeView node) {
        NodeFigures stats = node.figures();
        return new CurrentValues(Map.of(
                "mem_used",
                level(stats == null ? null : stats.memoryUsed()),
                "disk_free",
                level(stats == null ? null : stats.diskFree())));
    }

    private static Map<String, Double> rates(@Nullable MessageStats stats, Counter... counters) {
        Map<String, Double> rates = new HashMap<>();
        for (Counter counter : counters) {
            rates.put(counter.word(), stats == null ? 0 : stats.perSecond(counter));
        }
        return rates;
    }

    private static double level(@Nullable Long value) {
        return value == null ? Double.NaN : value.doubleValue();
    }

    private static double bytesPerSecond(@Nullable Rate rate) {
        return rate == null ? Double.NaN : (double) Math.round(rate.rate());
    }
}
