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
    private static final long EVERY_MILLIS = 5_000;
    private static final ControlPath NODES = ControlPath.of("nodes");

    /** After a longer time without an answer, the admin cannot tell when a node went down. */
    private static final Duration GAP_MAX = Duration.ofMinutes(1);

    private final NodeClient client;
    private final Clock clock;
    private ClusterState last = new ClusterState(List.of(), Map.of());
    private Instant lastRead = Instant.EPOCH;

    NodeMonitor(NodeClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
    }

    /** Asks a node for the state of all. */
    public ClusterState read() {
        return noted(client.list(NODES, NodeView.class));
    }

    /** A node that is cut off takes all others for down. The admin then turns to one that has the majority. */
    @Scheduled(initialDelay = EVERY_MILLIS, fixedDelay = EVERY_MILLIS)
    void look() {
        try {
            if (!read().hasMajority()) {
                client.preferAnother(
                        NODES, NodeView[].class, seen -> new ClusterState(List.of(seen), Map.of()).hasMajority());
            }
        } catch (BrokerUnavailableException | BrokerRefusedException noAnswer) {
            LOG.debug("The state of the nodes cannot be read", noAnswer);
        }
    }

    private synchronized ClusterState noted(List<NodeView> nodes) {
        Instant now = clock.instant();
        Map<String, Integer> led = new HashMap<>();
        if (lastRead.plus(GAP_MAX).isAfter(now)) {
            last.nodes().forEach(node -> led.put(node.name(), node.leaders()));
        }
        Map<String, ClusterState.Absence> absences = new HashMap<>();
        for (NodeView node : nodes) {
            if (!node.isRunning()) {
                ClusterState.Absence known = last.absence(node.name());
                absences.put(node.name(), known != null ? known : new ClusterState.Absence(now, led.get(node.name())));
            }
        }
        last = new ClusterState(nodes, absences);
        lastRead = now;
        return last;
    }
}
