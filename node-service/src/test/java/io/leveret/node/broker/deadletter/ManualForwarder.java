package io.leveret.node.broker.deadletter;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.DeadLetterForwarder;
import io.leveret.node.broker.queue.core.DeadLetterStore;
import io.leveret.node.runtime.SerialExecutor;
import java.util.Set;
import java.util.function.BiConsumer;

/** Loads dead letters as in production, and hands them to a test that has no vhost. */
public final class ManualForwarder implements DeadLetterForwarder {
    public BiConsumer<IdRangeSet, MessageId> onSettled = (ids, floor) -> {};

    private final DeadLetterBacklog backlog = new DeadLetterBacklog();
    private final DeadLetterLoader loader;
    private final DeadLetterStore store;
    private boolean isClosed;

    public interface Target {
        /** The message stays in its queue until {@code confirm} has run. */
        void accept(MessageId id, Message message, Runnable confirm);
    }

    public ManualForwarder(SerialExecutor executor, DeadLetterStore store, Target target) {
        this.store = store;
        loader = new DeadLetterLoader(
                executor,
                store,
                backlog,
                (attempt, message) -> target.accept(attempt.id, message, () -> confirm(attempt)));
    }

    private void confirm(SendAttempt attempt) {
        if (!isClosed) {
            loader.release(attempt);
            store.complete(attempt.id, MessageOutcome.DEAD_LETTERED, null);
        }
    }

    @Override
    public void add(MessageId id) {
        backlog.add(id);
    }

    @Override
    public long newCount() {
        return backlog.newCount();
    }

    @Override
    public void sendWaiting() {
        loader.load();
    }

    @Override
    public Set<MessageId> inFlight() {
        return loader.inFlight();
    }

    @Override
    public void onSettled(IdRangeSet ids, MessageId floor) {
        onSettled.accept(ids, floor);
    }

    @Override
    public void close() {
        isClosed = true;
        loader.close();
    }
}
