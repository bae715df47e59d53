package io.leveret.node.stomp;

import java.util.ArrayDeque;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Sends responses to a client in the order of its frames. Each response waits until all earlier SENDs are confirmed, so
 * a RECEIPT also covers earlier SENDs that did not request one. No responses follow a SEND that a queue has refused.
 * Deterministic. To limit memory, no more frames are accepted while {@link #isFull}.
 */
final class Receipts {

    private static final int MAX_BYTES = 4 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 96;

    private final Client client;
    private final ArrayDeque<PendingResponse> pending = new ArrayDeque<>();

    /** SENDs that were confirmed out of order. */
    private final TreeSet<Long> outOfOrderConfirms = new TreeSet<>();

    /** The number of SENDs so far, which is also the publisher confirm number of the latest one. */
    private long sendCount;

    private long confirmedUpTo;
    private long firstRefused = Long.MAX_VALUE;
    private long pendingBytes;
    private boolean isFailed;

    interface Client {

        void sendReceipt(String id);

        void onSendRefused(String destination, @Nullable String receipt);
    }

    /** A response that becomes due once the first {@code sendCount} SENDs are confirmed or refused. */
    private record PendingResponse(long sendCount, int bytes, Runnable response) {}

    Receipts(Client client) {
        this.client = client;
    }

    /** Called after a SEND has been passed to its queues. */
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

    /** Sends a response once all earlier SENDs are confirmed. {@code textLength} is for memory accounting. */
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

    /** Records a publisher confirm. The caller must then call {@link #flush}. */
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

    /** Sends the responses that have become due. */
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
