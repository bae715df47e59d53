package io.leveret.node.control.ports;

import io.leveret.model.view.UnreachablePorts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Logs a change in the reachability of a peer's ports only once two consecutive checks agree, so that a starting or
 * stopping node does not flood the log. Holds two results per peer. Deterministic. Not thread-safe.
 */
final class PortStatusDebouncer {
    private final Consumer<String> warningLog;
    private final Consumer<String> recoveryLog;
    private final Map<String, List<UnreachablePorts>> latest = new HashMap<>();
    private final Map<String, List<UnreachablePorts>> logged = new HashMap<>();

    PortStatusDebouncer(Consumer<String> warningLog, Consumer<String> recoveryLog) {
        this.warningLog = warningLog;
        this.recoveryLog = recoveryLog;
    }

    void onCheckResult(List<String> peers, List<UnreachablePorts> failures) {
        latest.keySet().retainAll(peers);
        logged.keySet().retainAll(peers);
        for (String peer : peers) {
            List<UnreachablePorts> current =
                    failures.stream().filter(ports -> ports.to().equals(peer)).toList();
            if (current.equals(latest.put(peer, current)) && !current.equals(logged.getOrDefault(peer, List.of()))) {
                logged.put(peer, current);
                current.forEach(ports -> warningLog.accept(ports.describe()));
                if (current.isEmpty()) {
                    recoveryLog.accept("all inter-node ports of " + peer + " are reachable again");
                }
            }
        }
    }

    /** Whether all ports work, and recovery has been logged for every earlier failure. */
    boolean isHealthy() {
        return latest.values().stream().allMatch(List::isEmpty)
                && logged.values().stream().allMatch(List::isEmpty);
    }
}
