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
 * The message bodies that one connection is receiving. A body that is not small needs memory of the {@link MessagePool}, and
 * the connection is not read while it waits for that. A body for a stalled queue draws on {@link Use#STALLED}. Used on the
 * connection's event loop.
 *
 * <p>A body cannot wait while another has its memory and is incomplete, because the frames of that one come over the same
 * socket. Only the first large one can, for the overdraft. Bodies up to {@link #MAX_REGULAR_BODY_BYTES} are never refused while they have
 * {@link #MAX_REGULAR_TOTAL_BYTES} together.
 *
 * <p>While others wait for memory, a client that has stopped sending loses its reservations. A slow client keeps them, as does one
 * that the node is not reading, but they move to {@link Use#STALLED}. If that is full, a slow client has a deadline.
 */
public final class IncomingBodies {
    static final int MAX_REGULAR_BODY_BYTES = 1 << 20;
    static final long MAX_REGULAR_TOTAL_BYTES = 8L << 20;
    static final int MAX_WAIT_SECONDS = 30;

    /** A client has stopped if it sends less than {@link #MIN_PROGRESS_BYTES} of its bodies in this time. */
    static final int PROGRESS_TIMEOUT_SECONDS = 5;

    /** One TLS record, which is the least progress that is visible on every transport. */
    static final int MIN_PROGRESS_BYTES = 16 << 10;

    /** An upload that takes this long is slow. */
    static final int SLOW_UPLOAD_SECONDS = 2;

    /** How long a slow upload that cannot move to {@link Use#STALLED} may delay others. Less than {@link #MAX_WAIT_SECONDS}. */
    static final int MAX_BLOCKING_SECONDS = 20;

    /** Time is counted in checks, so that a pause of the node does not count against a client. */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MessagePool pool;
    private final PublishMemory memory;
    private final SerialExecutor executor;
    private final ReadingGate readingGate;
    private final ArrayDeque<Claim> pendingClaims = new ArrayDeque<>();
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

    public IncomingBodies(PublishWindow window, SerialExecutor executor, ReadingGate readingGate) {
        this.pool = window.pool();
        this.memory = window.memory();
        this.executor = executor;
        this.readingGate = readingGate;
    }

    /** Receives the decisions about one body, until its reservation is released. */
    public interface BodyListener {
        /** Whether the message would be routed to a stalled queue now. */
        boolean isDestinationStalled();

        /** There is memory for the whole body. */
        void onBodyGranted();

        /** The node has no memory for the body at present. */
        void onBodyRefused();

        /** The client has stopped, or is too slow. The listener must release the reservation, and tell the client the reason. */
        void onBodyTimedOut(String reason);
    }

    /** The memory for one body. */
    @FunctionalInterface
    public interface Reservation {
        /** Reserves nothing. */
        Reservation NONE = () -> {};

        /** Further bytes of the body have arrived. */
        default void onReceived(int bytes) {}

        /** Called once. */
        void release();
    }

    /**
     * Reserves memory for a body whose header has arrived.
     *
     * @param listener may be notified of a grant before this returns
     * @return to be released when the body is complete, or will not be received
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

    /** Reports the size of the incomplete frame after a read. A slow client may take longer for a frame than the timeout. */
    public void onRead(int incompleteFrameBytes) {
        bufferedBytes = incompleteFrameBytes;
    }

    boolean isReceiving() {
        return !incompleteClaims.isEmpty();
    }

    /** Decides claims in their order, until one must wait. */
    private void processClaims() {
        while (waitingClaim == null && !pendingClaims.isEmpty()) {
            pendingClaims.remove().requestMemory();
        }
        readingGate.setBodyWaiting(waitingClaim != null);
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
        boolean wasReadThroughout = readingGate.isReading() && readingGate.stopCount() == stopsAtLastCheck;
        stopsAtLastCheck = readingGate.stopCount();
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
        /** Since the claim began to wait, or was granted. */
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

        /** The queue may have stalled during the wait, and this may be the very memory that its other publishers gave up. */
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

        /** @param cause ends with a number of seconds */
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
