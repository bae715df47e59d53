package io.leveret.system.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Pause;
import io.leveret.system.harness.RabbitMqCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

/**
 * An application that stays connected to one broker, and never reconnects. One connection publishes steadily to a queue, and
 * consumes from it. A second has published once, and is idle. Only one thread may check it at a time.
 */
final class RunningClient implements AutoCloseable {
    private static final long PUBLISH_INTERVAL_MILLIS = 100;
    private static final Set<Integer> REFUSAL_CODES =
            Set.of(AMQP.ACCESS_REFUSED, AMQP.NOT_ALLOWED, AMQP.CONNECTION_FORCED, AMQP.RESOURCE_ERROR);

    enum Activity {
        /** The channel that has published since the start gets another confirm. */
        PUBLISHER,
        /** The consumer gets a message that an internal user has just published. */
        CONSUMER,
        /** The idle connection repeats its publish on a new channel. */
        NEW_CHANNEL,
        /** The idle connection declares a queue, which needs a permission that it has never used. */
        NEW_QUEUE,
        /** A new connection logs in with the client's current secret. */
        LOGIN
    }

    private final BrokerCluster broker;
    private final RenewableSecret secret;
    private final ConnectionFactory factory;
    private final String queue = UUID.randomUUID().toString();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final Connection busy;
    private final Connection idle;
    private final Channel publisher;
    private final Channel consumer;

    RunningClient(BrokerCluster broker, String user, String password) throws Exception {
        this.broker = broker;
        secret = new RenewableSecret(user, password);
        factory = new Visitor(broker, user, password).connectionFactory("/");
        secret.applyTo(factory);

        busy = factory.newConnection();
        consumer = busy.createChannel();
        consumer.queueDeclare(queue, false, false, false, null);
        consumer.basicConsume(
                queue,
                true,
                (tag, delivery) -> received.add(new String(delivery.getBody(), StandardCharsets.UTF_8)),
                tag -> {});
        publisher = confirmingChannel(busy);
        publish(publisher, "");
        idle = factory.newConnection();
        publishOnNewChannel(idle, "");

        Thread thread = new Thread(this::publishUntilClosed, "publisher of " + user);
        thread.setDaemon(true);
        thread.start();
    }

    private void publishUntilClosed() {
        try {
            while (publisher.isOpen()) {
                publish(publisher, "");
                Pause.millis(PUBLISH_INTERVAL_MILLIS);
            }
        } catch (IOException | TimeoutException | ShutdownSignalException e) {
            // The channel is closed, and the next check finds the reason there.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Channel confirmingChannel(Connection connection) throws IOException {
        Channel channel = connection.createChannel();
        channel.confirmSelect();
        return channel;
    }

    private synchronized void publish(Channel channel, String body)
            throws IOException, InterruptedException, TimeoutException {
        channel.basicPublish("", queue, null, body.getBytes(StandardCharsets.UTF_8));
        channel.waitForConfirmsOrDie(BrokerCluster.HANDSHAKE_MILLIS);
    }

    private void publishOnNewChannel(Connection connection, String body) throws Exception {
        Channel channel = confirmingChannel(connection);
        publish(channel, body);
        channel.close();
    }

    void renew(String token) throws Exception {
        assertThat(secret.renew(token))
                .as("update-secret, see %s", broker.directory())
                .isTrue();
    }

    /** Tries each activity once, and returns the names of those that succeed. */
    List<String> allowed() throws Exception {
        List<String> allowed = new ArrayList<>();
        for (Activity each : Activity.values()) {
            if (isAllowed(each)) {
                allowed.add(each.name());
            }
        }
        return allowed;
    }

    /** RabbitMQ refuses some activities by crashing, but any failure of Leveret other than a refusal fails the test. */
    boolean isAllowed(Activity activity) throws Exception {
        try {
            switch (activity) {
                case PUBLISHER -> publish(publisher, "");
                case CONSUMER -> awaitDelivery();
                case NEW_CHANNEL -> publishOnNewChannel(idle, "");
                case NEW_QUEUE -> declareQueue();
                case LOGIN -> factory.newConnection().close();
                default -> throw new IllegalArgumentException(activity.name());
            }
            return true;
        } catch (AuthenticationFailureException e) {
            return false;
        } catch (IOException | ShutdownSignalException e) {
            int code = Visitor.replyCode(e instanceof IOException ? e.getCause() : e);
            boolean isCrash = broker instanceof RabbitMqCluster && (code == AMQP.INTERNAL_ERROR || code == 0);
            if (!REFUSAL_CODES.contains(code) && !isCrash) {
                throw new AssertionError(activity + " failed without a refusal, see " + broker.directory(), e);
            }
            return false;
        }
    }

    private void awaitDelivery() throws Exception {
        String body = UUID.randomUUID().toString();
        try (Connection internal = broker.connect(1)) {
            publishOnNewChannel(internal, body);
        } catch (IOException | ShutdownSignalException e) {
            throw new AssertionError("the internal user cannot publish, see " + broker.directory(), e);
        }
        await("a delivery, see " + broker.directory()).until(() -> received.contains(body) || !consumer.isOpen());
        if (!consumer.isOpen()) {
            throw consumer.getCloseReason();
        }
    }

    private void declareQueue() throws Exception {
        Channel channel = idle.createChannel();
        channel.queueDeclare(UUID.randomUUID().toString(), false, false, false, null);
        channel.close();
    }

    @Override
    public void close() {
        busy.abort(BrokerCluster.HANDSHAKE_MILLIS);
        idle.abort(BrokerCluster.HANDSHAKE_MILLIS);
    }
}
