package io.leveret.node.server.coordination;

import io.leveret.model.NodeName;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The active alarms of each node, as bit masks. Deterministic. */
final class ActiveAlarms {
    static final int MEMORY = 1;
    static final int DISK = 2;
    /** The node's disk is unresponsive. Does not block publishers, because the queues fail over to other nodes. */
    static final int SUSPENDED = 4;

    private final Map<NodeName, Integer> byNode = new HashMap<>();

    void update(NodeName node, int alarm, boolean isActive) {
        int before = alarmsOf(node);
        set(node, isActive ? before | alarm : before & ~alarm);
    }

    /** Replaces all alarms of a node. */
    void set(NodeName node, int alarms) {
        if (alarms == 0) {
            byNode.remove(node);
        } else {
            byNode.put(node, alarms);
        }
    }

    void remove(NodeName node) {
        byNode.remove(node);
    }

    int alarmsOf(NodeName node) {
        return byNode.getOrDefault(node, 0);
    }

    Set<NodeName> nodesWith(int alarm) {
        return byNode.entrySet().stream()
                .filter(entry -> (entry.getValue() & alarm) != 0)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns RabbitMQ's reason text for blocking publishers, or null if they are not blocked. */
    @Nullable
    String blockReason() {
        int combined = byNode.values().stream().reduce(0, (a, b) -> a | b);
        return switch (combined & (MEMORY | DISK)) {
            case 0 -> null;
            case MEMORY -> "low on memory";
            case DISK -> "low on disk";
            default -> "low on disk & memory";
        };
    }
}
