package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A request to move the ready messages of a queue.
 *
 * @param action {@link #MOVE}, {@link #DEAD_LETTER} or {@link #REQUEUE}
 * @param destination a queue of the same vhost
 * @param count the maximum number of messages to move; null for all that are ready at the start
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MoveRequest(
        String action,
        @Nullable String destination,
        @Nullable Integer count) {
    /** Moves the messages to the destination unchanged. */
    public static final String MOVE = "move";

    /** Dead-letters the messages with an {@code x-death} entry, to the destination if given or else the queue's DLX. */
    public static final String DEAD_LETTER = "dead_letter";

    /** Returns each dead letter to the queue from which it was last dead-lettered. */
    public static final String REQUEUE = "requeue";
}
