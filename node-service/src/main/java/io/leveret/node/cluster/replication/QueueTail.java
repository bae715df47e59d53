package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.RecentMessages;
import io.leveret.node.broker.queue.core.RecentMessages.Arrival;
import io.leveret.node.cluster.replication.core.MessageCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads the newest messages of a queue: those that it holds, and its {@link RecentMessages}. No message changes by that. */
public final class QueueTail {
    /** A page asks every few seconds. Messages beyond this are not read from disk, and show only their size. */
    private static final int READ_BYTES_MAX = 4 << 20;

    private QueueTail() {}

    /** What has become of a message. */
    public enum State {
        /** It waits for a consumer. */
        READY,
        /** A consumer has it. */
        UNACKED,
        /** It has left the queue. */
        GONE
    }

    /** A message of the tail. */
    public record Entry(Arrival message, State state) {}

    /** Any thread. Fails with {@link QueueUnavailableException} unless the replica leads in this epoch. */
    public static CompletionStage<List<Entry>> read(@Nullable LocalReplica replica, long epoch) {
        return replica == null
                ? CompletableFuture.failedFuture(notLeader())
                : CompletableFuture.completedFuture(replica)
                        .thenComposeAsync(same -> readInside(same, epoch), replica.executor());
    }

    private static CompletionStage<List<Entry>> readInside(LocalReplica replica, long epoch) {
        Leadership leadership = replica.leading(epoch);
        if (leadership == null) {
            throw notLeader();
        }
        LiveMessages live = replica.state().queue().live();
        Map<MessageId, Arrival> newest = new TreeMap<>();
        leadership.arrivals().watch().forEach(each -> newest.put(each.id(), each));
        List<LiveMessage> wanted = new ArrayList<>();
        long room = READ_BYTES_MAX;
        for (LiveMessage each : live.newest(RecentMessages.MESSAGES_MAX)) {
            boolean isNew = newest.putIfAbsent(each.id(), new Arrival(each.id(), each.bodyBytes(), null)) == null;
            int toRead = each.message() == null ? each.bytes() : 0;
            if (isNew && toRead <= room) {
                room -= toRead;
                wanted.add(0, each);
            }
        }
        CompletionStage<List<MessageCopy>> read = replica.parts().readReserved(wanted);
        return read.thenApply(copies -> {
            copies.forEach(each -> newest.put(each.id(), Arrival.of(each.id(), each.message())));
            return newest.values().stream()
                    .skip(Math.max(0, newest.size() - RecentMessages.MESSAGES_MAX))
                    .map(each -> new Entry(each, state(live, each.id())))
                    .toList();
        });
    }

    private static State state(LiveMessages live, MessageId id) {
        if (live.isReady(id)) {
            return State.READY;
        }
        return live.contains(id) ? State.UNACKED : State.GONE;
    }

    private static QueueUnavailableException notLeader() {
        return new QueueUnavailableException("the leader of the queue is changing. Try again");
    }
}
