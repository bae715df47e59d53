package io.leveret.node.cluster.origin;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.runtime.SerialExecutor;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** A channel that publishes to one queue. */
final class TestPublisher implements Publisher {

    private final QueueHandle queue;
    private final SerialExecutor executor;
    final Set<Long> confirmed = ConcurrentHashMap.newKeySet();
    final Set<Long> refused = ConcurrentHashMap.newKeySet();
    final Set<Long> answeredTwice = ConcurrentHashMap.newKeySet();
    final AtomicLong published = new AtomicLong();

    volatile boolean isStallReported;
    volatile boolean mayLinger;
    volatile PublishOutcome lastOutcome;

    TestPublisher(QueueHandle queue, SerialExecutor executor) {
        this.queue = queue;
        this.executor = executor;
    }

    /**
     * Publishes messages in one batch. Their bodies are the prefix and the number of the publish: prefix1, prefix2 …
     */
    void publish(int count, String prefix, boolean isPersistent) {
        executor.execute(() -> {
            for (int i = 0; i < count; i++) {
                long number = published.incrementAndGet();
                queue.publish(this, number, ClusterFixture.message(prefix + number, isPersistent));
            }
        });
    }

    /** On the executor. */
    void publishOne(Message message) {
        queue.publish(this, published.incrementAndGet(), message);
    }

    void close() {
        executor.execute(() -> queue.onPublisherClosed(this));
    }

    @Override
    public boolean mayLinger() {
        return mayLinger;
    }

    @Override
    public void onQueueStalled() {
        isStallReported = true;
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }

    @Override
    public void onPublishResult(long number, PublishOutcome outcome) {
        executor.assertInExecutor();
        lastOutcome = outcome;
        boolean isFirst = !confirmed.contains(number) && !refused.contains(number);
        (isFirst ? outcome.isConfirmed() ? confirmed : refused : answeredTwice).add(number);
    }
}
