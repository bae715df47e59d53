package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;

/**
 * What a subscription takes over from its sessions with earlier leaders. Its content must not be modified.
 *
 * <pre>
 * claim = lastNumber active(1) count (number id)… acked rejected
 * </pre>
 *
 * @param lastNumber the number of the subscription's last delivery; the new leader continues from it
 * @param isActive whether it was the single active consumer
 * @param held the deliveries that the client has not settled
 * @param acked the messages whose acks an earlier leader may not have replicated
 * @param rejected likewise, for rejections without requeueing
 */
public record Claim(
        long lastNumber, boolean isActive, UnsettledDeliveries held, IdRangeSet acked, IdRangeSet rejected) {
    /** The maximum number of held deliveries in a claim, and of settled ones. Further messages are redelivered. */
    public static final int MAX_DELIVERIES = 100_000;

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
    }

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
        return new Claim(lastNumber, isActive, held, in.getRanges(), in.getRanges());
    }
}
