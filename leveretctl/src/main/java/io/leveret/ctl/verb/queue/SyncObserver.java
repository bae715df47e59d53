package io.leveret.ctl.verb.queue;

import io.leveret.model.view.ReplicaView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Recognises from successive states of a queue's replicas that their synchronisation has stopped before its end. This
 * works with nodes of any release. Not thread-safe.
 */
final class SyncObserver {
    /** A mirror that reconnects to its leader is also idle for a moment. */
    private static final int MIN_IDLE_POLLS = 10;

    private final Set<String> startedMirrors = new HashSet<>();
    private final Set<String> leaders = new HashSet<>();
    private int idlePolls;

    /** Records the replicas' states, and returns the replicas that are not in sync. */
    List<JsonNode> observe(List<JsonNode> replicas) {
        replicas.stream()
                .filter(replica -> replica.path("role").asString("").equals(ReplicaView.LEADER))
                .forEach(replica -> leaders.add(node(replica)));
        List<JsonNode> unsynced = replicas.stream()
                .filter(replica -> !replica.path("in_sync").asBoolean())
                .toList();
        unsynced.stream().filter(replica -> replica.has("sync")).forEach(replica -> startedMirrors.add(node(replica)));
        boolean isIdle = unsynced.stream().noneMatch(replica -> replica.has("sync"))
                && unsynced.stream().anyMatch(this::isLeftBehind);
        idlePolls = isIdle ? idlePolls + 1 : 0;
        return unsynced;
    }

    /** A mirror that has everything only waits to join, and one without a count is not connected to its leader. */
    private boolean isLeftBehind(JsonNode replica) {
        return startedMirrors.contains(node(replica))
                && replica.path("state").asString("").equals(ReplicaView.State.NOT_SYNCHRONISED)
                && replica.path("behind").asLong(0) > 0;
    }

    boolean hasStopped() {
        return idlePolls >= MIN_IDLE_POLLS;
    }

    boolean hasLeaderChanged() {
        return leaders.size() > 1;
    }

    private static String node(JsonNode replica) {
        return replica.path("node").asString("");
    }
}
