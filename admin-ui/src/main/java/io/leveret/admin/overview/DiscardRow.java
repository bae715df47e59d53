package io.leveret.admin.overview;

import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardSummary;
import io.leveret.model.view.MessageOutcome;
import java.time.Duration;

/** The recent discards of one queue or exchange for one reason. */
public record DiscardRow(DiscardSummary item) {
    public String name() {
        return item.name().isEmpty() ? Formats.DEFAULT_EXCHANGE : item.name();
    }

    /** A deleted queue has no page, and cannot be silenced. */
    public boolean isDeleted() {
        return item.type().equals(DiscardSummary.DELETED_QUEUE);
    }

    public String type() {
        return item.type().replace('_', ' ');
    }

    public String link() {
        return item.isExchange() ? Paths.exchange(item.vhost(), name()) : Paths.queue(item.vhost(), name());
    }

    public String reason() {
        return MessageOutcome.labelOf(item.reason()) + (item.target() == null ? "" : ": " + item.target());
    }

    public String setting() {
        DiscardCause cause = item.cause();
        return cause == null ? Formats.UNKNOWN : cause.describe();
    }

    public String messages() {
        return Formats.number(item.messages());
    }

    public String latest() {
        return item.isSustained()
                ? "ongoing for " + Formats.duration(Duration.ofSeconds(item.seconds()))
                : Formats.duration(Duration.ofSeconds(item.idleSeconds())) + " ago";
    }

    public String silenceLink() {
        return Paths.silence(
                item.vhost(),
                name(),
                item.isExchange() ? DiagnosisKind.UNROUTABLE.word() : "discarding:" + item.reason());
    }
}
