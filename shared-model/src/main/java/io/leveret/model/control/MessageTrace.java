package io.leveret.model.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the confirm of one message has waited for, as the leader of its queue saw it.
 *
 * @param steps in the order of their times; empty when no message came
 */
public record MessageTrace(List<Step> steps) {
    /**
     * One thing that happened to the message.
     *
     * @param micros since the leader accepted the message; null when it had not happened at the end of the trace
     */
    public record Step(@Nullable Long micros, String node, String what) {}
}
