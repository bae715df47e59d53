package io.leveret.admin.overview;

import io.leveret.admin.safety.NodeLoss;
import io.leveret.admin.web.text.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A row of the "What is safe" panel, which shows the impact of losing one node as numbers, text and a bar. */
public record LossRow(NodeLoss loss, String shortNode) {
    private static final double FULL_WIDTH = 100.0;

    public String node() {
        return loss.node();
    }

    public String rowClass() {
        if (loss.unavailable() > 0) {
            return "lost";
        }
        return loss.isHarmless() ? "" : "risk";
    }

    /** Describes the impact, such as "If rabbit2 is lost: 2 queues would lack unsynchronised messages." */
    public String sentence() {
        List<String> parts = new ArrayList<>();
        if (loss.unavailable() > 0) {
            parts.add(Formats.count(loss.unavailable(), "queue") + " unavailable"
                    + (loss.deleted() > 0
                            ? ", " + Formats.number(loss.deleted()) + " of them (transient) permanently"
                            : ""));
        }
        if (loss.incomplete() > 0) {
            Long messages = loss.missingMessages();
            parts.add(Formats.count(loss.incomplete(), "queue") + " would lack unsynchronised messages"
                    + (messages == null ? "" : " (" + Formats.number(messages) + " in all)"));
        }
        if (loss.nack() > 0) {
            parts.add(Formats.count(loss.nack(), "queue") + " would nack publishes until another replica is in sync");
        }
        return "If " + shortNode + " is lost: "
                + (parts.isEmpty() ? "all queues keep serving, with all messages" : String.join("; ", parts)) + ".";
    }

    public String barLabel() {
        return loss.failOver() + " fail over, " + loss.nack() + " nack publishes, " + loss.incomplete()
                + " incomplete, " + loss.unavailable() + " unavailable";
    }

    public String okWidth() {
        return width(loss.failOver());
    }

    public String warnWidth() {
        return width(loss.nack() + loss.incomplete());
    }

    public String badWidth() {
        return width(loss.unavailable());
    }

    public String warnStart() {
        return width(loss.failOver());
    }

    public String badStart() {
        return width(loss.failOver() + loss.nack() + loss.incomplete());
    }

    private String width(int count) {
        int total = loss.failOver() + loss.nack() + loss.incomplete() + loss.unavailable();
        return String.format(Locale.ROOT, "%.1f", total == 0 ? 0.0 : count * FULL_WIDTH / total);
    }
}
