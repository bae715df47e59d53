package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.leveret.model.control.MoveRequest;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an operation that moves messages out of a queue.
 *
 * @param id identifies the move
 * @param node the node that runs it
 * @param request the request that started it
 * @param startedAtMillis when it started, in milliseconds since the epoch
 * @param state {@link #RUNNING}, {@link #DONE}, {@link #CANCELLED} or {@link #FAILED}
 * @param reason why the move is waiting, has failed, or has ended early
 * @param total the number of messages to move, as counted at the start; with {@code scanned}, the number to examine
 * @param moved the number of messages that have left the queue, or would in a dry run
 * @param destinations the number of messages that each destination queue has received
 * @param kept the number of messages that stay in the queue, by reason
 * @param scanned the number of messages examined, if the move has ids or a filter or is a dry run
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
        Map<String, Long> kept,
        @Nullable Long scanned) {
    public static final String RUNNING = "running";
    public static final String DONE = "done";
    public static final String CANCELLED = "cancelled";
    public static final String FAILED = "failed";

    /** Creates the view of a move that takes messages from the head of the queue. */
    public MoveView(
            String id,
            String node,
            MoveRequest request,
            long startedAtMillis,
            String state,
            @Nullable String reason,
            long total,
            long moved,
            Map<String, Long> destinations,
            Map<String, Long> kept) {
        this(id, node, request, startedAtMillis, state, reason, total, moved, destinations, kept, null);
    }

    /** Returns whether the move has finished, failed or been cancelled. */
    public boolean hasEnded() {
        return !state.equals(RUNNING);
    }

    /** Returns a copy whose start is converted from a clock that is ahead by the given time. */
    public MoveView minusClockOffset(long offsetMillis) {
        return new MoveView(
                id,
                node,
                request,
                startedAtMillis - offsetMillis,
                state,
                reason,
                total,
                moved,
                destinations,
                kept,
                scanned);
    }
}
