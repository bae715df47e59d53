package io.leveret.node.stomp;

import java.util.ArrayDeque;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the answers to a client in the order of its frames. Each waits until all earlier SENDs are confirmed, so a RECEIPT
 * also covers the SENDs before it that asked for none. Nothing follows a SEND that a queue has refused. Pure.
 *
 * <p>Bound: the channel takes no further frame while {@link #isFull}.
 */
final class Receipts {

    private static final int MAX_BYTES = 4 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 96;

    private final Client client;
    private final ArrayDeque<PendingResponse> pending = new ArrayDeque<>();

    /** SENDs that were answered before an earlier one. */
    private final TreeSet<Long> outOfOrderConfirms = new TreeSet<>();

    /** SENDs have the numbers of their publisher confirms: 1, 2, 3 … */
    private long sendCount;

    private long confirmedUpTo;
    private long firstRefused = Long.MAX_VALUE;
    private long pendingBytes;
    private boolean isFailed;

    interface Client {

        void sendReceipt(String id);

        void onSendRefused(String destination, @Nullable String receipt);
    }

    /** An answer that is due when so many SENDs are answered. */
    private record PendingResponse(long sendCount, int bytes, Runnable response) {}

    Receipts(Client client) {
        this.client = client;
    }

    /** A SEND was passed to its queues. */
    void onSend(String destination, @Nullable String receipt) {
        long sequence = ++sendCount;
        enqueue(destination.length() + (receipt == null ? 0 : receipt.length()), () -> {
            if (sequence == firstRefused) {
                isFailed = true;
                client.onSendRefused(destination, receipt);
            } else if (receipt != null) {
                client.sendReceipt(receipt);
            }
        });
    }

    /** Answers any other frame, now or later. @param textLength of the text that the answer holds */
    void enqueue(int textLength, Runnable response) {
        if (isFailed) {
            return;
        } else if (pending.isEmpty() && confirmedUpTo == sendCount) {
            response.run();
        } else {
            PendingResponse entry = new PendingResponse(sendCount, ENTRY_OVERHEAD_BYTES + 2 * textLength, response);
            pending.add(entry);
            pendingBytes += entry.bytes;
        }
    }

    /** Notes a publisher confirm. {@link #flush} must follow. */
    void onConfirm(long sequence, boolean isMultiple, boolean isConfirmed) {
        if (!isConfirmed) {
            firstRefused = Math.min(firstRefused, isMultiple ? confirmedUpTo + 1 : sequence);
        }
        if (isMultiple || sequence == confirmedUpTo + 1) {
            confirmedUpTo = sequence;
        } else {
            outOfOrderConfirms.add(sequence);
        }
        while (!outOfOrderConfirms.isEmpty() && outOfOrderConfirms.first() <= confirmedUpTo + 1) {
            confirmedUpTo = Math.max(confirmedUpTo, outOfOrderConfirms.first());
            outOfOrderConfirms.pollFirst();
        }
    }

    /** Gives the answers that are due. */
    void flush() {
        while (!isFailed && !pending.isEmpty() && pending.element().sendCount <= confirmedUpTo) {
            PendingResponse entry = pending.remove();
            pendingBytes -= entry.bytes;
            entry.response.run();
        }
    }

    boolean isFull() {
        return pendingBytes >= MAX_BYTES;
    }
}
