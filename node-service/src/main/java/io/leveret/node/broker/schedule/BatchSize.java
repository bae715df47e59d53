package io.leveret.node.broker.schedule;

import io.leveret.node.broker.definitions.ChangeCodec;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.message.RecordWriter;
import java.util.List;

/**
 * The size of some changes, which decides whether they can form one metadata command. A command is bounded, because
 * failovers wait behind it in the Raft log.
 *
 * @param policies how many of the changes concern policies, which only count by their bytes
 * @param queues how many of the changes declare a queue
 * @param bindings how many of the changes add a binding
 * @param routes how many of the changes declare an exchange, or add or remove a binding
 */
record BatchSize(int changes, int policies, int queues, int bindings, int routes, long bytes) {
    static final BatchSize ZERO = new BatchSize(0, 0, 0, 0, 0, 0);

    static final int MAX_QUEUES = 256;
    static final int MAX_OBJECTS = 1024;

    /** Allowance for the names of a new queue's nodes, which the proposer adds. */
    private static final int PLACEMENT_BYTES = 1024;

    /** Allowance for the tags of the command, and for the name of a passive vhost. */
    private static final int ENVELOPE_BYTES = 264;

    static BatchSize of(List<DefinitionChange> changes) {
        return changes.stream().map(BatchSize::of).reduce(ZERO, BatchSize::plus);
    }

    private static BatchSize of(DefinitionChange change) {
        RecordWriter out = new RecordWriter();
        ChangeCodec.write(out, change);
        boolean isQueue = change instanceof DefinitionChange.DeclareQueue;
        boolean isBinding = change instanceof DefinitionChange.Bind;
        boolean isRoute = isBinding
                || change instanceof DefinitionChange.DeclareExchange
                || change instanceof DefinitionChange.Unbind;
        return new BatchSize(
                1,
                Phase.isPolicyChange(change) ? 1 : 0,
                isQueue ? 1 : 0,
                isBinding ? 1 : 0,
                isRoute ? 1 : 0,
                (long) out.toByteArray().length + ENVELOPE_BYTES + (isQueue ? PLACEMENT_BYTES : 0));
    }

    BatchSize plus(BatchSize other) {
        return new BatchSize(
                changes + other.changes,
                policies + other.policies,
                queues + other.queues,
                bindings + other.bindings,
                routes + other.routes,
                bytes + other.bytes);
    }

    /** Whether all nodes of a cluster with these feature flags can apply the changes as one command. */
    boolean fits(DefinitionsImage image) {
        if (changes <= 1) {
            return true;
        }
        boolean isMisreadByOlderNodes = bindings > 0 && queues == 0 && changes > routes;
        return image.isEnabled(isMisreadByOlderNodes ? Feature.DEFINITION_BATCHES : Feature.DECLARATION_BATCHES)
                && queues <= MAX_QUEUES
                && changes - policies <= MAX_OBJECTS
                && bytes <= DefinitionChange.ReplacePolicies.MAX_BYTES;
    }
}
