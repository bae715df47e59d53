package io.leveret.node.server;

import io.leveret.node.control.problems.BacklogProblems;
import io.leveret.node.control.problems.DiscardProblems;
import io.leveret.node.control.problems.ProblemCollector;
import io.leveret.node.runtime.NodeClock;

/** Registers the sources of the list of problems. */
final class ProblemSources {
    private ProblemSources() {}

    static void register(BrokerComponents broker) {
        ProblemCollector problems = broker.problems;
        addNodeSources(broker, problems);
        addFlowSources(broker, problems);
        addRemovalSources(broker, problems);
    }

    private static void addNodeSources(BrokerComponents broker, ProblemCollector problems) {
        // Alarms, certificates, backends, replicas and bridges.
    }

    private static void addFlowSources(BrokerComponents broker, ProblemCollector problems) {
        NodeClock clock = broker.deps.clock();
        problems.addLocal(new BacklogProblems(broker.clusterView(broker.newPeerClient()), clock));
        problems.addClusterWide(new DiscardProblems(broker.discards, broker.deps.store()::image, clock));
    }

    private static void addRemovalSources(BrokerComponents broker, ProblemCollector problems) {
        // Purges and deletions.
    }
}
