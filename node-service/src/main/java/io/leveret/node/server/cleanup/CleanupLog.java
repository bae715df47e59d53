package io.leveret.node.server.cleanup;

import io.leveret.model.NodeName;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.server.cleanup.KeepReason.Kind;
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

    private record Entry(Kind kind, ConditionLog log) {}

    private final Map<NodeName, Entry> entries = new HashMap<>();

    void onKept(NodeName member, KeepReason reason) {
        Kind kind = reason.kind();
        Entry entry = entries.get(member);
        if (entry == null || entry.kind() != kind) {
            entry = new Entry(kind, new ConditionLog(LOG, kind.needsOperator() ? Level.WARN : Level.INFO));
            entries.put(member, entry);
        }
        entry.log().report("node cleanup keeps {}, which is down, because {}", member, reason.text());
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
