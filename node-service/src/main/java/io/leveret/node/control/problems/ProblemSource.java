package io.leveret.node.control.problems;

import java.util.List;

/** Finds the current problems of some kinds. */
@FunctionalInterface
public interface ProblemSource {
    /**
     * Returns a finding for each affected object of every vhost, except those that are silenced. Called only on demand,
     * by one thread at a time, which is never an event loop. It may wait briefly for this node's loops, but not for
     * another node, Raft or the disk. If it throws, the list names this node as unknown.
     */
    List<Finding> find();
}
