package io.leveret.node.amqp.server;

import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the memory for medium bodies on all connections of a node, from a body's header until its publish is answered.
 * {@link PublishBacklog} allows every connection one publish, so a burst of many could fill the heap before the alarm is set.
 *
 * <p>Bodies are admitted in the order they came, and never refused. They count for {@link #COUNTED_NANOS} at most, so that a
 * slow client or a queue without a leader does not stop the others. Any thread.
 */
final class MediumBodies {
    static final long COUNTED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long bytesMax;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long counted;

    MediumBodies(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    private record Waiting(int bytes, SerialExecutor executor, Runnable admitted) {}

    private synchronized boolean take(Waiting body) {
        if (waiting.isEmpty() && fits(body)) {
            counted += body.bytes;
            return true;
        }
        waiting.add(body);
        return false;
    }

    private synchronized void giveBack(long bytes) {
        counted -= bytes;
        while (!waiting.isEmpty() && fits(waiting.element())) {
            Waiting body = waiting.remove();
            counted += body.bytes;
            body.executor.execute(body.admitted);
        }
    }

    private boolean fits(Waiting body) {
        return counted == 0 || counted + body.bytes <= bytesMax;
    }

    /** The part of one connection. Used on the connection's event loop. */
    final class Share {
        private final SerialExecutor executor;
        private long own;
        private boolean isTimed;

        Share(SerialExecutor executor) {
            this.executor = executor;
        }

        /** @return true if the body is admitted at once; otherwise {@code later} runs when it is */
        boolean admit(int bytes, Runnable later) {
            boolean isAdmitted = take(new Waiting(bytes, executor, () -> {
                count(bytes);
                later.run();
            }));
            if (isAdmitted) {
                count(bytes);
            }
            return isAdmitted;
        }

        private void count(int bytes) {
            own += bytes;
            if (!isTimed) {
                isTimed = true;
                executor.schedule(
                        () -> {
                            isTimed = false;
                            keep(0);
                        },
                        COUNTED_NANOS);
            }
        }

        /** Gives back what is counted beyond the bytes that the connection still holds. */
        void keep(long bytes) {
            if (own > bytes) {
                giveBack(own - bytes);
                own = bytes;
            }
        }
    }
}
