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
    private final Consumer<String> warnings;
    private final Consumer<String> recoveries;
    private final Map<String, List<UnreachablePorts>> last = new HashMap<>();
    private final Map<String, List<UnreachablePorts>> logged = new HashMap<>();

    PortStatusDebouncer(Consumer<String> warnings, Consumer<String> recoveries) {
        this.warnings = warnings;
        this.recoveries = recoveries;
    }

    void seen(List<String> peers, List<UnreachablePorts> faults) {
        last.keySet().retainAll(peers);
        logged.keySet().retainAll(peers);
        for (String peer : peers) {
            List<UnreachablePorts> now =
                    faults.stream().filter(each -> each.to().equals(peer)).toList();
            if (now.equals(last.put(peer, now)) && !now.equals(logged.getOrDefault(peer, List.of()))) {
                logged.put(peer, now);
                now.forEach(each -> warnings.accept(each.describe()));
                if (now.isEmpty()) {
                    recoveries.accept("all inter-node ports of " + peer + " are reachable again");
                }
            }
        }
    }

    /** Whether all ports work, and the log says nothing else. */
    boolean isAllWell() {
        return last.values().stream().allMatch(List::isEmpty)
                && logged.values().stream().allMatch(List::isEmpty);
    }
}
