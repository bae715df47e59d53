package io.leveret.node.stomp;

import io.leveret.node.clients.PublishWindow;
import io.leveret.node.clients.channel.ChannelTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The open transactions of one connection, by name. Unlike in AMQP there may be several, with other frames between theirs.
 * A commit settles deliveries only after its messages are confirmed, so that a client that forwards messages loses none.
 * Used on the connection's event loop.
 *
 * <p>Bound: {@link #OPEN_MAX}, and the memory for transactions in the {@link PublishWindow}.
 */
final class Transactions {

    static final int OPEN_MAX = 64;

    /** A commit has at most so many messages on their way. */
    private static final int BATCH = PublishWindow.MESSAGES_MAX / 2;

    private final Session session;
    private final PublishWindow window;
    private final Map<String, Transaction> open = new HashMap<>();

    /** Also of the transaction that is being committed. */
    private long heldBytes;

    private static final class Transaction {
        final List<Runnable> sends = new ArrayList<>();
        final List<Runnable> settlements = new ArrayList<>();
        long bytes;
    }

    Transactions(Session session, PublishWindow window) {
        this.session = session;
        this.window = window;
    }

    void begin(Frame frame) {
        String name = Frame.checkShort("'transaction'", name(frame));
        if (open.containsKey(name)) {
            throw StompException.fatal("Bad transaction", "Transaction \"" + name + "\" has already begun");
        } else if (open.size() >= OPEN_MAX) {
            throw StompException.fatal("Bad transaction", "A connection may have " + OPEN_MAX + " open transactions");
        }
        open.put(name, new Transaction());
        session.done(frame);
    }

    boolean isOpen(@Nullable String name) {
        return name != null && open.containsKey(name);
    }

    /** Whether the frame must wait for a commit. Refuses one that names an unknown transaction. */
    boolean isPart(Frame frame) {
        if (frame.header(Frame.TRANSACTION) == null) {
            return false;
        }
        of(frame);
        return true;
    }

    void holdSend(Frame frame, Runnable send) {
        hold(frame).sends.add(send);
    }

    void holdSettlement(Frame frame, Runnable settlement) {
        hold(frame).settlements.add(settlement);
    }

    private Transaction hold(Frame frame) {
        Transaction transaction = of(frame);
        String refusal = window.hold(frame.memoryBytes());
        if (refusal != null) {
            throw ChannelTransaction.tooLarge(refusal);
        }
        transaction.bytes += frame.memoryBytes();
        heldBytes += frame.memoryBytes();
        return transaction;
    }

    void commit(Frame frame) {
        Transaction transaction = of(frame);
        open.remove(name(frame));
        Runnable pause = () -> session.afterConfirms(() -> {});
        List<Runnable> steps = new ArrayList<>();
        for (int from = 0; from < transaction.sends.size(); from += BATCH) {
            steps.addAll(transaction.sends.subList(from, Math.min(transaction.sends.size(), from + BATCH)));
            steps.add(pause);
        }
        steps.addAll(transaction.settlements);
        steps.add(() -> finish(transaction, frame));
        session.runFirst(steps);
    }

    void abort(Frame frame) {
        Transaction transaction = of(frame);
        open.remove(name(frame));
        finish(transaction, frame);
    }

    private void finish(Transaction transaction, Frame frame) {
        heldBytes -= transaction.bytes;
        window.release(transaction.bytes);
        session.done(frame);
    }

    private Transaction of(Frame frame) {
        Transaction transaction = open.get(name(frame));
        if (transaction == null) {
            throw StompException.ofFrame("Bad transaction", "Invalid transaction identifier: \"" + name(frame) + '"');
        }
        return transaction;
    }

    private static String name(Frame frame) {
        String name = frame.header(Frame.TRANSACTION);
        if (name == null) {
            throw StompException.ofFrame(
                    "Missing transaction", '"' + frame.command() + "\" must include a 'transaction' header");
        }
        return name;
    }

    /** The connection ends, which aborts all. */
    void end() {
        open.clear();
        window.release(heldBytes);
        heldBytes = 0;
    }
}
