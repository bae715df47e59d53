package io.leveret.node.control.ports;

import io.leveret.model.server.ConditionLog;
import io.leveret.model.view.UnreachablePorts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Logs the reachability of a peer's ports only once two consecutive checks agree, so that a starting or stopping node
 * does not flood the log. Holds one result and one {@link ConditionLog} per peer. Not thread-safe.
 */
final class PortStatusDebouncer {
    private final Logger log;
    private final Map<String, List<UnreachablePorts>> latest = new HashMap<>();
    private final Map<String, ConditionLog> outages = new HashMap<>();

    PortStatusDebouncer(Logger log) {
        this.log = log;
    }

    void onCheckResult(List<String> peers, List<UnreachablePorts> failures) {
        latest.keySet().retainAll(peers);
        outages.keySet().retainAll(peers);
        for (String peer : peers) {
            List<UnreachablePorts> current =
                    failures.stream().filter(ports -> ports.to().equals(peer)).toList();
            if (current.equals(latest.put(peer, current))) {
                onConfirmed(peer, current);
            }
        }
    }

    private void onConfirmed(String peer, List<UnreachablePorts> failures) {
        ConditionLog outage = outages.computeIfAbsent(peer, key -> new ConditionLog(log));
        failures.forEach(ports -> outage.report("{}", ports.describe()));
        if (failures.isEmpty()) {
            outage.resolve("all inter-node ports of {} are reachable again", peer);
            outages.remove(peer);
        }
    }

    /** Whether all ports work, and recovery has been logged for every earlier failure. */
    boolean isHealthy() {
        return latest.values().stream().allMatch(List::isEmpty) && outages.isEmpty();
    }
}
