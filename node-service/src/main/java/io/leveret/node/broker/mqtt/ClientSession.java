package io.leveret.node.broker.mqtt;

import io.leveret.node.broker.message.Message;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A connection's ownership of a client id. Owned by the connection's executor, on which all stages complete. */
public interface ClientSession {
    /**
     * Completes when the will is replicated, the previous connection can no longer publish, and any will of that connection has been published. Waits through a failover, until the session is closed. Fails with a {@code BrokerException} if the vhost cannot serve MQTT. The previous connection's exclusive queues may still exist.
     */
    CompletionStage<Void> opened();

    /** False after an eviction, even before its callback has run. The connection must then neither route nor change queues. */
    boolean isOwner();

    /** Valid once the session has opened. */
    SessionState state();

    /** Valid once the session has opened. */
    SessionLifetime lifetime();

    /**
     * Returns a number that changes when {@link #state} may have lost durable updates, through {@code force_boot}, a
     * lossy promotion, or that of a passive cluster. It is 0 at first, and never negative.
     */
    default long history() {
        return 0;
    }

    /**
     * Stores the retained message for a routing key, or deletes it if the body is empty. Must be called in the task that routes the message, and the caller must account for its memory until the result. The result is false if the store is full or unavailable; the stage never fails.
     */
    CompletionStage<Boolean> retain(Message message);

    /**
     * Makes {@link RetainedReader#awaitRouting} wait for a retained message. Call it together with {@link #retain}, and
     * run the result once, when the queues of sessions have responded.
     */
    Runnable trackRouting();

    /**
     * Returns null if a QoS 2 publish may be routed in this task. Otherwise the cluster is about to stop, and could not
     * store its receipt. The stage completes on any thread, if the cluster continues after all.
     */
    default @Nullable CompletionStage<Void> receiptHold() {
        return null;
    }

    /** Makes the cluster's stop wait for a QoS 2 publish. Run the result once, when its receipt is written. */
    default Runnable trackReceipt() {
        return () -> {};
    }

    RetainedReader newRetainedReader();

    /**
     * Reads a page of the current retained messages that match a topic binding key, like {@link RetainedReader#read}.
     *
     * @param after {@link RetainedPage#next} of the previous page, or null for the first
     */
    CompletionStage<RetainedPage> readRetained(String bindingKey, @Nullable String after, int maxCount);

    /**
     * Releases the client id. Idempotent. Call it when the connection's consumers are closed and its publishes have their results, so that neither the will nor the next owner overtakes them.
     *
     * @param willDelayMillis replaces {@link Will#delayMillis}, which depends on the session expiry
     * @param expiryMillis replaces that of the request, because DISCONNECT may change it
     */
    void close(CloseReason reason, long willDelayMillis, long expiryMillis);

    /** Decides what happens to the will. The ordinals are sent to other nodes. */
    enum CloseReason {
        /** A normal DISCONNECT. The will is discarded. */
        NORMAL,
        /** A network or protocol error, a takeover, an operator, or DISCONNECT with will. */
        ABNORMAL,
        /** This node stops, drains or is fenced. The will is published unless the client returns in time. */
        NODE_UNAVAILABLE,
        /** The client has had no successful CONNACK. The previous connection's will and expiry time apply again. */
        REFUSED
    }
}
