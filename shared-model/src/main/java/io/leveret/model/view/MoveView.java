package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.leveret.model.control.MoveRequest;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How far a move of messages has come.
 *
 * @param node the node that does the work
 * @param reason why the move waits, has failed, or has ended early
 * @param total how many messages were to be moved at the start
 * @param moved how many have left the queue
 * @param destinations how many each queue has got
 * @param kept how many stay in the queue, by reason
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

    /** Whether the move does nothing more. */
    public boolean hasEnded() {
        return !state.equals(RUNNING);
    }
}
