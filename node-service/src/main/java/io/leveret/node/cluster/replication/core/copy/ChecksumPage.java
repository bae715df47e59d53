package io.leveret.node.cluster.replication.core.copy;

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
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The messages that answer one {@link QueueCopyRequest.Checksum}. The leader chooses them, and another thread computes the checksums.
 * Pure. Bound: {@link #MESSAGES_MAX} messages and {@link MessageFragment#BYTES_MAX}, or one larger message.
 *
 * @param to see {@link QueueCopyResponse.Checksums}, also for {@code last}
 */
public record ChecksumPage(List<LiveMessage> wanted, MessageId to, MessageId last) {
    public static final int MESSAGES_MAX = 1024;

    /** The oldest committed messages among the ids. Null while a new leader does not know what is committed. */
    public static @Nullable ChecksumPage choose(LeaderCore core, IdRangeSet ids) {
        MessageId committed = core.committed();
        if (committed.epoch() != core.epoch() && !committed.equals(core.state().end())) {
            return null;
        }
        LiveMessages live = core.state().queue().live();
        IdRangeSet asked = ids.within(MessageId.ZERO, committed);
        List<LiveMessage> wanted = BackfillSelector.next(live, asked, MESSAGES_MAX, MessageFragment.BYTES_MAX);
        MessageId end = wanted.isEmpty() ? null : wanted.get(wanted.size() - 1).id();
        return new ChecksumPage(
                wanted,
                end == null || BackfillSelector.first(live, asked, end) == null ? MessageId.LAST : end,
                live.count() == 0 ? MessageId.ZERO : live.newest(1).get(0).id().min(committed));
    }

    /** Whether the read has left out no message but those that have left the queue meanwhile. */
    public boolean isRead(List<MessageCopy> read, LiveMessages live) {
        Set<MessageId> ids = read.stream().map(MessageCopy::id).collect(Collectors.toSet());
        return wanted.stream().allMatch(each -> ids.contains(each.id()) || !live.contains(each.id()));
    }

    /** It reads every byte, so it must not run on an event loop. */
    public QueueCopyResponse.Checksums answer(long incarnation, List<MessageCopy> read) {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
        return new QueueCopyResponse.Checksums(
                incarnation,
                to,
                last,
                read.stream()
                        .map(each -> new QueueCopyResponse.MessageChecksum(each.id(), checksum(each, digest)))
                        .toList());
    }

    /** It leaves out what rightly differs between the clusters: the origin, and the flag redelivered. */
    private static long checksum(MessageCopy copy, MessageDigest digest) {
        Message message = copy.message();
        RecordWriter head = new RecordWriter();
        head.putText(message.exchange());
        head.putText(message.routingKey());
        head.putFlag(message.isPersistent());
        head.putByte(copy.priority());
        head.putFixedLong(copy.expiresAtMillis());
        head.putVar(message.header().length);
        digest.update(head.view());
        digest.update(message.header());
        return ByteBuffer.wrap(digest.digest(message.body())).getLong();
    }
}
