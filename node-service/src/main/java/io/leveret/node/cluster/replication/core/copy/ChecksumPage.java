package io.leveret.node.cluster.replication.core.copy;

import io.leveret.model.Digests;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.cluster.replication.core.BackfillSelector;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.MessageCopy;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The messages selected for one {@link QueueCopyResponse.Checksums} response; see there for {@code to} and
 * {@code last}. Another thread computes their checksums. Holds at most {@link #MAX_MESSAGES} messages and
 * {@link MessageFragment#MAX_BYTES}, or a single larger message. Deterministic.
 */
public record ChecksumPage(List<LiveMessage> messages, MessageId to, MessageId last) {
    public static final int MAX_MESSAGES = 1024;

    /** Selects the oldest committed messages among the ids. Returns null while a new leader has no commit point. */
    public static @Nullable ChecksumPage select(LeaderCore core, IdRangeSet ids) {
        MessageId committed = core.committed();
        if (committed.epoch() != core.epoch() && !committed.equals(core.state().end())) {
            return null;
        }
        LiveMessages live = core.state().queue().live();
        IdRangeSet eligible = ids.within(MessageId.ZERO, committed);
        List<LiveMessage> messages =
                BackfillSelector.selectBatch(live, eligible, MAX_MESSAGES, MessageFragment.MAX_BYTES);
        MessageId lastSelected =
                messages.isEmpty() ? null : messages.get(messages.size() - 1).id();
        return new ChecksumPage(
                messages,
                lastSelected == null || BackfillSelector.firstAfter(live, eligible, lastSelected) == null
                        ? MessageId.LAST
                        : lastSelected,
                live.count() == 0 ? MessageId.ZERO : live.newest(1).get(0).id().min(committed));
    }

    /** Returns whether every selected message was read, except those that have since left the queue. */
    public boolean isFullyRead(List<MessageCopy> copies, LiveMessages live) {
        Set<MessageId> ids = copies.stream().map(MessageCopy::id).collect(Collectors.toSet());
        return messages.stream().allMatch(message -> ids.contains(message.id()) || !live.contains(message.id()));
    }

    /** Computes the checksums. Reads every byte, so it must not run on an event loop. */
    public QueueCopyResponse.Checksums toResponse(long incarnation, List<MessageCopy> copies) {
        MessageDigest digest = Digests.sha256();
        return new QueueCopyResponse.Checksums(
                incarnation,
                to,
                last,
                copies.stream()
                        .map(copy -> new QueueCopyResponse.MessageChecksum(copy.id(), checksum(copy, digest)))
                        .toList());
    }

    /** Hashes a message, except for its publish id and redelivered flag, which may differ between clusters. */
    private static long checksum(MessageCopy copy, MessageDigest digest) {
        Message message = copy.message();
        RecordWriter header = new RecordWriter();
        header.putText(message.exchange());
        header.putText(message.routingKey());
        header.putFlag(message.isPersistent());
        header.putByte(copy.priority());
        header.putFixedLong(copy.expiresAtMillis());
        header.putVarint(message.header().length);
        digest.update(header.view());
        digest.update(message.header());
        return ByteBuffer.wrap(digest.digest(message.body())).getLong();
    }
}
