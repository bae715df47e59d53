package io.leveret.system.effects;

import io.leveret.system.effects.Topology.Edit;
import java.util.List;
import java.util.Optional;

/**
 * A change to a vhost, independent of the entry point that makes it.
 *
 * @param busyQueues the queues with consumers or messages, which pruning keeps
 */
record Change(Topology before, List<Edit> edits, List<String> busyQueues) {
    static final String PRUNED_KINDS = "policies,operator_policies,queues,bindings,exchanges";

    Topology after() {
        return before.with(edits);
    }

    Optional<Edit> onlyEdit() {
        return edits.size() == 1 ? Optional.of(edits.get(0)) : Optional.empty();
    }

    boolean canBePlanned() {
        List<String> remaining = after().queueNames();
        return before.queueNames().stream().filter(busyQueues::contains).allMatch(remaining::contains);
    }

    boolean canBeImported() {
        return edits.stream().noneMatch(Edit::isDeletion);
    }
}
