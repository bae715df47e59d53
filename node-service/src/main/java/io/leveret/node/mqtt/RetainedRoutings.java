package io.leveret.node.mqtt;

import io.leveret.model.QueueName;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.node.broker.mqtt.ClientSession;
import io.leveret.node.broker.queue.QueueHandle;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * A connection's retained publishes that are on their way to the queues of sessions, for which new subscriptions wait.
 * Other queues, and those without a leader, are left out: a single one would delay every SUBSCRIBE in the cluster. Used
 * on the connection's event loop. Holds an entry per pending publish.
 */
final class RetainedRoutings {
    private final ClientSession session;
    private final NavigableMap<Long, Routing> byTag = new TreeMap<>();

    private static final class Routing {
        final Set<QueueName> leaderless;
        final Runnable onRouted;
        int awaitedCount;

        Routing(int awaitedCount, Set<QueueName> leaderless, Runnable onRouted) {
            this.awaitedCount = awaitedCount;
            this.leaderless = leaderless;
            this.onRouted = onRouted;
        }
    }

    RetainedRoutings(ClientSession session) {
        this.session = session;
    }

    void add(long tag, List<QueueHandle> queues) {
        Set<QueueName> leaderless = new HashSet<>();
        int awaitedCount = 0;
        for (QueueHandle queue : queues) {
            if (!isSessionQueue(queue.name())) {
                continue;
            } else if (queue.hasLeader()) {
                awaitedCount++;
            } else {
                leaderless.add(queue.name());
            }
        }
        if (awaitedCount > 0) {
            byTag.put(tag, new Routing(awaitedCount, Set.copyOf(leaderless), session.trackRouting()));
        }
    }

    void onConfirmedBy(long tag, QueueName queue) {
        Routing routing = byTag.get(tag);
        if (routing != null
                && isSessionQueue(queue)
                && !routing.leaderless.contains(queue)
                && --routing.awaitedCount == 0) {
            onResult(tag, false);
        }
    }

    /** Called when all queues have responded to a publish or, if {@code isMultiple}, to all up to it. */
    void onResult(long tag, boolean isMultiple) {
        Map<Long, Routing> ended = byTag.subMap(isMultiple ? 0 : tag, true, tag, true);
        ended.values().forEach(routing -> routing.onRouted.run());
        ended.clear();
    }

    private static boolean isSessionQueue(QueueName queue) {
        return MqttQueueNames.isSubscription(queue.value());
    }
}
