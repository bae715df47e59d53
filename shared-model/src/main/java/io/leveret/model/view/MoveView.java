package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.leveret.model.control.MoveRequest;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an operation that moves messages out of a queue. It runs on {@code node}.
 *
 * @param reason why the move is waiting, has failed, or has ended early
 * @param total the number of messages to move, as counted at the start
 * @param moved the number of messages that have left the queue
 * @param destinations the number of messages that each destination queue has received
 * @param kept the number of messages that stay in the queue, by reason
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MoveView(
        String id,
        String node,
        MoveRequest request,
        @JsonProperty("started_at") long startedAtMillis,
        String state,
        @Nullable String reason,
        long total,
        long moved,
        Map<String, Long> destinations,
        Map<String, Long> kept) {
    public static final String RUNNING = "running";
    public static final String DONE = "done";
    public static final String CANCELLED = "cancelled";
    public static final String FAILED = "failed";

    /** Returns whether the move has finished, failed or been cancelled. */
    public boolean hasEnded() {
        return !state.equals(RUNNING);
    }
}
