package io.leveret.node.cluster.replication.context;

import io.leveret.model.NodeName;
import io.leveret.node.broker.queue.core.DeadLetterForwarder;
import io.leveret.node.broker.queue.core.DeadLetterSink;
import io.leveret.node.broker.queue.core.DeadLetterStore;
import io.leveret.node.broker.queue.core.QueueEvent;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Node-wide counters of mirror evictions and of dead-lettered, dropped, merged and duplicate messages. Thread-safe. */
public final class LeaderTotals {
    private final List<LongAdder> deadLettered = newCountersByReason();
    private final List<LongAdder> dropped = newCountersByReason();
    private final LongAdder deadLettersConfirmed = new LongAdder();
    private final LongAdder merged = new LongAdder();
    private final LongAdder duplicates = new LongAdder();
    private final Map<NodeName, Long> evictions = new ConcurrentHashMap<>();
    private final Map<NodeName, String> evictionCauses = new ConcurrentHashMap<>();

    LeaderTotals() {}

    private static List<LongAdder> newCountersByReason() {
        return Stream.of(QueueEvent.Reason.values())
                .map(reason -> new LongAdder())
                .toList();
    }

    /** Returns the number of messages sent to a dead-letter exchange. */
    public long deadLettered(QueueEvent.Reason reason) {
        return deadLettered.get(reason.ordinal()).sum();
    }

    /** Returns the number of messages dropped instead of being dead-lettered. */
    public long dropped(QueueEvent.Reason reason) {
        return dropped.get(reason.ordinal()).sum();
    }

    /** Returns the number of dead letters that all their targets have committed. */
    public long deadLettersConfirmed() {
        return deadLettersConfirmed.sum();
    }

    /** Returns the number of messages that a failover had left behind, and that were merged back from old replicas. */
    public long merged() {
        return merged.sum();
    }

    /** Returns how often this node has removed the given node's mirrors from the in-sync sets for lagging. */
    public long evictions(NodeName node) {
        return evictions.getOrDefault(node, 0L);
    }

    /** Returns why this node last proposed to evict the given node's mirrors, such as "does not respond". */
    public String evictionCause(NodeName node) {
        return evictionCauses.getOrDefault(node, "lags behind");
    }

    void setEvictionCause(NodeName node, String cause) {
        evictionCauses.put(node, cause);
    }

    void recordEviction(NodeName node) {
        evictions.merge(node, 1L, Long::sum);
    }

    /** Returns the number of publishes that were dropped because a queue already had their deduplication key. */
    public long duplicates() {
        return duplicates.sum();
    }

    public void recordDuplicate() {
        duplicates.increment();
    }

    public void recordMerged() {
        merged.increment();
    }

    /** Wraps a sink so that its messages are counted. */
    public DeadLetterSink withCounters(DeadLetterSink sink) {
        return new DeadLetterSink() {
            @Override
            public DeadLetterForwarder open(DeadLetterStore store) {
                return sink.open(store);
            }

            @Override
            public void onDeadLettered(QueueEvent.Reason reason) {
                deadLettered.get(reason.ordinal()).increment();
                sink.onDeadLettered(reason);
            }

            @Override
            public void onConfirmed() {
                deadLettersConfirmed.increment();
                sink.onConfirmed();
            }

            @Override
            public void onDropped(QueueEvent.Reason reason) {
                dropped.get(reason.ordinal()).increment();
                sink.onDropped(reason);
            }
        };
    }
}
