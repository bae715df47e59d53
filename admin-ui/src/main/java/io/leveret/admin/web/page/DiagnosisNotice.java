package io.leveret.admin.web.page;

import io.leveret.model.view.Diagnosis;
import io.leveret.model.view.DiagnosisKind;

/** The diagnosis of a queue's message flow, formatted for display. */
public record DiagnosisNotice(Diagnosis diagnosis) {
    public Pill pill() {
        return Pill.of(diagnosis.isCritical() ? "bad" : "warn", diagnosis.label());
    }

    public String text() {
        return diagnosis.text();
    }

    public String rowClass() {
        return diagnosis.isCritical() ? "lost" : "risk";
    }

    public boolean isDown() {
        return DiagnosisKind.of(diagnosis.kind()) == DiagnosisKind.DOWN;
    }

    public boolean needsRetries() {
        return DiagnosisKind.of(diagnosis.kind()) == DiagnosisKind.REDELIVERY_LOOP;
    }

    /** Returns the next step, or an empty string for a kind that a later release has added. */
    public String advice() {
        DiagnosisKind kind = DiagnosisKind.of(diagnosis.kind());
        if (kind == null) {
            return "";
        }
        return switch (kind) {
            case REDELIVERY_LOOP -> "Look at the first messages. Retries with a dead-letter queue end such a loop.";
            case STUCK_CONSUMER -> "Check the client. Closing its connection requeues the messages that it holds.";
            case NO_CONSUMER -> "Start a consumer, or delete the queue if it is no longer needed.";
            case GROWING -> "Address the named cause, add consumers, or publish less.";
            case DEAD_LETTERS_BLOCKED ->
                "Repair the target. The dead letters stay in this queue until it accepts them.";
            case PAUSED -> "Resume its deliveries, or pause it again with an end time.";
            case DOWN -> "Start the node that has its messages.";
            case DISCARDING -> "These messages are lost. Check the consumers, and the named setting.";
            case UNROUTABLE -> "Add the missing binding, or correct the publisher’s routing key.";
        };
    }
}
