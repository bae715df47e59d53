package io.leveret.node.control.timeline;

import io.leveret.model.QueueName;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.view.MoveView;

/** Records how many messages a move took, which is not yet known when its request is audited. Thread-safe. */
public final class MoveRecorder {
    private final Timeline timeline;

    public MoveRecorder(Timeline timeline) {
        this.timeline = timeline;
    }

    /** Never blocks. Omits the filter and the reasons, which may quote message content. */
    public void onMoveEnded(QueueName source, MoveView move) {
        if (move.request().isDryRun()) {
            return;
        }
        String outcome = switch (move.request().action()) {
            case MoveRequest.REQUEUE -> "sent back";
            case MoveRequest.DELETE -> "deleted";
            case MoveRequest.DEAD_LETTER -> "dead-lettered";
            default -> "moved";
        };
        String destination = move.request().destination();
        long kept = move.kept().values().stream().mapToLong(Long::longValue).sum();
        String ending = switch (move.state()) {
            case MoveView.CANCELLED -> " Then the move was cancelled.";
            case MoveView.FAILED -> " Then the move failed.";
            default -> "";
        };
        timeline.recordOperation(
                new TimelineEntry.Action(
                        "end the move from", "queue", source.vhost().value(), source.value()),
                move.moved()
                        + (move.moved() == 1 ? " message was " : " messages were ")
                        + outcome
                        + (destination == null ? "" : " to " + destination)
                        + (kept == 0 ? "." : ", and " + kept + " stayed.")
                        + ending);
    }
}
