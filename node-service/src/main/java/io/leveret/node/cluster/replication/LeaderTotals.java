package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.DeadLetterSink;
import io.leveret.node.broker.queue.core.QueueEvent;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts, for all leaders that this node has had, evictions and the messages that left or came back in an unusual way. Any thread. */
public final class LeaderTotals {
    private final List<LongAdder> deadLettered = byReason();
    private final List<LongAdder> dropped = byReason();
    private final LongAdder confirmed = new LongAdder();
    private final LongAdder merged = new LongAdder();
    private final Map<NodeName, Long> evictions = new ConcurrentHashMap<>();

    LeaderTotals() {}

    private static List<LongAdder> byReason() {
        return Stream.of(QueueEvent.Reason.values()).map(why -> new LongAdder()).toList();
    }

    /** Messages that went to a dead-letter exchange. */
    public long deadLettered(QueueEvent.Reason why) {
        return deadLettered.get(why.ordinal()).sum();
    }

    /** Messages that were removed from queues without a dead-letter exchange. */
    public long dropped(QueueEvent.Reason why) {
        return dropped.get(why.ordinal()).sum();
    }

    /** Dead letters that all their targets have committed. */
    public long deadLettersConfirmed() {
        return confirmed.sum();
    }

    /** Messages that came back from abandoned replicas. */
    public long merged() {
        return merged.sum();
    }

    /** How often this node has evicted the mirrors on another. */
    public long evictions(NodeName node) {
        return evictions.getOrDefault(node, 0L);
    }

    void countEviction(NodeName node) {
        evictions.merge(node, 1L, Long::sum);
    }

    void countMerged() {
        merged.increment();
    }

    /** A sink that counts what it passes on to this one. */
    DeadLetterSink counting(DeadLetterSink sink) {
        return new DeadLetterSink() {
            @Override
            public void deadLetter(@Nullable MessageId id, Message message, QueueEvent.Reason why, Runnable committed) {
                deadLettered.get(why.ordinal()).increment();
                sink.deadLetter(id, message, why, () -> {
                    confirmed.increment();
                    committed.run();
                });
            }

            @Override
            public void dropped(QueueEvent.Reason why) {
                dropped.get(why.ordinal()).increment();
                sink.dropped(why);
            }

            @Override
            public void onRefusedDropped() {
                sink.onRefusedDropped();
            }

            @Override
            public void settled(IdRangeSet deadLetters, MessageId floor) {
                sink.settled(deadLetters, floor);
            }

            @Override
            public void close() {
                sink.close();
            }
        };
    }
}
