package io.leveret.model.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The ordered steps between a queue leader accepting a message and confirming it. Empty if no message arrived. */
public record MessageTrace(List<Step> steps) {
    /** A traced step. {@code micros} is the time since the leader accepted the message, or null if still pending. */
    public record Step(@Nullable Long micros, String node, String what) {}
}
