package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.MessageStatus;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.RecentMessages;
import io.leveret.node.broker.queue.core.RecentMessages.Arrival;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.leader.Leadership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads the newest messages of a queue without modifying them, including its {@link RecentMessages}. */
public final class QueueTail {
    /** Maximum bytes read from disk per call, since the UI polls often. Further messages are listed by size only. */
    private static final int MAX_READ_BYTES = 4 << 20;

    private QueueTail() {}

    /** The current state of a message. */
    public enum State {
        /** Waiting for a consumer. */
        READY,
        /** Delivered to a consumer, but not acked yet. */
        UNACKED,
        /** Waiting for its next delivery after a requeue. */
        RETRYING,
        /** No longer in the queue. */
        GONE
    }

    public record Entry(Arrival message, State state) {}

    /** Reads the newest messages, or fails with {@link QueueUnavailableException} on a non-leader. Thread-safe. */
    public static CompletionStage<List<Entry>> read(@Nullable LocalReplica replica, long epoch) {
        return new LocalLeader(replica, epoch, "the leader of the queue is changing. Try again").call(QueueTail::read);
    }

    private static CompletionStage<List<Entry>> read(Leadership leadership) {
        LiveMessages live = leadership.replica().state().queue().live();
        Map<MessageId, Arrival> newest = new TreeMap<>();
        leadership.recentMessages().watch().forEach(arrival -> newest.put(arrival.id(), arrival));
        List<LiveMessage> selected = new ArrayList<>();
        long remainingBytes = MAX_READ_BYTES;
        for (LiveMessage entry : live.newest(RecentMessages.MAX_MESSAGES)) {
            boolean isNew = newest.putIfAbsent(entry.id(), new Arrival(entry.id(), entry.bodyBytes(), null)) == null;
            int diskBytes = entry.message() == null ? entry.bytes() : 0;
            if (isNew && diskBytes <= remainingBytes) {
                remainingBytes -= diskBytes;
                selected.add(0, entry);
            }
        }
        CompletionStage<List<MessageCopy>> pendingRead = leadership.replica().readWithReservation(selected);
        return pendingRead.thenApply(copies -> {
            copies.forEach(copy -> newest.put(copy.id(), Arrival.of(copy.id(), copy.message())));
            return newest.values().stream()
                    .skip(Math.max(0, newest.size() - RecentMessages.MAX_MESSAGES))
                    .map(arrival ->
                            new Entry(arrival, stateOf(leadership.queue().status(arrival.id()))))
                    .toList();
        });
    }

    private static State stateOf(@Nullable MessageStatus status) {
        if (status == null) {
            return State.GONE;
        }
        return switch (status.state()) {
            case READY, DELAYED -> State.READY;
            case UNACKED -> State.UNACKED;
            case RETRYING -> State.RETRYING;
        };
    }
}
