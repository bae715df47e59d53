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

    private static final int BYTES_MAX = 4 << 20;
    private static final int ENTRY_BYTES = 96;

    private final Client client;
    private final ArrayDeque<PendingResponse> due = new ArrayDeque<>();

    /** SENDs that were answered before an earlier one. */
    private final TreeSet<Long> early = new TreeSet<>();

    /** SENDs have the numbers of their publisher confirms: 1, 2, 3 … */
    private long sends;

    private long answeredUpTo;
    private long firstRefused = Long.MAX_VALUE;
    private long bytes;
    private boolean isOver;

    interface Client {

        void receipt(String id);

        void refused(String destination, @Nullable String receipt);
    }

    /** An answer that is due when so many SENDs are answered. */
    private record PendingResponse(long sends, int bytes, Runnable answer) {}

    Receipts(Client client) {
        this.client = client;
    }

    /** A SEND was passed to its queues. */
    void sent(String destination, @Nullable String receipt) {
        long number = ++sends;
        add(destination.length() + (receipt == null ? 0 : receipt.length()), () -> {
            if (number == firstRefused) {
                isOver = true;
                client.refused(destination, receipt);
            } else if (receipt != null) {
                client.receipt(receipt);
            }
        });
    }

    /** Answers any other frame, now or later. @param letters of the text that the answer holds */
    void add(int letters, Runnable answer) {
        if (isOver) {
            return;
        } else if (due.isEmpty() && answeredUpTo == sends) {
            answer.run();
        } else {
            PendingResponse last = new PendingResponse(sends, ENTRY_BYTES + 2 * letters, answer);
            due.add(last);
            bytes += last.bytes;
        }
    }

    /** Notes a publisher confirm. {@link #release} must follow. */
    void confirmed(long number, boolean isMultiple, boolean isConfirmed) {
        if (!isConfirmed) {
            firstRefused = Math.min(firstRefused, isMultiple ? answeredUpTo + 1 : number);
        }
        if (isMultiple || number == answeredUpTo + 1) {
            answeredUpTo = number;
        } else {
            early.add(number);
        }
        while (!early.isEmpty() && early.first() <= answeredUpTo + 1) {
            answeredUpTo = Math.max(answeredUpTo, early.first());
            early.pollFirst();
        }
    }

    /** Gives the answers that are due. */
    void release() {
        while (!isOver && !due.isEmpty() && due.element().sends <= answeredUpTo) {
            PendingResponse first = due.remove();
            bytes -= first.bytes;
            first.answer.run();
        }
    }

    boolean isFull() {
        return bytes >= BYTES_MAX;
    }
}
