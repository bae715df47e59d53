package io.leveret.admin.queue;

import io.leveret.admin.web.form.FormAction;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.MoveView;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** An operation that moves messages out of a queue, formatted for display. */
public record MoveRow(String vhost, MoveView move) {
    /** A queue that has received moved messages. */
    public record Destination(String name, String link, String count) {}

    public String title() {
        String destination = Objects.requireNonNullElse(move.request().destination(), "the dead-letter exchange");
        return switch (move.request().action()) {
            case MoveRequest.REQUEUE -> "Requeue dead letters";
            case MoveRequest.DEAD_LETTER -> "Dead-letter to " + destination;
            default -> "Move to " + destination;
        };
    }

    public String started() {
        return "Started " + Formats.time(Instant.ofEpochMilli(move.startedAtMillis())) + " UTC on " + move.node();
    }

    public Pill state() {
        return switch (move.state()) {
            case MoveView.RUNNING -> move.reason() == null ? Pill.of("busy", "moving") : Pill.of("warn", "waiting");
            case MoveView.DONE -> move.kept().isEmpty() ? Pill.of("ok", "done") : Pill.of("warn", "done, some stay");
            case MoveView.FAILED -> Pill.of("bad", "failed");
            default -> Pill.of("", move.state());
        };
    }

    /** Returns the number of messages processed so far, whether they were moved or left in the queue. */
    public long handled() {
        return move.moved()
                + move.kept().values().stream().mapToLong(Long::longValue).sum();
    }

    public String sentence() {
        String reason = move.reason();
        String moved = Formats.number(move.moved()) + " of " + Formats.count(move.total(), "message") + " moved."
                + (reason == null ? "" : " " + FormAction.toSentence(reason));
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
                .map(entry -> Formats.number(entry.getValue()) + " left here, because " + entry.getKey())
                .toList();
    }
}
