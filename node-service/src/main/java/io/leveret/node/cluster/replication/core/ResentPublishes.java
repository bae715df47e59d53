package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.LongRows;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Maps resent publishes to message ids, in the order in which they were added. A new leader resends a whole backlog of
 * dead letters, so there is no object per entry: one takes about 8 bytes in a long table. Deterministic. Not thread-safe.
 */
final class ResentPublishes {
    private static final int NODE = 0;
    private static final int BOOT = 1;
    private static final int CHANNEL = 2;
    private static final int NUMBER = 3;
    private static final int COLUMNS = 4;

    /** None is empty. */
    private final Map<ChannelKey, DedupeChannel> channels = new HashMap<>();

    /** The publish ids, oldest first. */
    private LongRows order = new LongRows(COLUMNS);

    int size() {
        return order.size();
    }

    boolean isEmpty() {
        return size() == 0;
    }

    @Nullable
    MessageId get(PublishId publishId) {
        DedupeChannel channel = isEmpty() ? null : channels.get(ChannelKey.of(publishId));
        return channel == null ? null : channel.get(publishId.number());
    }

    /** Returns the previous id or null. An entry that is replaced keeps its place in the order. */
    @Nullable
    MessageId put(PublishId publishId, MessageId id) {
        DedupeChannel channel = channels.computeIfAbsent(ChannelKey.of(publishId), DedupeChannel::new);
        MessageId previousId = channel.get(publishId.number());
        channel.put(publishId.number(), id.epoch(), id.index());
        if (previousId == null) {
            int row = size();
            order.insert(row);
            order.set(row, NODE, publishId.node());
            order.set(row, BOOT, publishId.boot());
            order.set(row, CHANNEL, publishId.channel());
            order.set(row, NUMBER, publishId.number());
        }
        return previousId;
    }

    /** Searches from the newest entry, which is the one that an undo removes. */
    void remove(PublishId publishId) {
        if (get(publishId) != null) {
            int row = size() - 1;
            while (!publishId(row).equals(publishId)) {
                row--;
            }
            remove(row);
        }
    }

    void removeOldest() {
        remove(0);
    }

    private void remove(int row) {
        PublishId publishId = publishId(row);
        order.remove(row, row + 1);
        channels.computeIfPresent(ChannelKey.of(publishId), (key, channel) -> {
            channel.remove(publishId.number());
            return channel.count() == 0 ? null : channel;
        });
    }

    private PublishId publishId(int row) {
        return new PublishId(
                (int) order.get(row, NODE), order.get(row, BOOT), order.get(row, CHANNEL), order.get(row, NUMBER));
    }

    /** Visits the entries, oldest first. */
    void forEach(BiConsumer<PublishId, MessageId> visitor) {
        for (int row = 0; row < size(); row++) {
            PublishId publishId = publishId(row);
            visitor.accept(publishId, Objects.requireNonNull(get(publishId)));
        }
    }

    ResentPublishes copy() {
        ResentPublishes copy = new ResentPublishes();
        channels.forEach((key, channel) -> copy.channels.put(key, channel.copy()));
        copy.order = order.copy();
        return copy;
    }
}
