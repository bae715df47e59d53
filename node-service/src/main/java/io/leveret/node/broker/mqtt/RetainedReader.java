package io.leveret.node.broker.mqtt;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Reads the retained messages of one instant. Stages wait through a failover, and fail with a {@code BrokerException}
 * if the store stays unavailable. Owned by the connection's executor, on which all stages complete.
 */
public interface RetainedReader {
    /**
     * The keys that match a topic binding key, in ascending order.
     *
     * @param after the key after which to begin, or {@link #START}
     */
    record Range(String bindingKey, String after) {
        public static final String START = "";
    }

    /** False until the cluster supports snapshots. Each page then has the values of the time at which it is read. */
    boolean isSnapshot();

    /**
     * Fixes the instant, after the retained messages that any node has routed so far are stored. Call it once, after
     * the bindings have taken effect, so that a concurrent publish is routed by them, or read here, or both.
     *
     * @param maxCount limits the messages in the result, and may be 0. They are few enough to be kept for a while.
     * @return a first page for each range, or only for the first ones
     */
    CompletionStage<List<RetainedPage>> open(List<Range> ranges, int maxCount);

    /** Completes when the messages of the instant have also reached the queues that they were routed to. */
    CompletionStage<Void> awaitRouting();

    /**
     * Reads the next page of each range, or only of the first ones. The caller must write them to its socket
     * immediately, which bounds memory. The result is empty if the store no longer has the values of the instant.
     */
    CompletionStage<List<RetainedPage>> read(List<Range> ranges, int maxCount);

    /** Reserves memory until {@link #close} for messages that replace those of the instant. False if there is none. */
    boolean tryReserve(int bytes);

    /** Lets the store drop the values that it keeps for this reader. Idempotent. */
    void close();
}
