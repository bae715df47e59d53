package io.leveret.admin.migration;

import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.MigrationView.MovingQueue;
import java.time.Duration;

/** A row of the list of migrating queues. */
public record QueueRow(MovingQueue queue) {
    public String left() {
        return Formats.number(queue.left());
    }

    public String moved() {
        return Formats.number(queue.moved());
    }

    public String timeLeft() {
        return queue.secondsLeft() == null ? "" : Formats.duration(Duration.ofSeconds(queue.secondsLeft()));
    }

    public Pill state() {
        return switch (queue.state()) {
            case "waiting" -> new Pill("", "on demand", "Messages move when a consumer waits for them");
            case "moving" -> Pill.of("ok", "moving");
            case "blocked" -> Pill.of("warn", "blocked");
            case "error" -> Pill.of("bad", "error");
            default -> Pill.of("busy", queue.state());
        };
    }
}
