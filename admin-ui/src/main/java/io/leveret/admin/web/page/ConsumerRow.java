package io.leveret.admin.web.page;

import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.view.ConsumerView;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A row of the consumer table on the pages of queues and channels. */
public record ConsumerRow(ConsumerView consumer) {
    /** Returns the rows for the consumers, stuck ones first. */
    public static List<ConsumerRow> of(@Nullable List<ConsumerView> consumers) {
        return Objects.requireNonNullElse(consumers, List.<ConsumerView>of()).stream()
                .map(ConsumerRow::new)
                .sorted(Comparator.comparing(row -> !row.isStuck()))
                .toList();
    }

    public ClientLink client() {
        return ClientLink.of(consumer.channel());
    }

    public String queueLink() {
        return Paths.queue(consumer.queue().vhost(), consumer.queue().name());
    }

    public boolean isStuck() {
        return Boolean.TRUE.equals(consumer.isStuck());
    }

    public Pill state() {
        Long held = consumer.heldSeconds();
        if (isStuck()) {
            return Pill.of("bad", held == null ? "stuck" : "stuck for " + Formats.duration(Duration.ofSeconds(held)));
        }
        String status = consumer.activityStatus();
        return consumer.isActive()
                ? Pill.of("ok", "active")
                : Pill.of(status.equals("suspected_down") ? "warn" : "", status.replace('_', ' '));
    }

    public String unacked() {
        return Formats.number(consumer.unacked());
    }

    public String prefetch() {
        return consumer.prefetch() == 0 ? "no limit" : Formats.number(consumer.prefetch());
    }

    /** Returns the time since the last ack. A leader that reports no unacked count does not report acks either. */
    public String lastAck() {
        Long seconds = consumer.lastAckSeconds();
        if (!consumer.isAckRequired()) {
            return "automatic";
        }
        if (seconds == null) {
            return consumer.unacked() == null ? Formats.UNKNOWN : "none yet";
        }
        return seconds == 0 ? "just now" : Formats.duration(Duration.ofSeconds(seconds)) + " ago";
    }

    /** Lists the exclusive flag and the arguments. Empty for most consumers. */
    public String options() {
        return Stream.concat(
                        consumer.isExclusive() ? Stream.of("exclusive") : Stream.empty(),
                        consumer.arguments().entrySet().stream()
                                .map(entry -> entry.getKey() + " = " + entry.getValue()))
                .collect(Collectors.joining(", "));
    }
}
