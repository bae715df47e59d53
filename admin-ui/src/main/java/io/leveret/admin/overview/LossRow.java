package io.leveret.admin.overview;

import io.leveret.admin.safety.NodeLoss;
import io.leveret.admin.web.text.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A row of "What is safe": the loss of one node, in numbers, words and a bar. */
public record LossRow(NodeLoss loss, String shortNode) {
    private static final double WHOLE = 100.0;

    public String node() {
        return loss.node();
    }

    public String rowClass() {
        if (loss.unavailable() > 0) {
            return "lost";
        }
        return loss.isHarmless() ? "" : "risk";
    }

    /** "If rabbit2 is lost: 0 queues unavailable, 2 would lose unsynced messages (182,688 in all)." */
    public String sentence() {
        String start = "If " + shortNode + " is lost: ";
        if (loss.isHarmless()) {
            return start + "0 queues unavailable, nothing lost.";
        }
        List<String> parts = new ArrayList<>();
        parts.add(Formats.count(loss.unavailable(), "queue") + " unavailable"
                + (loss.gone() > 0 ? ", " + Formats.number(loss.gone()) + " of them (transient) permanently" : ""));
        if (loss.nack() > 0) {
            parts.add(Formats.number(loss.nack()) + " would nack publishes until another replica is in sync");
        }
        parts.add(
                loss.loseMessages() > 0
                        ? Formats.number(loss.loseMessages()) + " would lose unsynced messages"
                                + (loss.messagesLost() > 0
                                        ? " (" + Formats.number(loss.messagesLost()) + " in all)"
                                        : "")
                        : "no mirrored queue loses a message");
        return start + String.join("; ", parts) + ".";
    }

    public String barLabel() {
        return loss.failOver() + " fail over, " + loss.nack() + " nack publishes, " + loss.loseMessages()
                + " lose unsynced messages, " + loss.unavailable() + " unavailable";
    }

    public String okWidth() {
        return width(loss.failOver());
    }

    public String warnWidth() {
        return width(loss.nack() + loss.loseMessages());
    }

    public String badWidth() {
        return width(loss.unavailable());
    }

    public String warnStart() {
        return width(loss.failOver());
    }

    public String badStart() {
        return width(loss.failOver() + loss.nack() + loss.loseMessages());
    }

    private String width(int part) {
        int all = loss.failOver() + loss.nack() + loss.loseMessages() + loss.unavailable();
        return String.format(Locale.ROOT, "%.1f", all == 0 ? 0.0 : part * WHOLE / all);
    }
}
