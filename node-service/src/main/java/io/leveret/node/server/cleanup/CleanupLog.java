package io.leveret.node.server.cleanup;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.server.cleanup.KeepReason.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs why node cleanup keeps a member: when the reason begins, hourly while it lasts, and when the member is back or
 * forgotten. Not thread-safe. Holds one entry per member.
 */
final class CleanupLog {
    private static final Logger LOG = LoggerFactory.getLogger(CleanupLog.class);
    private static final long REPEAT_NANOS = Duration.ofHours(1).toNanos();

    private record Entry(Kind kind, long loggedAt) {}

    private final Map<NodeName, Entry> entries = new HashMap<>();

    void onKept(NodeName member, KeepReason reason, long now) {
        Entry last = entries.get(member);
        if (last == null || last.kind() != reason.kind() || now - last.loggedAt() >= REPEAT_NANOS) {
            entries.put(member, new Entry(reason.kind(), now));
            LOG.atLevel(reason.kind().needsOperator() ? Level.WARN : Level.INFO)
                    .log("node cleanup keeps {}, which is down, because {}", member, reason.text());
        }
    }

    void onForgotten(NodeName member) {
        entries.remove(member);
        LOG.warn(
                "node cleanup has forgotten {}: it is down, peer discovery no longer lists it, and no queue depends on it",
                member);
    }

    /** Logs the end of each reason whose member has come back, or was forgotten by an operator or another node. */
    void endResolved(ClusterImage image) {
        for (NodeName member : Map.copyOf(entries).keySet()) {
            if (image.isLive(member) || !image.isMember(member)) {
                entries.remove(member);
                LOG.info(
                        "node cleanup no longer checks {}: it is {}",
                        member,
                        image.isLive(member) ? "up" : "forgotten");
            }
        }
    }
}
