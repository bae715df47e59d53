package io.leveret.admin.overview;

import io.leveret.admin.safety.NodeLoss;
import io.leveret.admin.web.text.Formats;
import java.util.ArrayList;
import java.util.List;

/** A row of the "What is safe" panel, which shows the impact of losing one node on the queues. */
public record LossRow(NodeLoss loss, String shortNode) {

    public String node() {
        return loss.node();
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
}
