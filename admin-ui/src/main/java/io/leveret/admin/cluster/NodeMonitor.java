package io.leveret.admin.cluster;

import io.leveret.model.api.NodeOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.view.NodeFigures;
import io.leveret.model.view.NodeView;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Polls the state of the nodes, even while no page is open, and records when each one went down. The cluster metadata
 * lacks that time, and cannot be updated without a majority. Thread-safe. Holds one entry per node, and
 * the last {@link #MAX_FAILURES} failures.
 */
@Component
@Lazy(false)
public class NodeMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMonitor.class);
    private static final long POLL_INTERVAL_MILLIS = 5_000;
    private static final int MAX_FAILURES = 16;
    private static final Call<List<NodeView>> NODES = NodeOperations.LIST.at();

    /** If successful polls are further apart than this, the start of an outage is treated as unknown. */
    private static final Duration MAX_POLL_GAP = Duration.ofMinutes(1);

    private final NodeClient client;
    private final Clock clock;
    private final Deque<Observation> observations = new ArrayDeque<>();
    private ClusterState lastState = new ClusterState(List.of(), Map.of());
    private Instant lastRead = Instant.EPOCH;

    NodeMonitor(NodeClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
    }

    /** A node that this admin saw go down, for any reason. */
    public record Failure(String node, Instant noticedAt) {}

    /** A failure, and whether a majority has confirmed it. An isolated node reports its healthy peers as down. */
    private static final class Observation {
        final Failure failure;
        final Instant lastSeenRunning;
        boolean isConfirmed;

        Observation(Failure failure, Instant lastSeenRunning) {
            this.failure = failure;
            this.lastSeenRunning = lastSeenRunning;
        }
    }

    /** Returns the latest failures, oldest first, including those of nodes that have returned. */
    public synchronized List<Failure> recentFailures() {
        return observations.stream().map(each -> each.failure).toList();
    }

    /** Fetches the current state of all nodes. */
    public ClusterState read() {
        return updateState(client.get(NODES));
    }

    /** Polls the nodes. An isolated node reports all others as down, so this switches to a node in the majority. */
    @Scheduled(initialDelay = POLL_INTERVAL_MILLIS, fixedDelay = POLL_INTERVAL_MILLIS)
    void poll() {
        try {
            if (!read().hasMajority()) {
                client.switchNode(NODES, views -> new ClusterState(views, Map.of()).hasMajority());
            }
        } catch (BrokerUnavailableException | BrokerRefusedException e) {
            LOG.debug("The state of the nodes cannot be read", e);
        }
    }

    private synchronized ClusterState updateState(List<NodeView> nodes) {
        Instant now = clock.instant();
        List<NodeView> recent = lastRead.plus(MAX_POLL_GAP).isAfter(now) ? lastState.nodes() : List.of();
        Map<String, Instant> downSince = new HashMap<>();
        for (NodeView node : nodes) {
            String name = node.name();
            Instant since = lastState.downSince(name);
            if (node.isRunning()) {
                continue;
            } else if (since != null) {
                downSince.put(name, since);
            } else if (recent.stream()
                    .anyMatch(last -> last.isRunning() && last.name().equals(name))) {
                observations.addLast(new Observation(new Failure(name, now), lastRead));
                downSince.put(name, now);
            }
        }
        lastState = new ClusterState(nodes, downSince);
        lastRead = now;
        if (lastState.hasMajority()) {
            nodes.forEach(this::reviewFailures);
        }
        while (observations.size() > MAX_FAILURES) {
            observations.removeFirst();
        }
        return lastState;
    }

    /** Applies the majority's view of a node: confirms its failures, or retracts those that it has outlived. */
    private void reviewFailures(NodeView node) {
        NodeFigures figures = node.figures();
        Long uptimeMillis = figures == null ? null : figures.uptime();
        Predicate<Observation> isUnconfirmed =
                each -> !each.isConfirmed && each.failure.node().equals(node.name());
        if (!node.isRunning()) {
            observations.stream().filter(isUnconfirmed).forEach(each -> each.isConfirmed = true);
        } else if (uptimeMillis != null) {
            Instant startedAt = lastRead.minusMillis(uptimeMillis);
            observations.removeIf(isUnconfirmed.and(each -> startedAt.isBefore(each.lastSeenRunning)));
        }
    }
}
