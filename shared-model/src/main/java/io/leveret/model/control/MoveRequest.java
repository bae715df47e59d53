package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * Starts a move of the ready messages of a queue.
 *
 * @param action {@link #MOVE}, {@link #DEAD_LETTER} or {@link #REQUEUE}
 * @param destination a queue of the same vhost
 * @param count the most messages to move; null for all that are ready at the start
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MoveRequest(
        String action,
        @Nullable String destination,
        @Nullable Integer count) {
    /** The messages go to the destination as they are. */
    public static final String MOVE = "move";

    /** The messages get an entry in {@code x-death}. They go to the destination, or else to the dead-letter exchange. */
    public static final String DEAD_LETTER = "dead_letter";

    /** Each dead letter returns to the queue in which it died last. */
    public static final String REQUEUE = "requeue";
}
