package io.leveret.model.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A trace of the steps that one message's confirm waited for, as observed by the queue's leader.
 *
 * @param steps in chronological order; empty if no message arrived
 */
public record MessageTrace(List<Step> steps) {
    /**
     * One step in the trace of a message.
     *
     * @param micros the time since the leader accepted the message; null if the step was still pending when the trace
     *     ended
     */
    public record Step(@Nullable Long micros, String node, String what) {}
}
