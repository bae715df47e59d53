package io.leveret.admin.node;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.CommandResponse;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.admin.history.StatisticsSampler;
import org.springframework.stereotype.Component;

/** Drains and revives nodes and resets statistics, for the API and the management UI. */
@Component
class NodeActions {
    private final BrokerCommands commands;
    private final StatisticsSampler statistics;

    NodeActions(BrokerCommands commands, StatisticsSampler statistics) {
        this.commands = commands;
        this.statistics = statistics;
    }

    static ControlPath maintenance(String node) {
        return ControlPath.of("nodes", node, "maintenance");
    }

    CommandResponse drain(String node) {
        return commands.apply(Mutation.act("drain", subject(node), "PUT", maintenance(node), null));
    }

    CommandResponse revive(String node) {
        return commands.apply(Mutation.act("revive", subject(node), "DELETE", maintenance(node), null));
    }

    CommandResponse resetStatistics(String node) {
        return commands.apply(
                Mutation.act("reset the statistics of", subject(node), "DELETE", ControlPath.of("reset", node), null));
    }

    /** Resets all nodes, and the charts that this admin keeps. */
    CommandResponse resetStatistics() {
        Mutation.Subject all = new Mutation.Subject("statistics", "", "of all nodes", null);
        CommandResponse answer = commands.apply(Mutation.act("reset", all, "DELETE", ControlPath.of("reset"), null));
        statistics.forget();
        return answer;
    }

    private static Mutation.Subject subject(String node) {
        return new Mutation.Subject("node", "", node, null);
    }
}
