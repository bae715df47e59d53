package io.leveret.admin.cluster;

import io.leveret.model.view.NodeView;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Follows the state of the nodes, also while nobody looks at a page. The metadata has no time for the loss of a node,
 * and without a majority it does not even record the loss. So the admin notes the time itself.
 *
 * <p>Any thread. Bound: one entry for each node.
 */
@Component
@Lazy(false)
public class NodeMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMonitor.class);
    private static final long POLL_INTERVAL_MILLIS = 5_000;
    private static final ControlPath NODES = ControlPath.of("nodes");

    /** After a longer time without an answer, the admin cannot tell when a node went down. */
    private static final Duration MAX_POLL_GAP = Duration.ofMinutes(1);

    private final NodeClient client;
    private final Clock clock;
    private ClusterState lastState = new ClusterState(List.of(), Map.of());
    private Instant lastRead = Instant.EPOCH;

    NodeMonitor(NodeClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
    }

    /** Asks a node for the state of all. */
    public ClusterState read() {
        return updateState(client.list(NODES, NodeView.class));
    }

    /** A node that is cut off takes all others for down. The admin then turns to one that has the majority. */
    @Scheduled(initialDelay = POLL_INTERVAL_MILLIS, fixedDelay = POLL_INTERVAL_MILLIS)
    void poll() {
        try {
            if (!read().hasMajority()) {
                client.switchPreferredNode(
                        NODES, NodeView[].class, views -> new ClusterState(List.of(views), Map.of()).hasMajority());
            }
        } catch (BrokerUnavailableException | BrokerRefusedException e) {
            LOG.debug("The state of the nodes cannot be read", e);
        }
    }

    private synchronized ClusterState updateState(List<NodeView> nodes) {
        Instant now = clock.instant();
        Map<String, Integer> leaderCounts = new HashMap<>();
        if (lastRead.plus(MAX_POLL_GAP).isAfter(now)) {
            lastState.nodes().forEach(node -> leaderCounts.put(node.name(), node.leaders()));
        }
        Map<String, ClusterState.Absence> absences = new HashMap<>();
        for (NodeView node : nodes) {
            if (!node.isRunning()) {
                ClusterState.Absence previous = lastState.absence(node.name());
                absences.put(
                        node.name(),
                        previous != null ? previous : new ClusterState.Absence(now, leaderCounts.get(node.name())));
            }
        }
        lastState = new ClusterState(nodes, absences);
        lastRead = now;
        return lastState;
    }
}
