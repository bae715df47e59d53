package io.leveret.admin.safety;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.model.view.ReplicaView;
import java.time.Clock;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;

/**
 * A copy of a queue as a coloured label.
 *
 * @param kind the CSS class
 * @param words the state without the node's name: "in sync", "syncing 42 %", "lagging 1,204", "down 12 min"
 */
public record CopyMark(ReplicaView replica, String shortNode, String kind, String words) {

    public static CopyMark of(ReplicaView replica, ClusterState cluster, Clock clock) {
        String node = cluster.shortName(replica.node());
        return switch (replica.state()) {
            case ReplicaView.State.LEADER -> new CopyMark(replica, node, "leader", "leader");
            case ReplicaView.State.IN_SYNC -> new CopyMark(replica, node, "ok", "in sync");
            case ReplicaView.State.SYNCING -> new CopyMark(replica, node, "busy", "syncing" + percent(replica, " "));
            case ReplicaView.State.PAUSED -> new CopyMark(replica, node, "busy", "paused" + percent(replica, " at "));
            case ReplicaView.State.LAGGING -> new CopyMark(replica, node, "warn", "lagging" + behind(replica));
            case ReplicaView.State.NOT_SYNCHRONISED -> new CopyMark(replica, node, "warn", "not synchronised");
            case ReplicaView.State.DOWN -> new CopyMark(replica, node, "bad", "down" + since(replica, clock));
            case ReplicaView.State.BROKEN -> new CopyMark(replica, node, "bad", "broken");
            case QueueSafety.NODE_PAUSED -> new CopyMark(replica, node, "bad", "paused");
            default -> new CopyMark(replica, node, "", replica.state());
        };
    }

    public String node() {
        return replica.node();
    }

    /** The text after the node's name. A mirror in sync has none. */
    public String shortWords() {
        return replica.state().equals(ReplicaView.State.IN_SYNC)
                        || replica.state().equals(ReplicaView.State.LEADER)
                ? ""
                : " " + words;
    }

    public String title() {
        String reason = replica.reason();
        return replica.node() + ": " + words + (reason == null ? "" : ", " + reason);
    }

    private static String percent(ReplicaView replica, String before) {
        ReplicaView.SyncView sync = replica.sync();
        return sync == null || sync.messagesTotal() == 0
                ? ""
                : before + sync.messagesDone() * 100 / sync.messagesTotal() + " %";
    }

    private static String behind(ReplicaView replica) {
        return replica.behind() == null ? "" : String.format(Locale.ROOT, " %,d", replica.behind());
    }

    private static String since(ReplicaView replica, Clock clock) {
        Long since = replica.downSince();
        if (since == null) {
            return "";
        }
        Duration down = Duration.ofMillis(Math.max(0, clock.millis() - Objects.requireNonNull(since)));
        if (down.toMinutes() < 1) {
            return " " + down.toSeconds() + " s";
        }
        return down.toHours() < 1 ? " " + down.toMinutes() + " min" : " " + down.toHours() + " h";
    }
}
