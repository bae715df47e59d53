package io.leveret.admin.safety;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.model.view.ReplicaView;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Objects;

/**
 * A label that shows the state of a queue replica. {@code kind} is its CSS class, and {@code words} the state
 * without the node's name, such as "in sync", "syncing 42 %" or "down 12 min".
 */
public record ReplicaBadge(ReplicaView replica, String shortNode, String kind, String words) {

    public static ReplicaBadge of(ReplicaView replica, ClusterState cluster, InstantSource clock) {
        String node = cluster.shortName(replica.node());
        return switch (replica.state()) {
            case ReplicaView.State.LEADER -> new ReplicaBadge(replica, node, "leader", "leader");
            case ReplicaView.State.IN_SYNC -> new ReplicaBadge(replica, node, "ok", "in sync");
            case ReplicaView.State.SYNCING ->
                new ReplicaBadge(replica, node, "busy", "syncing" + progress(replica, " "));
            case ReplicaView.State.PAUSED ->
                new ReplicaBadge(replica, node, "busy", "paused" + progress(replica, " at "));
            case ReplicaView.State.LAGGING -> new ReplicaBadge(replica, node, "warn", "lagging" + lag(replica));
            case ReplicaView.State.NOT_SYNCHRONISED -> new ReplicaBadge(replica, node, "warn", "not synchronised");
            case ReplicaView.State.DOWN -> new ReplicaBadge(replica, node, "bad", "down" + downtime(replica, clock));
            case ReplicaView.State.BROKEN -> new ReplicaBadge(replica, node, "bad", "broken");
            case QueueSafety.NODE_PAUSED -> new ReplicaBadge(replica, node, "bad", "paused");
            default -> new ReplicaBadge(replica, node, "", replica.state());
        };
    }

    public String node() {
        return replica.node();
    }

    /** Returns the text to append to the node's name, which is empty for the leader and in-sync mirrors. */
    public String stateSuffix() {
        return replica.state().equals(ReplicaView.State.IN_SYNC)
                        || replica.state().equals(ReplicaView.State.LEADER)
                ? ""
                : " " + words;
    }

    public String title() {
        String reason = replica.reason();
        return replica.node() + ": " + words + (reason == null ? "" : ", " + reason);
    }

    private static String progress(ReplicaView replica, String prefix) {
        ReplicaView.SyncView sync = replica.sync();
        return sync == null || sync.messagesTotal() == 0
                ? ""
                : prefix + sync.messagesDone() * 100 / sync.messagesTotal() + " %";
    }

    private static String lag(ReplicaView replica) {
        return replica.behind() == null ? "" : String.format(Locale.ROOT, " %,d", replica.behind());
    }

    private static String downtime(ReplicaView replica, InstantSource clock) {
        Long since = replica.downSince();
        if (since == null) {
            return "";
        }
        Duration downtime = Duration.ofMillis(Math.max(0, clock.millis() - Objects.requireNonNull(since)));
        if (downtime.toMinutes() < 1) {
            return " " + downtime.toSeconds() + " s";
        }
        return downtime.toHours() < 1 ? " " + downtime.toMinutes() + " min" : " " + downtime.toHours() + " h";
    }
}
