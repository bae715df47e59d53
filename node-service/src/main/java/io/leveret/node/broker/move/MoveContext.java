package io.leveret.node.broker.move;

import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.Executor;

/** The resources of one move. {@code executor} owns its state, and {@code worker} applies its filter. */
record MoveContext(SerialExecutor executor, Executor worker, MessagePool.Share memory, NodeClock clock) {
    static final String NO_MEMORY = "other moves, restores and replication links hold all memory for such jobs";
}
