package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.Subscription.Settlement;
import java.util.List;

/**
 * What a subscription takes over from its sessions with earlier leaders. Its content must not be modified.
 *
 * <pre>
 * claim = lastNumber active(1) count (number id)… acked rejected [count (id requeues returned(1))…]
 * </pre>
 *
 * @param lastNumber the number of the subscription's last delivery; the new leader continues from it
 * @param isActive whether it was the single active consumer
 * @param held the deliveries that the client has not settled
 * @param acked the messages whose acks an earlier leader may not have replicated
 * @param rejected likewise, for rejections without requeueing
 * @param requeued likewise, for requeues in a queue that counts them
 */
public record Claim(
        long lastNumber,
        boolean isActive,
        UnsettledDeliveries held,
        IdRangeSet acked,
        IdRangeSet rejected,
        List<Requeue> requeued) {
    /** The maximum number of held deliveries in a claim, and of settled ones. Further messages are redelivered. */
    public static final int MAX_DELIVERIES = 100_000;

    /** A requeue, and the count that it gives the message. The count shows whether a leader has applied it. */
    public record Requeue(MessageId id, long count, Settlement settlement) {}

    public void write(RecordWriter out) {
        out.putVarint(lastNumber);
        out.putFlag(isActive);
        out.putVarint(held.count());
        for (int slot = held.slotOf(1); slot < held.end(); slot++) {
            if (held.isUnsettled(slot)) {
                out.putVarint(held.number(slot));
                out.putVarint(held.epoch(slot));
                out.putVarint(held.index(slot));
            }
        }
        out.putRanges(acked);
        out.putRanges(rejected);
        if (!requeued.isEmpty()) {
            out.putList(requeued, (writer, requeue) -> {
                writer.putId(requeue.id);
                writer.putVarint(requeue.count);
                writer.putFlag(requeue.settlement == Settlement.RETURN);
            });
        }
    }

    /** Reads a claim, which must make up the rest of the input. */
    public static Claim read(RecordReader in) {
        long lastNumber = in.getVarint();
        boolean isActive = in.getFlag();
        UnsettledDeliveries held = new UnsettledDeliveries();
        long previous = 0;
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            long number = in.getVarint();
            long epoch = in.getVarint();
            long index = in.getVarint();
            if (number <= previous || number > lastNumber || index <= 0) {
                throw new CodecException("invalid delivery " + number + " in a claim");
            }
            held.add(number, epoch, index);
            previous = number;
        }
        IdRangeSet acked = in.getRanges();
        IdRangeSet rejected = in.getRanges();
        List<Requeue> requeued = in.remaining() == 0 ? List.of() : in.getList(Claim::readRequeue);
        return new Claim(lastNumber, isActive, held, acked, rejected, requeued);
    }

    private static Requeue readRequeue(RecordReader in) {
        return new Requeue(in.getId(), in.getVarint(), in.getFlag() ? Settlement.RETURN : Settlement.REQUEUE);
    }
}
