package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step in the comparison of a passive vhost with the active one.
 *
 * @param queues the queues completed in this step
 * @param current the queue with which the next step continues, and its counts so far
 * @param total the approximate number of queues
 * @param cursor the position for the next step; null after the last step
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record VerificationView(
        List<Queue> queues,
        @Nullable Queue current,
        @JsonProperty("queues_total") int total,
        @Nullable String cursor) {
    /** All messages that remained queued throughout the comparison are identical in both clusters. */
    public static final String EQUAL = "equal";

    /** No message remained in the queue long enough to be compared. */
    public static final String EMPTY = "empty";

    /** Neither cluster has the queue any more. */
    public static final String DELETED = "deleted";

    /** The clusters differ, and the replication lag does not explain it. */
    public static final String DIFFERENT = "different";

    /** The clusters differ, and replication has not caught up. */
    public static final String BEHIND = "behind";

    /** The comparison is incomplete, because some messages could not be read. */
    public static final String UNVERIFIED = "unverified";

    /**
     * The result for one queue.
     *
     * @param name the queue's name
     * @param result {@link #EQUAL}, {@link #EMPTY}, {@link #DELETED}, {@link #DIFFERENT}, {@link #BEHIND} or
     *     {@link #UNVERIFIED}
     * @param compared messages whose checksums were compared
     * @param different compared messages whose contents differ
     * @param missing messages that only the active queue has
     * @param extra messages that only the copy has
     * @param skipped messages that left the queue before they could be compared
     * @param reason explains the result
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Queue(
            String name,
            String result,
            long compared,
            long different,
            long missing,
            long extra,
            long skipped,
            @Nullable String reason) {}
}
