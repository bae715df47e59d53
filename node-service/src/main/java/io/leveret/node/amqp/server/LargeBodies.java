package io.leveret.node.amqp.server;

import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

/**
 * Grants memory for the large message bodies that all connections of a node receive, from a body's header until it is
 * published.
 *
 * <pre>
 * claimed ──(there is memory, or no other large body)──► granted ──► released
 *   └──(may not wait · no memory for {@link #WAIT_NANOS_MAX})──► refused
 * </pre>
 *
 * Claims are granted in the order they came. A body that is larger than the whole bound is granted alone. Publishes
 * that their queues have not answered yet count, too. Owned by one executor; other threads hand their calls over to it.
 */
final class LargeBodies {
    static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int LOOKS_MAX = (int) (WAIT_NANOS_MAX / LOOK_NANOS);

    private final long bytesMax;
    private final PublishBacklog intake;
    private final SerialExecutor executor;
    private final ArrayDeque<Claim> waiting = new ArrayDeque<>();
    private long granted;
    private boolean isLooking;

    LargeBodies(long bytesMax, PublishBacklog intake, SerialExecutor executor) {
        this.bytesMax = bytesMax;
        this.intake = intake;
        this.executor = executor;
    }

    /**
     * Hears the decision on its claim, once, on its own executor. That is after {@link LargeBodies#claim} has returned,
     * and possibly after the claim was released.
     */
    interface Claimant {
        SerialExecutor executor();

        void granted();

        void refused();
    }

    /**
     * Claims memory for a body. Any thread.
     *
     * @param mayWait false: the claim is refused when there is no memory at once
     */
    Claim claim(long bytes, boolean mayWait, Claimant claimant) {
        Claim claim = new Claim(bytes, claimant);
        executor.run(() -> {
            if (waiting.isEmpty() && hasMemoryFor(bytes)) {
                claim.grant();
            } else if (mayWait) {
                waiting.add(claim);
                look();
            } else {
                claim.refuse();
            }
        });
        return claim;
    }

    private boolean hasMemoryFor(long bytes) {
        long taken = granted + intake.bytes();
        return taken + bytes <= bytesMax || (granted == 0 && taken <= bytesMax / 2);
    }

    /**
     * Answers to publishes free memory without a notice to this class, so it looks for free memory while a claim waits.
     */
    private void look() {
        if (!isLooking && !waiting.isEmpty()) {
            isLooking = true;
            executor.schedule(
                    () -> {
                        isLooking = false;
                        serve();
                        look();
                    },
                    LOOK_NANOS);
        }
    }

    private void serve() {
        while (!waiting.isEmpty() && hasMemoryFor(waiting.element().bytes)) {
            waiting.remove().grant();
        }
        for (Iterator<Claim> each = waiting.iterator(); each.hasNext(); ) {
            Claim claim = each.next();
            if (++claim.looks > LOOKS_MAX) {
                each.remove();
                claim.refuse();
            }
        }
    }

    /** The memory for one body. */
    final class Claim {
        private final long bytes;
        private final Claimant claimant;
        private int looks;
        private boolean isGranted;
        private boolean isReleased;

        private Claim(long bytes, Claimant claimant) {
            this.bytes = bytes;
            this.claimant = claimant;
        }

        private void grant() {
            if (!isReleased) {
                isGranted = true;
                granted += bytes;
                claimant.executor().execute(claimant::granted);
            }
        }

        private void refuse() {
            claimant.executor().execute(claimant::refused);
        }

        /** Ends the claim. Any thread; any number of times. */
        void release() {
            executor.run(() -> {
                if (!isReleased) {
                    isReleased = true;
                    waiting.remove(this);
                    if (isGranted) {
                        granted -= bytes;
                        serve();
                    }
                }
            });
        }
    }
}
