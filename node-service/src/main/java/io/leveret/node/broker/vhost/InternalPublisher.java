package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.Message;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes traces and events. Drops them if the queues lag, so that clients are not slowed down. Thread-safe. */
final class InternalPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(InternalPublisher.class);
    private static final long MAX_IN_FLIGHT_BYTES = 32 << 20;

    private final ConfirmAggregator confirms;
    private final AtomicLong inFlightBytes = new AtomicLong();
    private final AtomicLong droppedCount = new AtomicLong();

    InternalPublisher(ConfirmAggregator confirms) {
        this.confirms = confirms;
    }

    /** Publishes a message, or drops it if too many bytes are in flight. */
    void publish(PublishPath path, Message message) {
        long bytes = message.memoryBytes();
        if (inFlightBytes.addAndGet(bytes) > MAX_IN_FLIGHT_BYTES) {
            inFlightBytes.addAndGet(-bytes);
            if (droppedCount.getAndIncrement() == 0) {
                LOG.warn("dropping messages for exchange {}: its queues cannot keep up", message.exchange());
            }
            return;
        }
        confirms.executor().execute(() -> {
            try {
                confirms.publish(path, path.admit(message), false, nackedBy -> onCompleted(bytes));
            } catch (BrokerException e) {
                LOG.debug("a message to {} has no exchange", message.exchange(), e);
                onCompleted(bytes);
            }
        });
    }

    private void onCompleted(long bytes) {
        long dropped = inFlightBytes.addAndGet(-bytes) == 0 ? droppedCount.getAndSet(0) : 0;
        if (dropped > 0) {
            LOG.warn("{} trace or event messages were dropped", dropped);
        }
    }
}
