package io.leveret.admin.crosscluster;

import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.StandbyView;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A vhost that is replicated between two clusters, formatted for display. */
public record VhostRow(StandbyView view) {
    private static final int MAX_QUEUES = 100;
    private static final long MAX_PRECISE_LAG_MILLIS = 10_000;

    /** A queue in a passive vhost, which is replicated from another cluster. */
    public record PassiveQueue(
            String name,
            String lag,
            String waiting,
            String messages,
            @Nullable String reason) {}

    /** A passive cluster that replicates a vhost from this one. */
    public record Follower(
            String name,
            Pill state,
            String lag,
            String seen,
            @Nullable String reason) {}

    public List<Follower> followers() {
        return Objects.requireNonNullElse(view.followers(), List.<StandbyView.Follower>of()).stream()
                .map(follower -> new Follower(
                        follower.name().isEmpty() ? Formats.UNKNOWN : follower.name(),
                        Pill.of(
                                switch (follower.state()) {
                                    case StandbyView.Link.RUNNING -> "ok";
                                    case StandbyView.Link.STARTING -> "busy";
                                    case StandbyView.Link.TERMINATED, StandbyView.Follower.SILENT -> "bad";
                                    default -> "";
                                },
                                follower.state()),
                        lag(follower.lagMillis()),
                        lag(follower.seenMillis()) + " ago",
                        follower.reason()))
                .toList();
    }

    public Pill state() {
        StandbyView.Link link = view.link();
        if (view.warning() != null) {
            return Pill.of("bad", "active in both clusters");
        } else if (link == null) {
            return view.role().equals(StandbyView.ACTIVE) ? Pill.of("ok", "active") : Pill.of("warn", "switching over");
        } else if (link.state().equals(StandbyView.Link.TERMINATED)) {
            return Pill.of("bad", "passive, failing");
        }
        return link.lagMillis() == null ? Pill.of("busy", "passive, not complete") : Pill.of("", "passive");
    }

    public String source() {
        return String.join(", ", view.source());
    }

    public String lag() {
        return view.link() == null ? "" : lag(view.link().lagMillis());
    }

    public String waiting() {
        return view.link() == null ? "" : Formats.number(view.link().waiting());
    }

    public @Nullable String reason() {
        StandbyView.Link link = view.link();
        return link == null
                ? view.warning() == null
                                && view.followers() != null
                                && view.followers().isEmpty()
                        ? "No passive cluster is in contact"
                        : view.warning()
                : link.switchover() == null ? link.reason() : "A switchover waits for " + link.switchover();
    }

    /** Returns the queues with the largest lag. */
    public List<PassiveQueue> queues() {
        return allQueues().stream()
                .sorted(Comparator.comparingLong(
                        queue -> queue.lagMillis() == null ? Long.MIN_VALUE : -(queue.lagMillis() / 1000)))
                .limit(MAX_QUEUES)
                .map(queue -> new PassiveQueue(
                        queue.name(),
                        lag(queue.lagMillis()),
                        Formats.number(queue.waiting()),
                        Formats.number(queue.messages()),
                        queue.reason()))
                .toList();
    }

    public int queuesLeftOut() {
        return Math.max(0, allQueues().size() - MAX_QUEUES);
    }

    private List<StandbyView.Copy> allQueues() {
        return Objects.requireNonNullElse(view.queues(), List.of());
    }

    private static String lag(@Nullable Long millis) {
        if (millis == null) {
            return Formats.UNKNOWN;
        }
        return millis < MAX_PRECISE_LAG_MILLIS
                ? String.format(Locale.ROOT, "%.1f s", millis / 1e3)
                : Formats.duration(Duration.ofMillis(millis));
    }
}
