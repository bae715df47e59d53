package io.leveret.node.stomp;

import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.clients.PublishWindow;
import io.leveret.node.clients.channel.ChannelTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The open transactions of one connection, by name. Unlike in AMQP, several may be interleaved. A commit applies its
 * ACKs only after its SENDs are confirmed, so that a client that forwards messages loses none. Used on the connection's
 * event loop. At most {@link #MAX_OPEN} may be open, and the {@link PublishWindow} limits their total size.
 */
final class Transactions {

    static final int MAX_OPEN = 64;

    /** Maximum number of unconfirmed messages during a commit. */
    private static final int COMMIT_BATCH_SIZE = PublishWindow.MAX_MESSAGES / 2;

    private final Session session;
    private final PublishWindow window;
    private final Map<String, Transaction> openTransactions = new HashMap<>();

    /** Bytes buffered by all transactions, including one that is being committed. */
    private long heldBytes;

    private static final class Transaction {
        final List<Runnable> sends = new ArrayList<>();
        final List<Runnable> settlements = new ArrayList<>();
        final Set<QueueHandle> settledQueues = new HashSet<>();
        long bytes;
    }

    Transactions(Session session, PublishWindow window) {
        this.session = session;
        this.window = window;
    }

    void begin(Frame frame) {
        String name = Frame.requireShortString("'transaction'", transactionName(frame));
        if (openTransactions.containsKey(name)) {
            throw StompException.fatal("Bad transaction", "Transaction \"" + name + "\" has already begun");
        } else if (openTransactions.size() >= MAX_OPEN) {
            throw StompException.fatal("Bad transaction", "A connection may have " + MAX_OPEN + " open transactions");
        }
        openTransactions.put(name, new Transaction());
        session.completeFrame(frame);
    }

    boolean isOpen(@Nullable String name) {
        return name != null && openTransactions.containsKey(name);
    }

    /** Whether the frame belongs to a transaction. Throws if it names an unknown one. */
    boolean isTransactional(Frame frame) {
        if (frame.header(Frame.TRANSACTION) == null) {
            return false;
        }
        requireTransaction(frame);
        return true;
    }

    /** Buffers a SEND. At the commit, it receives the queues from which the transaction removes deliveries. */
    void holdSend(Frame frame, Consumer<Set<QueueHandle>> send) {
        Transaction transaction = hold(frame);
        transaction.sends.add(() -> send.accept(transaction.settledQueues));
    }

    /** @param queue the queue from which the settlement removes a message, if any */
    void holdSettlement(Frame frame, @Nullable QueueHandle queue, Runnable settlement) {
        Transaction transaction = hold(frame);
        transaction.settlements.add(settlement);
        if (queue != null) {
            transaction.settledQueues.add(queue);
        }
    }

    private Transaction hold(Frame frame) {
        Transaction transaction = requireTransaction(frame);
        String refusal = window.reserveForTransaction(frame.memoryBytes());
        if (refusal != null) {
            throw ChannelTransaction.tooLarge(refusal);
        }
        transaction.bytes += frame.memoryBytes();
        heldBytes += frame.memoryBytes();
        return transaction;
    }

    void commit(Frame frame) {
        Transaction transaction = requireTransaction(frame);
        openTransactions.remove(transactionName(frame));
        Runnable awaitConfirms = () -> session.afterConfirms(() -> {});
        List<Runnable> steps = new ArrayList<>();
        for (int from = 0; from < transaction.sends.size(); from += COMMIT_BATCH_SIZE) {
            steps.addAll(transaction.sends.subList(from, Math.min(transaction.sends.size(), from + COMMIT_BATCH_SIZE)));
            steps.add(awaitConfirms);
        }
        steps.addAll(transaction.settlements);
        steps.add(() -> finish(transaction, frame));
        session.runFirst(steps);
    }

    void abort(Frame frame) {
        Transaction transaction = requireTransaction(frame);
        openTransactions.remove(transactionName(frame));
        finish(transaction, frame);
    }

    private void finish(Transaction transaction, Frame frame) {
        heldBytes -= transaction.bytes;
        window.releaseForTransaction(transaction.bytes);
        session.completeFrame(frame);
    }

    private Transaction requireTransaction(Frame frame) {
        Transaction transaction = openTransactions.get(transactionName(frame));
        if (transaction == null) {
            throw StompException.nonFatal(
                    "Bad transaction", "Invalid transaction identifier: \"" + transactionName(frame) + "\"\n");
        }
        return transaction;
    }

    private static String transactionName(Frame frame) {
        String name = frame.header(Frame.TRANSACTION);
        if (name == null) {
            throw StompException.nonFatal(
                    "Missing transaction", '"' + frame.command() + "\" must include a 'transaction' header\n");
        }
        return name;
    }

    /** Aborts all transactions when the connection closes. */
    void abortAll() {
        openTransactions.clear();
        window.releaseForTransaction(heldBytes);
        heldBytes = 0;
    }
}
