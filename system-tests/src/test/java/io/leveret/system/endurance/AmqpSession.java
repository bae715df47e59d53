package io.leveret.system.endurance;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.impl.DefaultExceptionHandler;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** A session of RabbitMQ's Java client. Not thread-safe. */
final class AmqpSession implements Session {
    private final Channel channel;
    /** An empty element marks the end of the consumer. */
    private final BlockingQueue<Optional<Delivery>> deliveries = new LinkedBlockingQueue<>();

    private final BlockingQueue<Optional<Result>> results = new LinkedBlockingQueue<>();
    private Socket socket;

    private record Result(long tag, boolean isMultiple, boolean isAck) {}

    AmqpSession(Cluster cluster, int node, String name) throws IOException, TimeoutException {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(cluster.host(node));
        factory.setPort(cluster.amqpPort(node));
        factory.setVirtualHost(Flow.VHOST);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setSocketConfigurator(factory.getSocketConfigurator().andThen(opened -> socket = opened));
        factory.setExceptionHandler(new DefaultExceptionHandler() {
            @Override
            public void handleUnexpectedConnectionDriverException(Connection broken, Throwable cause) {
                // The session's owner logs the failure.
            }
        });
        channel = factory.newConnection(name).createChannel();
        channel.addShutdownListener(cause -> {
            deliveries.add(Optional.empty());
            results.add(Optional.empty());
        });
    }

    @Override
    public void startPublishing() throws IOException {
        channel.addConfirmListener(
                (tag, isMultiple) -> results.add(Optional.of(new Result(tag, isMultiple, true))),
                (tag, isMultiple) -> results.add(Optional.of(new Result(tag, isMultiple, false))));
        channel.confirmSelect();
    }

    @Override
    public void publish(List<Message> batch, Consumer<Message> onConfirmed) throws IOException, InterruptedException {
        TreeMap<Long, Message> pending = new TreeMap<>();
        for (Message message : batch) {
            AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                    .deliveryMode(2)
                    .messageId(message.id())
                    .headers(Map.of(Flow.GROUP_HEADER, message.group()))
                    .expiration(message.hasExpiration() ? "2000" : null)
                    .build();
            pending.put(channel.getNextPublishSeqNo(), message);
            channel.basicPublish("amq.topic", message.flow().topic(), properties, message.encode());
        }
        while (!pending.isEmpty()) {
            Result result = results.take().orElseThrow(this::failure);
            Map<Long, Message> covered = pending.subMap(result.isMultiple() ? 0 : result.tag(), result.tag() + 1);
            if (result.isAck()) {
                covered.values().forEach(onConfirmed);
            }
            covered.clear();
        }
    }

    @Override
    public void startConsuming(String topic) throws IOException {
        channel.basicQos(PREFETCH);
        channel.basicConsume(
                topic,
                (tag, delivery) -> deliveries.add(Optional.of(delivery)),
                tag -> deliveries.add(Optional.empty()));
    }

    @Override
    public void receive(Handler handler) throws IOException, InterruptedException {
        Delivery delivery = deliveries.take().orElseThrow(this::failure);
        Map<String, Object> headers = delivery.getProperties().getHeaders();
        Object reason = headers == null ? "" : headers.getOrDefault("x-first-death-reason", "");
        Verdict verdict = handler.onDelivery(Message.decode(delivery.getBody()), reason.toString());
        long tag = delivery.getEnvelope().getDeliveryTag();
        if (verdict == Verdict.ACK) {
            channel.basicAck(tag, false);
        } else {
            channel.basicReject(tag, verdict == Verdict.REQUEUE);
        }
    }

    private IOException failure() {
        return new IOException("cancelled or closed", channel.getCloseReason());
    }

    @Override
    public void disconnect() throws IOException {
        channel.getConnection().close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
