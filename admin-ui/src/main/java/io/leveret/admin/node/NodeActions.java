package io.leveret.admin.node;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.CommandResponse;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.admin.history.StatisticsSampler;
import io.leveret.admin.web.chart.QueueChartHistory;
import org.springframework.stereotype.Component;

/** Drains and revives nodes and resets statistics, for the API and the management UI. */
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

    static ControlPath maintenancePath(String node) {
        return ControlPath.of("nodes", node, "maintenance");
    }

    CommandResponse drain(String node) {
        return commands.apply(Mutation.action("drain", subject(node), "PUT", maintenancePath(node), null));
    }

    CommandResponse revive(String node) {
        return commands.apply(Mutation.action("revive", subject(node), "DELETE", maintenancePath(node), null));
    }

    CommandResponse resetStats(String node) {
        return commands.apply(Mutation.action(
                "reset the statistics of", subject(node), "DELETE", ControlPath.of("reset", node), null));
    }

    /** Resets the statistics of all nodes, and deletes the locally stored chart samples. */
    CommandResponse resetStats() {
        Mutation.Subject subject = new Mutation.Subject("statistics", "", "of all nodes", null);
        CommandResponse result =
                commands.apply(Mutation.action("reset", subject, "DELETE", ControlPath.of("reset"), null));
        sampler.deleteAll();
        queueCharts.clear();
        return result;
    }

    private static Mutation.Subject subject(String node) {
        return new Mutation.Subject("node", "", node, null);
    }
}
