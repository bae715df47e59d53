package io.leveret.node.training;

import io.leveret.node.amqp.client.BodySink;
import io.leveret.node.amqp.client.ChannelListener;
import io.leveret.node.amqp.client.ClientChannel;
import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.amqp.client.Delivery;
import io.leveret.node.amqp.client.RemoteBrokerConnection;
import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.broker.message.Message;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A client channel of the training workload, which can wait for confirms and deliveries. Not thread-safe: the
 * connection's reader thread only queues events, which the workload's thread then handles. The workload's size limits
 * their number.
 */
final class TrainingChannel {
    private static final long TIMEOUT_SECONDS = 120;

    private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
    private final NavigableSet<Long> unconfirmed = new TreeSet<>();
    private final ClientChannel channel;
    private long lastPublishTag;

    TrainingChannel(RemoteBrokerConnection connection) throws ClientException {
        channel = connection.openChannel(new ChannelListener() {
            @Override
            public BodySink onDelivery(Delivery delivery, byte[] properties) {
                events.add(delivery);
                return BodySink.DISCARD;
            }

            @Override
            public void onNotification(Method method) {
                events.add(method);
            }

            @Override
            public void onChannelClosed(ClientException reason) {
                events.add(reason);
            }
        });
    }

    Method call(Method request) throws ClientException {
        return channel.call(request);
    }

    void consume(String queue, boolean isNoAck) throws ClientException {
        call(new BasicMethod.Consume(queue, "", false, isNoAck, false, false, Map.of()));
    }

    void acknowledge(long tag, boolean isMultiple) {
        channel.acknowledge(tag, isMultiple);
    }

    /** Publishes without the mandatory flag, as most applications do. The channel must be in confirm mode. */
    void publish(Message message) {
        unconfirmed.add(++lastPublishTag);
        channel.publish(message, false);
    }

    /** Waits until all publishes are confirmed, discarding deliveries. Returns false if any was nacked. */
    boolean awaitConfirms() throws ClientException, TimeoutException, InterruptedException {
        boolean isAllAcked = true;
        while (!unconfirmed.isEmpty()) {
            Object event = nextEvent();
            if (event instanceof BasicMethod.Ack ack) {
                confirm(ack.deliveryTag(), ack.isMultiple());
            } else if (event instanceof BasicMethod.Nack nack) {
                confirm(nack.deliveryTag(), nack.isMultiple());
                isAllAcked = false;
            }
        }
        return isAllAcked;
    }

    /** Waits for the next delivery, discarding confirms, and returns its tag. */
    long awaitDelivery() throws ClientException, TimeoutException, InterruptedException {
        while (true) {
            if (nextEvent() instanceof Delivery delivery) {
                return delivery.tag();
            }
        }
    }

    private void confirm(long tag, boolean isMultiple) {
        unconfirmed.subSet(isMultiple ? 0 : tag, true, tag, true).clear();
    }

    private Object nextEvent() throws ClientException, TimeoutException, InterruptedException {
        Object event = events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (event == null) {
            throw new TimeoutException("timed out waiting for a confirm or a delivery");
        }
        if (event instanceof ClientException reason) {
            throw reason;
        }
        return event;
    }
}
