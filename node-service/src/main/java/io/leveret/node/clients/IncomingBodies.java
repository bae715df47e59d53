package io.leveret.node.clients;

import io.leveret.node.broker.vhost.PublishMemory;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.MessagePool.Use;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reserves memory for the message bodies that one connection is receiving. A body above {@link MessagePool#SMALL_BYTES}
 * needs memory from the pool, and the socket is not read while it waits. A body for a queue without a responsive leader
 * is charged to {@link Use#STALLED}. Used on the connection's event loop.
 *
 * <p>A body must not wait while another one is incomplete, because the rest of that body arrives on the same socket.
 * Only the first large body may wait, as the pool eventually admits it over the limit. Bodies up to
 * {@link #MAX_REGULAR_BODY_BYTES} are never refused while their total is within {@link #MAX_REGULAR_TOTAL_BYTES}.
 *
 * <p>While other publishers wait for memory, a client that has stopped sending loses its reservations. A slow client,
 * or one that the node is not reading, keeps them, but they move to {@link Use#STALLED}. If that quota is full, a slow
 * client eventually times out.
 */
public final class IncomingBodies {
    static final int MAX_REGULAR_BODY_BYTES = 1 << 20;
    static final long MAX_REGULAR_TOTAL_BYTES = 8L << 20;
    static final int MAX_WAIT_SECONDS = 30;

    /** A client counts as stopped if it sends less than {@link #MIN_PROGRESS_BYTES} of body data in this time. */
    static final int PROGRESS_TIMEOUT_SECONDS = 5;

    /** The size of one TLS record, which is the smallest progress visible on every transport. */
    static final int MIN_PROGRESS_BYTES = 16 << 10;

    /** An upload that takes this long counts as slow. */
    static final int SLOW_UPLOAD_SECONDS = 2;

    /**
     * How long a slow upload may hold memory that other publishers need, if it cannot move to the {@link Use#STALLED}
     * quota. Must be less than {@link #MAX_WAIT_SECONDS}.
     */
    static final int MAX_BLOCKING_SECONDS = 20;

    /** Interval between progress checks. Timeouts count checks, so a JVM pause is not blamed on the client. */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MessagePool pool;
    private final PublishMemory memory;
    private final SerialExecutor executor;
    private final ReadingGate gate;
    private final ArrayDeque<Claim> pendingClaims = new ArrayDeque<>(0);
    private final List<Claim> incompleteClaims = new ArrayList<>();
    private @Nullable Claim waitingClaim;
    private int largeIncompleteCount;
    private long regularBytes;

    private boolean isCheckScheduled;
    private long receivedBytes;
    private int bufferedBytes;
    private long bytesAtLastProgress;
    private long stopsAtLastCheck;
    private int secondsWithoutProgress;

    public IncomingBodies(PublishWindow window, SerialExecutor executor, ReadingGate gate) {
        this.pool = window.pool();
        this.memory = window.memory();
        this.executor = executor;
        this.gate = gate;
    }

    /** Notified of the outcome of one body's memory reservation, until the reservation is released. */
    public interface BodyListener {
        /** Whether the message would currently be routed to a queue without a responsive leader. */
        boolean isDestinationStalled();

        /** Called when memory for the whole body has been reserved. */
        void onBodyGranted();

        /** Called when the node currently has no memory for the body. */
        void onBodyRefused();

        /** Called when the upload stalls or is too slow. The listener must release the memory and report the reason. */
        void onBodyTimedOut(String reason);
    }

    /** The memory reserved for one body. */
    @FunctionalInterface
    public interface Reservation {
        /** A no-op reservation. */
        Reservation NONE = () -> {};

        /** Called when more bytes of the body have arrived. */
        default void onReceived(int bytes) {}

        /** Releases the memory. Must be called exactly once. */
        void release();
    }

    /**
     * Reserves memory for a body whose header has arrived. The listener may be notified before this returns. The
     * reservation must be released when the body is complete or abandoned.
     */
    public Reservation reserve(int bytes, BodyListener listener) {
        boolean isRegular = bytes <= MAX_REGULAR_BODY_BYTES && regularBytes + bytes <= MAX_REGULAR_TOTAL_BYTES;
        regularBytes += isRegular ? bytes : 0;
        if (isRegular && bytes <= MessagePool.SMALL_BYTES) {
            listener.onBodyGranted();
            return () -> regularBytes -= bytes;
        }
        Claim claim = new Claim(bytes, isRegular, listener);
        pendingClaims.add(claim);
        processClaims();
        scheduleCheck();
        return claim;
    }

    /** Records how much of an incomplete frame has arrived, so that a large, slow frame counts as progress. */
    public void onRead(int incompleteFrameBytes) {
        bufferedBytes = incompleteFrameBytes;
    }

    boolean isReceiving() {
        return !incompleteClaims.isEmpty();
    }

    /** Processes the pending memory requests in order, until one has to wait. */
    private void processClaims() {
        while (waitingClaim == null && !pendingClaims.isEmpty()) {
            pendingClaims.remove().requestMemory();
        }
        gate.setBodyWaiting(waitingClaim != null);
    }

    private void scheduleCheck() {
        if (!isCheckScheduled && (waitingClaim != null || !incompleteClaims.isEmpty())) {
            isCheckScheduled = true;
            executor.schedule(this::check, CHECK_NANOS);
        }
    }

    private void check() {
        isCheckScheduled = false;
        long progress = receivedBytes + bufferedBytes;
        boolean wasReadThroughout = gate.isReading() && gate.stopCount() == stopsAtLastCheck;
        stopsAtLastCheck = gate.stopCount();
        if (!wasReadThroughout || progress - bytesAtLastProgress >= MIN_PROGRESS_BYTES) {
            bytesAtLastProgress = progress;
            secondsWithoutProgress = 0;
        } else {
            secondsWithoutProgress++;
        }
        List.copyOf(incompleteClaims).forEach(claim -> claim.checkProgress(wasReadThroughout));
        if (waitingClaim != null) {
            waitingClaim.checkWait();
        }
        memory.syncWithPool();
        scheduleCheck();
    }

    private final class Claim implements Reservation {
        private final int bytes;
        private final boolean isRegular;
        private final BodyListener listener;
        private boolean isStalled;
        /** Seconds spent waiting for memory or, once it is granted, receiving the body. */
        private int elapsedSeconds;

        private int secondsBlocking;
        private boolean isReleased;

        Claim(int bytes, boolean isRegular, BodyListener listener) {
            this.bytes = bytes;
            this.isRegular = isRegular;
            this.listener = listener;
        }

        private MessagePool.Share share() {
            return memory.bodyShare(isStalled);
        }

        void requestMemory() {
            isStalled = listener.isDestinationStalled();
            if (incompleteClaims.isEmpty() || (!isRegular && largeIncompleteCount == 0 && !share().isOverdrawn())) {
                if (share().claim(bytes, () -> executor.execute(this::onGrantedAfterWait))) {
                    onGranted();
                } else {
                    waitingClaim = this;
                }
            } else if (isRegular) {
                share().forceAcquire(bytes);
                onGranted();
            } else if (share().acquireOrRefuse(bytes, false)) {
                onGranted();
            } else if (isStalled && memory.bodyShare(false).acquireOrRefuse(bytes, false)) {
                isStalled = false;
                onGranted();
            } else {
                executor.execute(this::notifyRefused);
            }
        }

        private void onGranted() {
            memory.onBodyReserved(bytes, isStalled);
            if (isReleased) {
                memory.releaseBody(bytes, isStalled);
                memory.syncWithPool();
                return;
            }
            if (incompleteClaims.isEmpty()) {
                bytesAtLastProgress = receivedBytes;
                secondsWithoutProgress = 0;
            }
            elapsedSeconds = 0;
            incompleteClaims.add(this);
            largeIncompleteCount += isRegular ? 0 : 1;
            listener.onBodyGranted();
        }

        /**
         * Called when memory is granted after a wait. If the destination queue has stalled meanwhile, requests the
         * memory from the quota for stalled queues instead, so that it does not block other publishers.
         */
        private void onGrantedAfterWait() {
            if (!isReleased && !isStalled && listener.isDestinationStalled()) {
                share().release(bytes);
                pendingClaims.addFirst(this);
            } else {
                onGranted();
            }
            endWait();
        }

        private void endWait() {
            waitingClaim = null;
            processClaims();
        }

        void checkWait() {
            if (isReleased) {
                return;
            }
            if (++elapsedSeconds >= MAX_WAIT_SECONDS && !isRegular) {
                if (share().cancelClaim()) {
                    endWait();
                    notifyRefused();
                }
            } else if (listener.isDestinationStalled() != isStalled && share().cancelClaim()) {
                pendingClaims.addFirst(this);
                endWait();
            }
        }

        void checkProgress(boolean wasRead) {
            elapsedSeconds++;
            if (isReleased || !(pool.hasWaiters(Use.PUBLISHES) || (isStalled && pool.hasWaiters(Use.STALLED)))) {
                return;
            }
            if (secondsWithoutProgress >= PROGRESS_TIMEOUT_SECONDS) {
                timeOut("less than " + MIN_PROGRESS_BYTES + " bytes arrived in " + secondsWithoutProgress);
            } else if (elapsedSeconds >= SLOW_UPLOAD_SECONDS && !isStalled) {
                isStalled = secondsWithoutProgress == 0 && memory.moveBodyToStalled(bytes);
                secondsBlocking += wasRead && !isStalled ? 1 : 0;
                if (secondsBlocking >= MAX_BLOCKING_SECONDS) {
                    timeOut("it remained incomplete for " + secondsBlocking);
                }
            }
        }

        /** Times out the upload. {@code cause} must end with a number of seconds; the unit is appended here. */
        private void timeOut(String cause) {
            listener.onBodyTimedOut("timed out waiting for the rest of a message body of " + bytes + " bytes: " + cause
                    + " s while other publishers waited for memory");
        }

        private void notifyRefused() {
            if (!isReleased) {
                listener.onBodyRefused();
            }
        }

        @Override
        public void onReceived(int byteCount) {
            receivedBytes += byteCount;
        }

        @Override
        public void release() {
            isReleased = true;
            pendingClaims.remove(this);
            regularBytes -= isRegular ? bytes : 0;
            if (incompleteClaims.remove(this)) {
                largeIncompleteCount -= isRegular ? 0 : 1;
                memory.releaseBody(bytes, isStalled);
            } else if (waitingClaim == this && share().cancelClaim()) {
                endWait();
            }
        }
    }
}
