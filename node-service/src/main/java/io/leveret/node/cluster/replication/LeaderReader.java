package io.leveret.node.cluster.replication;

import io.leveret.node.broker.browse.QueueReader;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.MessageStatus;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.MessagePositions;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.leader.Leadership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads the local replica of a queue while it leads the given epoch. Thread-safe. */
public final class LeaderReader implements QueueReader {
    /** Estimated memory for a message's names and short properties, which {@link LiveMessage#bytes} omits. */
    private static final int OVERHEAD_BYTES = 512;

    private final LocalLeader leader;

    /** @param replica null if this node has none, in which case all calls fail */
    public LeaderReader(@Nullable LocalReplica replica, long epoch) {
        this.leader =
                new LocalLeader(replica, epoch, "the leader of the queue has changed while it was read. Try again");
    }

    @Override
    public CompletionStage<Slice> list(Range range, int maxCount) {
        return leader.call(leadership -> CompletableFuture.completedFuture(list(leadership, range, maxCount)));
    }

    private static Slice list(Leadership leadership, Range range, int maxCount) {
        QueueLeader queue = leadership.queue();
        LiveMessages live = leadership.replica().state().queue().live();
        MessageId until = Objects.requireNonNullElseGet(range.until(), () -> newestId(live));
        MessageId after = Objects.requireNonNullElseGet(range.after(), () -> idBefore(live, range.offset()));
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        LiveMessage next = next(live, after, range.ids());
        while (next != null && next.id().compareTo(until) <= 0) {
            long size = (long) next.bytes() + OVERHEAD_BYTES;
            bytes += size;
            if (entries.size() == Math.min(maxCount, MAX_SLICE_MESSAGES)
                    || (bytes > MAX_SLICE_BYTES && !entries.isEmpty())) {
                break;
            }
            MessageStatus status = queue.status(next.id());
            if (status != null) {
                // The deadline of a delayed message is its due time.
                boolean expires =
                        next.expiresAtMillis() != LiveMessage.NEVER && status.state() != MessageStatus.State.DELAYED;
                Long expiry = expires ? Long.valueOf(next.expiresAtMillis()) : null;
                entries.add(new Entry(next.id(), status, next.bodyBytes(), size, expiry));
            }
            next = next(live, next.id(), range.ids());
        }
        return new Slice(
                entries,
                MessagePositions.countUpTo(live, after.min(until)),
                MessagePositions.countUpTo(live, until),
                until,
                next == null || next.id().compareTo(until) > 0);
    }

    private static MessageId newestId(LiveMessages live) {
        return live.count() == 0 ? MessageId.ZERO : live.newest(1).get(0).id();
    }

    private static MessageId idBefore(LiveMessages live, long position) {
        return position == 0
                ? MessageId.ZERO
                : Objects.requireNonNullElse(MessagePositions.idAt(live, position - 1), MessageId.LAST);
    }

    private static @Nullable LiveMessage next(
            LiveMessages live, MessageId after, @Nullable NavigableSet<MessageId> ids) {
        if (ids == null) {
            return live.next(after);
        }
        for (MessageId id : ids.tailSet(after, false)) {
            LiveMessage message = live.get(id);
            if (message != null) {
                return message;
            }
        }
        return null;
    }

    @Override
    public CompletionStage<Contents> read(List<Entry> entries) {
        List<MessageId> ids = entries.stream().map(Entry::id).toList();
        return leader.call(
                leadership -> read(leadership.replica(), ids, new Contents(new HashMap<>(), new HashSet<>())));
    }

    /** Adds the messages to the result. Those that the journal moves during the read are read again. */
    private CompletionStage<Contents> read(ReplicaComponents replica, List<MessageId> ids, Contents result) {
        LiveMessages live = replica.state().queue().live();
        List<LiveMessage> requested = new ArrayList<>();
        for (MessageId id : ids) {
            LiveMessage entry = live.get(id);
            Message resident = entry == null ? null : entry.message();
            if (resident != null) {
                result.messages().put(id, resident);
            } else if (entry != null) {
                requested.add(entry);
            }
        }
        if (requested.isEmpty()) {
            return CompletableFuture.completedFuture(result);
        }
        return replica.readWithReservation(requested)
                .thenComposeAsync(
                        copies -> {
                            copies.forEach(copy -> result.messages().put(copy.id(), copy.message()));
                            return read(leader.require().replica(), findMoved(requested, live, result), result);
                        },
                        replica.executor());
    }

    /** Returns the missing messages that have a new position, and records the others as unreadable. */
    private static List<MessageId> findMoved(List<LiveMessage> requested, LiveMessages live, Contents result) {
        List<MessageId> moved = new ArrayList<>();
        for (LiveMessage entry : requested) {
            LiveMessage current = result.messages().containsKey(entry.id()) ? null : live.get(entry.id());
            if (current != null && current.position() != entry.position()) {
                moved.add(entry.id());
            } else if (current != null) {
                result.unreadable().add(entry.id());
            }
        }
        return moved;
    }
}
