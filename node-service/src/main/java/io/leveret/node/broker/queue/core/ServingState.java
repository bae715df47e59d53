package io.leveret.node.broker.queue.core;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;

/**
 * The reasons for which a queue's leader holds back, and what each of them forbids. Any number may apply. Each is set by
 * the component that knows it, and all others ask {@link #allows} instead of keeping a copy.
 *
 * <pre>
 *             publish accept consume deliver credit get expire dead-letter idle restore copy compact delete auto-delete join
 * UNOPENED    .       .      .       .       .      .   .      x           .    .       x    .       x      .           .
 * CLAIMS      .       .      .       x       .      x   x      x           .    .       .    .       .      .           .
 * INDEXING    .       .      .       .       .      .   .      .           .    x       .    x       .      .           .
 * NO_MAJORITY x       .      .       x       .      x   x      x           x    x       x    x       x      .           .
 * PAUSED      .       .      .       x       x      .   .      .           x    .       .    .       .      .           .
 * SWITCHOVER  .       .      .       x       .      x   x      x           x    x       .    x       .      x           .
 * PASSIVE     x       .      .       x       .      x   x      x           x    x       .    x       .      x           .
 * MOVING      .       .      .       x       .      x   x      x           x    .       .    .       .      .           .
 * HANDOVER    x       .      .       .       .      .   .      .           .    x       x    x       .      .           .
 * SHUTDOWN    .       .      .       x       .      x   x      x           x    .       .    .       .      .           .
 * SHEDDING    .       x      .       .       .      .   .      .           .    .       .    .       .      .           .
 * FENCED      x       .      x       .       .      .   .      .           .    x       .    .       x      .           x
 * DELETING    .       .      x       .       .      .   .      .           .    x       .    .       .      .           .
 * CLOSED      x       x      x       x       x      x   x      x           x    x       x    x       x      x           x
 * </pre>
 *
 * Owned by the queue's executor.
 */
public final class ServingState {
    /** Why a leader holds back. */
    public enum Reason {
        /** The metadata has not recorded this epoch as opened. */
        UNOPENED,
        /** The consumers of the last leader may still claim their messages. */
        CLAIMS,
        /** A compacted queue is reading its messages into its index. */
        INDEXING,
        /** The node has no Raft majority, so another node may already lead the queue. */
        NO_MAJORITY,
        /** An operator has paused deliveries to clients. */
        PAUSED,
        /** The vhost is yielding to its passive cluster, and only completes the publishes and acks in flight. */
        SWITCHOVER,
        /** The queue is a copy, which only cross-cluster replication modifies. */
        PASSIVE,
        /** A planned move is in progress, or its cancellation is not committed yet. */
        MOVING,
        /** A planned move is also announced, so the log must come to rest. */
        HANDOVER,
        /** The node is stopping, and has recorded the delivered ids for its next start. */
        SHUTDOWN,
        /** The publish that is being handled has waited beyond its deadline. */
        SHEDDING,
        /** The conditions of a deletion are checked, and must hold until it is applied or refused. */
        FENCED,
        /** The deletion of the unused queue is proposed. Consumers and restores count as use, but publishes do not. */
        DELETING,
        /** The leadership has ended. */
        CLOSED
    }

    /** What a leader may be forbidden to do. */
    public enum Operation {
        /** Handle a request from a publisher's node. If forbidden, that node keeps the request and resends it. */
        PUBLISH(mask(Reason.NO_MAJORITY, Reason.PASSIVE, Reason.HANDOVER, Reason.FENCED)),
        /** Store a publish that is not a duplicate. If forbidden, it is nacked. */
        ACCEPT(mask(Reason.SHEDDING)),
        /** Open a subscription. */
        CONSUME(mask(Reason.FENCED, Reason.DELETING)),
        /** Deliver to consumers. */
        DELIVER(STOPPED | mask(Reason.CLAIMS, Reason.PAUSED)),
        /** Count what clients could take. If forbidden, it does not extend a length limit, and their gets are empty. */
        CREDIT(mask(Reason.PAUSED)),
        /** Serve gets, and take messages for a move. If forbidden, both wait. */
        GET(STOPPED | mask(Reason.CLAIMS)),
        /** Release retries, and remove expired and overflowing messages. Deliveries and dead letters also need this. */
        EXPIRE(STOPPED | mask(Reason.CLAIMS)),
        /** Send dead letters to their targets. */
        DEAD_LETTER(STOPPED | mask(Reason.UNOPENED, Reason.CLAIMS)),
        /** Count time without consumers or progress, for x-expires and diagnoses. The count restarts afterwards. */
        IDLE(STOPPED | mask(Reason.PAUSED)),
        /** Append messages from a backup. */
        RESTORE(READ_ONLY | mask(Reason.FENCED, Reason.DELETING)),
        /** Handle a request of cross-cluster replication. */
        COPY(mask(Reason.UNOPENED, Reason.NO_MAJORITY, Reason.HANDOVER)),
        /** Write to a compacted queue other than by a publish. */
        COMPACT(READ_ONLY),
        /** Decide a deletion that has conditions. */
        DELETE(mask(Reason.UNOPENED, Reason.NO_MAJORITY, Reason.FENCED)),
        /** Delete the queue because its last consumer has left. */
        AUTO_DELETE(mask(Reason.SWITCHOVER, Reason.PASSIVE)),
        /** Add a mirror to the in-sync set. That would hide from a pending deletion that its messages were merged. */
        JOIN(mask(Reason.FENCED));

        private final int forbiddenBy;

        Operation(int forbiddenBy) {
            this.forbiddenBy = forbiddenBy | mask(Reason.CLOSED);
        }
    }

    private static final int STOPPED =
            mask(Reason.NO_MAJORITY, Reason.SWITCHOVER, Reason.PASSIVE, Reason.MOVING, Reason.SHUTDOWN);
    private static final int READ_ONLY =
            mask(Reason.INDEXING, Reason.NO_MAJORITY, Reason.SWITCHOVER, Reason.PASSIVE, Reason.HANDOVER);

    private final Map<Operation, Runnable> listeners = new EnumMap<>(Operation.class);
    private int reasons;

    private static int mask(Reason... reasons) {
        return Arrays.stream(reasons).mapToInt(reason -> 1 << reason.ordinal()).sum();
    }

    public boolean allows(Operation operation) {
        return (reasons & operation.forbiddenBy) == 0;
    }

    public boolean has(Reason reason) {
        return (reasons & (1 << reason.ordinal())) != 0;
    }

    /** Adds or removes a reason. Idempotent. */
    public void set(Reason reason, boolean applies) {
        int before = reasons;
        reasons = applies ? before | (1 << reason.ordinal()) : before & ~(1 << reason.ordinal());
        listeners.forEach((operation, listener) -> {
            if (allows(operation) != ((before & operation.forbiddenBy) == 0)) {
                listener.run();
            }
        });
    }

    /** Runs the listener whenever the operation becomes allowed or forbidden. It must not set a reason. */
    public void watch(Operation operation, Runnable listener) {
        listeners.merge(operation, listener, (first, second) -> () -> {
            first.run();
            second.run();
        });
    }
}
