package io.leveret.node.cluster.mqtt;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.MqttQueues;
import io.leveret.node.broker.mqtt.SessionKeys;
import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.broker.mqtt.StoredSession;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.leader.CompactedQueue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the oldest offline sessions that hold nothing for eviction when the store is nearly full. Otherwise clients
 * with random ids would lock out all others. Owned by the executor of the session queue.
 */
final class SessionEvictor {
    private static final Logger LOG = LoggerFactory.getLogger(SessionEvictor.class);

    /** A round evicts at most one in this many keys. */
    private static final int KEYS_PER_EVICTION = 8;

    /** Follows a round that has found too few sessions, because each round reads the whole queue. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final MqttContext context;
    private final VhostName vhost;
    private final CompactedQueue queue;
    private final SessionTable table;
    private final Set<String> selected = new HashSet<>();
    private long nextRoundNanos;
    private boolean isScanning;

    SessionEvictor(MqttContext context, VhostName vhost, CompactedQueue queue, SessionTable table) {
        this.context = context;
        this.vhost = vhost;
        this.queue = queue;
        this.table = table;
        this.nextRoundNanos = context.clock().nanoTime();
    }

    /** Starts a round if one is due. Each selected client id must later be passed to {@link #deselect}. */
    void tick(Consumer<String> onSelected) {
        if (isScanning
                || !selected.isEmpty()
                || context.clock().nanoTime() - nextRoundNanos < 0
                || !queue.isServing()
                || !queue.needsEviction()) {
            return;
        }
        isScanning = true;
        int maxCount = 1 + queue.keyCount() / KEYS_PER_EVICTION;
        List<String> oldest = new ArrayList<>();
        queue.scan(
                copy -> {
                    if (oldest.size() < maxCount && isEvictable(copy)) {
                        oldest.add(copy.message().routingKey());
                    }
                },
                () -> {
                    isScanning = false;
                    nextRoundNanos = context.clock().nanoTime() + (oldest.size() < maxCount ? PAUSE_NANOS : 0);
                    select(oldest, onSelected);
                });
    }

    private void select(List<String> clientIds, Consumer<String> onSelected) {
        if (!clientIds.isEmpty()) {
            LOG.warn(
                    "queue {} is nearly full, and evicts {} offline sessions that hold no subscriptions or messages."
                            + " See docs/operating/mqtt.md",
                    MqttQueues.sessions(vhost),
                    clientIds.size());
        }
        selected.addAll(clientIds);
        clientIds.forEach(onSelected);
    }

    /** Returns whether the client id was selected. */
    boolean deselect(String clientId) {
        return selected.remove(clientId);
    }

    private boolean isEvictable(MessageCopy copy) {
        String key = copy.message().routingKey();
        return SessionKeys.isRecord(key)
                && table.isCurrent(key, copy.id())
                && isEvictable(key, SessionRecord.decode(copy.message().body()));
    }

    /** The entries of a session that has lost its queues do not count, because its next connection discards them. */
    boolean isEvictable(String clientId, SessionRecord record) {
        StoredSession session = record.session();
        return session != null
                && record.state() != SessionRecord.State.CONNECTED
                && record.will() == null
                && (session.queues() == 0 ? !table.hasEntries(clientId) : !context.hasQueue(vhost, clientId, session));
    }
}
