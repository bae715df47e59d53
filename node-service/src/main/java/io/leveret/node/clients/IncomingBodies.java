package io.leveret.node.clients;

import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The message bodies that one connection is receiving. A body that is not small needs memory of the {@link MessagePool}, and
 * the connection is not read while it waits for that. Used on the connection's event loop.
 *
 * <p>A body cannot wait while another has its memory and is incomplete, because the frames of that one come over the same
 * socket. Only the first large one can, for the overdraft. Bodies up to {@link #USUAL_BODY_BYTES} are never refused while they have {@link #USUAL_BYTES_MAX} together.
 */
public final class IncomingBodies {
    static final int USUAL_BODY_BYTES = 1 << 20;
    static final long USUAL_BYTES_MAX = 8L << 20;
    static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final PublishWindow window;
    private final SerialExecutor executor;
    private final ReadingGate reading;
    private final ArrayDeque<Claim> undecided = new ArrayDeque<>();
    private @Nullable Claim waiting;
    /** The granted claims that are not released. */
    private int incomplete;

    private int largeIncomplete;

    private long usualBytes;

    public IncomingBodies(PublishWindow window, SerialExecutor executor, ReadingGate reading) {
        this.window = window;
        this.executor = executor;
        this.reading = reading;
    }

    /** Is told once whether a body may be received; not after the reservation was released. */
    public interface BodyListener {
        /** There is memory for the whole body. */
        void bodyGranted();

        /** The node has no memory for the body at present. */
        void bodyRefused();
    }

    /** The memory for one body. */
    @FunctionalInterface
    public interface Reservation {
        /** Reserves nothing. */
        Reservation NONE = () -> {};

        /** Called once. */
        void release();
    }

    /**
     * Reserves memory for a body whose header has arrived.
     *
     * @param listener may hear of a grant before this returns
     * @return to be released when the body is complete, or will not be received
     */
    public Reservation reserve(int bytes, BodyListener listener) {
        boolean isUsual = bytes <= USUAL_BODY_BYTES && usualBytes + bytes <= USUAL_BYTES_MAX;
        usualBytes += isUsual ? bytes : 0;
        if (isUsual && bytes <= MessagePool.SMALL_BYTES) {
            listener.bodyGranted();
            return () -> usualBytes -= bytes;
        }
        Claim claim = new Claim(bytes, isUsual, listener);
        undecided.add(claim);
        decide();
        return claim;
    }

    /** Decides claims in their order, until one must wait. */
    private void decide() {
        while (waiting == null && !undecided.isEmpty()) {
            undecided.remove().ask();
        }
        reading.awaitMemory(waiting != null);
    }

    private final class Claim implements Reservation {
        private final MessagePool.Share share = window.share();
        private final int bytes;
        private final boolean isUsual;
        private final BodyListener listener;
        private Cancellable timeout = () -> {};
        private boolean isGranted;
        private boolean isReleased;

        Claim(int bytes, boolean isUsual, BodyListener listener) {
            this.bytes = bytes;
            this.isUsual = isUsual;
            this.listener = listener;
        }

        void ask() {
            if (incomplete == 0 || (!isUsual && largeIncomplete == 0 && !share.isOverdrawn())) {
                if (share.claim(bytes, () -> executor.execute(this::grantedLater))) {
                    granted();
                } else {
                    waiting = this;
                    timeout = isUsual ? timeout : executor.schedule(this::giveUp, WAIT_NANOS_MAX);
                }
            } else if (isUsual) {
                share.take(bytes);
                granted();
            } else if (share.takeOrRefuse(bytes, false)) {
                granted();
            } else {
                executor.execute(this::refused);
            }
        }

        private void granted() {
            window.receiving(bytes);
            if (isReleased) {
                window.received(bytes);
                window.settle();
            } else {
                isGranted = true;
                incomplete++;
                largeIncomplete += isUsual ? 0 : 1;
                listener.bodyGranted();
            }
        }

        private void grantedLater() {
            granted();
            endWait();
        }

        private void endWait() {
            timeout.cancel();
            waiting = null;
            decide();
        }

        private void giveUp() {
            if (share.withdraw()) {
                endWait();
                refused();
            }
        }

        private void refused() {
            if (!isReleased) {
                listener.bodyRefused();
            }
        }

        @Override
        public void release() {
            isReleased = true;
            undecided.remove(this);
            usualBytes -= isUsual ? bytes : 0;
            if (isGranted) {
                incomplete--;
                largeIncomplete -= isUsual ? 0 : 1;
                window.received(bytes);
            } else if (waiting == this && share.withdraw()) {
                endWait();
            }
        }
    }
}
