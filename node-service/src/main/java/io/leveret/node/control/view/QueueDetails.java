package io.leveret.node.control.view;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.leveret.model.view.ChannelView.ExchangeReference;
import io.leveret.model.view.ChannelView.Publishing;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.QueueTraffic;
import io.leveret.model.view.QueueView;
import io.leveret.node.metrics.NodeReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The API response for a single queue: its state and its traffic statistics, flattened into one JSON object. */
public record QueueDetails(
        @JsonUnwrapped QueueView queue, @JsonUnwrapped QueueTraffic traffic) {
    /** Aggregates the queue's traffic from the reports of all nodes. */
    public static QueueDetails of(QueueView queue, List<NodeReport> reports) {
        Map<ExchangeReference, MessageStats> byExchange = new LinkedHashMap<>();
        List<QueueTraffic.Deliveries> deliveries = new ArrayList<>();
        for (NodeReport report : reports) {
            QueueTraffic traffic = report.traffic();
            if (traffic != null) {
                deliveries.addAll(traffic.deliveries());
                for (Publishing publishing : traffic.incoming()) {
                    byExchange.merge(publishing.exchange(), publishing.stats(), (a, b) -> Totals.sum(List.of(a, b)));
                }
            }
        }
        List<Publishing> incoming = new ArrayList<>();
        byExchange.forEach((exchange, stats) -> incoming.add(new Publishing(exchange, stats)));
        return new QueueDetails(queue, new QueueTraffic(incoming, deliveries));
    }
}
