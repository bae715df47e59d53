package io.leveret.node.control.ports;

import io.leveret.model.view.UnreachablePorts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Decides what the log says of a peer's ports: a result that two checks in a row have found, once. So a node that is just starting or
 * stopping causes no line for each of its steps. Pure; one thread. Bound: two results for each peer.
 */
final class PortStatusDebouncer {
    private final Consumer<String> warningLog;
    private final Consumer<String> recoveryLog;
    private final Map<String, List<UnreachablePorts>> lastResults = new HashMap<>();
    private final Map<String, List<UnreachablePorts>> loggedResults = new HashMap<>();

    PortStatusDebouncer(Consumer<String> warningLog, Consumer<String> recoveryLog) {
        this.warningLog = warningLog;
        this.recoveryLog = recoveryLog;
    }

    void onCheckResult(List<String> peers, List<UnreachablePorts> failures) {
        lastResults.keySet().retainAll(peers);
        loggedResults.keySet().retainAll(peers);
        for (String peer : peers) {
            List<UnreachablePorts> current =
                    failures.stream().filter(ports -> ports.to().equals(peer)).toList();
            if (current.equals(lastResults.put(peer, current))
                    && !current.equals(loggedResults.getOrDefault(peer, List.of()))) {
                loggedResults.put(peer, current);
                current.forEach(ports -> warningLog.accept(ports.describe()));
                if (current.isEmpty()) {
                    recoveryLog.accept("all inter-node ports of " + peer + " are reachable again");
                }
            }
        }
    }

    /** Whether all ports work, and the log says nothing else. */
    boolean isHealthy() {
        return lastResults.values().stream().allMatch(List::isEmpty)
                && loggedResults.values().stream().allMatch(List::isEmpty);
    }
}
