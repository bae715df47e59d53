package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.PublisherKind;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.runtime.SerialExecutor;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes messages of the broker itself, such as traces. They must not slow down anybody. So when queues take them too
 * slowly, further ones are dropped. Any thread.
 */
final class InternalPublisher implements Publisher {
    private static final Logger LOG = LoggerFactory.getLogger(InternalPublisher.class);
    private static final long UNANSWERED_BYTES_MAX = 32 << 20;

    private final long serial;
    private final SerialExecutor executor;
    private final AtomicLong unansweredBytes = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final Map<Long, Unanswered> unanswered = new HashMap<>();
    private long lastNumber;

    /** @param kind a broker has one publisher of it */
    InternalPublisher(PublisherKind kind, SerialExecutor executor) {
        this.serial = kind.serials().get();
        this.executor = executor;
    }

    private static final class Unanswered {
        private final long bytes;
        private int left;

        Unanswered(long bytes, int left) {
            this.bytes = bytes;
            this.left = left;
        }
    }

    /**
     * Publishes a message, unless too many have no answer yet.
     *
     * @param route finds the queues of a message
     */
    void publish(Function<Message, Routed> route, Message message) {
        long bytes = message.memoryBytes();
        if (unansweredBytes.addAndGet(bytes) > UNANSWERED_BYTES_MAX) {
            unansweredBytes.addAndGet(-bytes);
            if (dropped.getAndIncrement() == 0) {
                LOG.warn("dropping messages for exchange {}: its queues cannot keep up", message.exchange());
            }
            return;
        }
        executor.execute(() -> send(route, message, bytes));
    }

    private void send(Function<Message, Routed> route, Message message, long bytes) {
        Routed routed = null;
        try {
            routed = route.apply(message);
        } catch (BrokerException deleted) {
            LOG.debug("a message to {} has no exchange", message.exchange(), deleted);
        }
        if (routed == null || routed.queues().isEmpty()) {
            unansweredBytes.addAndGet(-bytes);
            return;
        }
        long number = ++lastNumber;
        unanswered.put(number, new Unanswered(bytes, routed.queues().size()));
        for (QueueHandle each : routed.queues()) {
            each.publish(this, number, routed.message());
        }
    }

    @Override
    public void answered(long number, boolean isConfirmed) {
        Unanswered publish = unanswered.get(number);
        if (publish != null && --publish.left == 0) {
            unanswered.remove(number);
            if (unansweredBytes.addAndGet(-publish.bytes) == 0) {
                long lost = dropped.getAndSet(0);
                if (lost > 0) {
                    LOG.warn("{} trace or event messages were dropped", lost);
                }
            }
        }
    }

    @Override
    public long channelSerial() {
        return serial;
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }
}
