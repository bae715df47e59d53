package io.leveret.node.server;

import io.leveret.node.control.problems.ProblemCollector;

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
        // Diagnoses and discards.
    }

    private static void addRemovalSources(BrokerComponents broker, ProblemCollector problems) {
        // Purges and deletions.
    }
}
