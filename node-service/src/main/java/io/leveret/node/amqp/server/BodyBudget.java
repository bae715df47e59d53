package io.leveret.node.amqp.server;

import io.leveret.node.runtime.SerialExecutor;

/**
 * Reserves memory for the message bodies that one connection is receiving, over all its channels. Owned by the
 * connection's event loop.
 *
 * <p>Small and medium bodies are never refused while they have no more than {@link #SMALL_BYTES_MAX} together, but a medium
 * one may have to wait ({@link MediumBodies}). Any other body needs a reservation of the node ({@link LargeBodies}). The
 * connection is not read while a body waits. Only the first large body of a connection may wait for memory: a second one
 * might wait for the first, whose frames come over the same socket.
 */
final class BodyBudget {
    /** A body up to this length is small. It may arrive in one read, so it cannot be made to wait. */
    static final int SMALL_BODY_BYTES = 64 << 10;

    static final int MEDIUM_BODY_BYTES = 1 << 20;

    static final long SMALL_BYTES_MAX = 8L << 20;

    private final LargeBodies bodies;
    private final MediumBodies.Share medium;
    private final PublishWindow window;
    private final SerialExecutor executor;
    private final ReadingGate reading;
    private long smallBytes;
    /** Of the medium bodies that are admitted and incomplete. */
    private long admittedBytes;

    private int claims;

    BodyBudget(
            LargeBodies bodies,
            MediumBodies medium,
            SerialExecutor executor,
            ReadingGate reading,
            PublishWindow window) {
        this.bodies = bodies;
        this.medium = medium.new Share(executor);
        this.window = window;
        this.executor = executor;
        this.reading = reading;
    }

    /** Is told once whether a body may be received; not after the reservation was released. */
    interface BodyListener {
        /** There is memory for the whole body. */
        void bodyGranted();

        /** The node has no memory for the body at present. */
        void bodyRefused();
    }

    /**
     * Reserves memory for a body whose header has arrived.
     *
     * @param listener may be called before this returns
     * @return to be released when the body is complete, or will not be received
     */
    Reservation reserve(int bytes, BodyListener listener) {
        if (bytes > MEDIUM_BODY_BYTES || smallBytes + bytes > SMALL_BYTES_MAX) {
            return new Large(bytes, listener);
        }
        if (bytes > SMALL_BODY_BYTES) {
            return new Medium(bytes, listener);
        }
        smallBytes += bytes;
        listener.bodyGranted();
        return () -> smallBytes -= bytes;
    }

    /** Frees the memory of bodies that are neither being received nor waiting for the answer of a queue. */
    void settle() {
        medium.keep(admittedBytes + window.bytes());
    }

    /** The memory for one body. */
    @FunctionalInterface
    interface Reservation {
        /** Reserves nothing. */
        Reservation NONE = () -> {};

        void release();
    }

    private final class Medium implements Reservation {
        private final int bytes;
        private final BodyListener listener;
        private boolean isAdmitted;
        private boolean isReleased;

        Medium(int bytes, BodyListener listener) {
            this.bytes = bytes;
            this.listener = listener;
            smallBytes += bytes;
            if (medium.admit(bytes, this::endWait)) {
                admitted();
            } else {
                reading.awaitMemory(true);
            }
        }

        private void endWait() {
            reading.awaitMemory(false);
            if (isReleased) {
                settle();
            } else {
                admitted();
            }
        }

        private void admitted() {
            isAdmitted = true;
            admittedBytes += bytes;
            listener.bodyGranted();
        }

        @Override
        public void release() {
            isReleased = true;
            smallBytes -= bytes;
            admittedBytes -= isAdmitted ? bytes : 0;
        }
    }

    private final class Large implements Reservation, LargeBodies.Claimant {
        private final BodyListener listener;
        private final LargeBodies.Claim claim;
        private boolean isDecided;
        private boolean isReleased;

        Large(int bytes, BodyListener listener) {
            this.listener = listener;
            reading.awaitMemory(true);
            claims++;
            claim = bodies.claim(bytes, claims == 1, this);
        }

        @Override
        public SerialExecutor executor() {
            return executor;
        }

        @Override
        public void granted() {
            if (decide()) {
                listener.bodyGranted();
            }
        }

        @Override
        public void refused() {
            if (decide()) {
                listener.bodyRefused();
            }
        }

        /** Lets the connection be read again. @return whether the listener is to be told */
        private boolean decide() {
            if (isDecided) {
                return false;
            }
            isDecided = true;
            reading.awaitMemory(false);
            return !isReleased;
        }

        @Override
        public void release() {
            if (!isReleased) {
                isReleased = true;
                claims--;
                decide();
                claim.release();
            }
        }
    }
}
