package io.leveret.node.broker.mqtt;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lets a connection resume or replace the stored session of its client id. The previous session and its pending will
 * survive a connection that is refused. Owned by the connection's executor, on which all stages complete. They fail if
 * the connection has lost its client id.
 */
public interface SessionLifetime {
    /** For a connection that has no stored session, and needs none. */
    SessionLifetime NONE = new SessionLifetime() {
        @Override
        public Previous previous() {
            return Previous.NONE;
        }

        @Override
        public void discard() {}

        @Override
        public CompletionStage<Void> flush() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Void> accept() {
            return flush();
        }

        @Override
        public void addQueue(int qos) {}
    };

    /** The ordinals are sent to other nodes. */
    enum Status {
        /** No session is recorded, although it may have queues from an earlier release or from an import. */
        ABSENT,
        RESUMABLE,
        /** The session has no queues, and has expired or belongs to another user. */
        UNUSABLE,
        /** The session has expired before its queues, which must be deleted. */
        EXPIRED
    }

    /**
     * The session that the connection has found.
     *
     * @param queues as in {@link StoredSession}
     */
    record Previous(Status status, int queues) {
        public static final Previous NONE = new Previous(Status.ABSENT, 0);
    }

    Previous previous();

    /** Starts a new session with an empty {@link SessionState}. Nothing is stored before the next flush or update. */
    void discard();

    /** Completes when all changes are durable, which they must be before the CONNACK. */
    CompletionStage<Void> flush();

    /**
     * Reports that the CONNACK was sent, which cancels the previous connection's will. Completes when that will can no
     * longer overtake the client's messages.
     */
    CompletionStage<Void> accept();

    /** Records that the session has a durable queue for this QoS, so that a later connection notices its loss. */
    void addQueue(int qos);
}
