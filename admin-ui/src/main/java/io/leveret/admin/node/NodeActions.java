package io.leveret.admin.node;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.CommandResponse;
import io.leveret.admin.history.StatisticsSampler;
import io.leveret.admin.web.chart.QueueChartHistory;
import io.leveret.model.api.NodeOperations;
import org.springframework.stereotype.Component;

/** Resets the statistics of all nodes, for the API and the management UI. */
@Component
class NodeActions {
    private final BrokerCommands commands;
    private final StatisticsSampler sampler;
    private final QueueChartHistory queueCharts;

    NodeActions(BrokerCommands commands, StatisticsSampler sampler, QueueChartHistory queueCharts) {
        this.commands = commands;
        this.sampler = sampler;
        this.queueCharts = queueCharts;
    }

    /** Resets the statistics of all nodes, and deletes the locally stored chart samples. */
    CommandResponse resetStats() {
        CommandResponse result = commands.apply(NodeOperations.RESET_ALL_STATS.at());
        sampler.deleteAll();
        queueCharts.clear();
        return result;
    }
}
