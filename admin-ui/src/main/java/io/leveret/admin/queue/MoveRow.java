package io.leveret.admin.queue;

import io.leveret.admin.web.form.FormAction;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.control.MessageFilter;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.MoveView;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** An operation that moves messages out of a queue, formatted for display. */
public record MoveRow(String vhost, MoveView move) {
    /** A queue that has received moved messages. */
    public record Destination(String name, String link, String count) {}

    public String title() {
        String destination = Objects.requireNonNullElse(move.request().destination(), "the dead-letter exchange");
        return switch (move.request().action()) {
            case MoveRequest.REQUEUE ->
                move.request().isSelective() ? "Send back dead letters" : "Requeue dead letters";
            case MoveRequest.DEAD_LETTER -> "Dead-letter to " + destination;
            case MoveRequest.DELETE -> "Delete messages";
            default -> "Move to " + destination;
        };
    }

    /** Describes which messages were chosen in the message browser. Empty for other moves. */
    public String selection() {
        List<String> ids = move.request().ids();
        MessageFilter filter = move.request().filter();
        if (filter == null) {
            return ids == null ? "" : Formats.count(ids.size(), "selected message") + ".";
        }
        return filter.toMap().entrySet().stream()
                .map(condition -> condition.getKey().replace('_', ' ') + " “" + condition.getValue() + "”")
                .collect(Collectors.joining(", ", "Messages that match ", "."));
    }

    /** Whether this is a complete dry run that has found messages. */
    public boolean isConfirmable() {
        return move.request().isDryRun() && move.state().equals(MoveView.DONE) && move.moved() > 0;
    }

    public boolean isDeletion() {
        return move.request().action().equals(MoveRequest.DELETE);
    }

    /** Returns the label of the button that confirms a dry run. */
    public String button() {
        String verb = switch (move.request().action()) {
            case MoveRequest.REQUEUE -> "Send back ";
            case MoveRequest.DELETE -> "Delete ";
            default -> "Move ";
        };
        return verb + Formats.count(move.moved(), "message");
    }

    public String started() {
        return "Started " + Formats.time(Instant.ofEpochMilli(move.startedAtMillis())) + " UTC on " + move.node();
    }

    public Pill state() {
        return switch (move.state()) {
            case MoveView.RUNNING -> move.reason() == null ? Pill.of("busy", activity()) : Pill.of("warn", "waiting");
            case MoveView.DONE -> move.kept().isEmpty() ? Pill.of("ok", "done") : Pill.of("warn", "done, some stay");
            case MoveView.FAILED -> Pill.of("bad", "failed");
            default -> Pill.of("", move.state());
        };
    }

    private String activity() {
        return move.request().isDryRun() ? "dry run" : isDeletion() ? "deleting" : "moving";
    }

    /** Returns the number of messages processed so far, whether they were moved or left in the queue. */
    public long handled() {
        Long scanned = move.scanned();
        return scanned != null
                ? scanned
                : move.moved()
                        + move.kept().values().stream()
                                .mapToLong(Long::longValue)
                                .sum();
    }

    public String sentence() {
        String reason = move.reason();
        String outcome = (move.request().isDryRun() ? " would be" : "") + (isDeletion() ? " deleted." : " moved.");
        String explanation = reason == null ? "" : " " + FormAction.toSentence(reason);
        if (move.scanned() != null) {
            String progress = move.state().equals(MoveView.DONE)
                    ? ""
                    : " Examined " + Formats.number(move.scanned()) + " of " + Formats.number(move.total()) + ".";
            return Formats.count(move.moved(), "message") + outcome + progress + explanation;
        }
        String moved =
                Formats.number(move.moved()) + " of " + Formats.count(move.total(), "message") + outcome + explanation;
        if (!move.hasEnded() || handled() >= move.total()) {
            return moved;
        }
        return moved
                + (move.state().equals(MoveView.DONE)
                        ? " The others were no longer ready when their turn came."
                        : " The others were left in the queue.");
    }

    public List<Destination> destinations() {
        return move.destinations().entrySet().stream()
                .map(entry -> new Destination(
                        entry.getKey(), Paths.queue(vhost, entry.getKey()), Formats.number(entry.getValue())))
                .toList();
    }

    public List<String> kept() {
        return move.kept().entrySet().stream()
                .map(entry -> Formats.number(entry.getValue())
                        + (move.request().isDryRun() ? " would stay" : " left here") + ", because " + entry.getKey())
                .toList();
    }
}
