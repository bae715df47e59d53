package io.leveret.node.broker.discard;

import io.leveret.model.VhostName;
import java.util.List;
import java.util.Set;

/** The whole cluster's discards of the last hour, as far as this node knows them. Thread-safe. */
@FunctionalInterface
public interface DiscardHistory {
    /**
     * @param totals one per object and reason, in any order, including those that are silenced or acknowledged
     * @param incompleteVhosts the vhosts of which smaller totals were omitted, because the log was full
     */
    record Snapshot(List<DiscardTotal> totals, Set<VhostName> incompleteVhosts) {}

    /** Must not be called on an event loop. */
    Snapshot recent();
}
