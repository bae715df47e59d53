package io.leveret.system.problems;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DeliverCallback;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** Applications that work as intended, on three nodes. Each {@link #runRound} sends a little of everything. Not thread-safe. */
final class HealthyTraffic implements AutoCloseable {
    static final List<String> FLOWS =
            List.of("work", "deduplicated", "retried", "rpc", "direct reply", "returned", "mqtt", "mqtt session");

    private static final String DIRECT_REPLY = "amq.rabbitmq.reply-to";
    private static final AMQP.BasicProperties PERSISTENT = MessageProperties.MINIMAL_PERSISTENT_BASIC;
    private static final byte[] BODY = "a message".getBytes(UTF_8);
    private static final int ROUNDS_PER_VISIT = 10;

    private final Cluster cluster;
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final Map<String, Integer> received = new ConcurrentHashMap<>();
    private final Channel publisher;
    private final String replyQueue;
    private final MqttClient sensor;
    private int round;

    HealthyTraffic(Cluster cluster) throws Exception {
        this.cluster = cluster;
        startWorkers(open(2));
        startWorkers(open(3));
        publisher = open(1).createChannel();
        publisher.confirmSelect();
        publisher.addReturnListener(returned -> count("returned"));
        replyQueue = publisher.queueDeclare().getQueue();
        publisher.basicConsume(replyQueue, true, (tag, reply) -> count("rpc"), tag -> {});
        publisher.basicConsume(DIRECT_REPLY, true, (tag, reply) -> count("direct reply"), tag -> {});
        sensor = connectMqtt(1, "sensor", true, payload -> {});
        clients.add(() -> disconnect(sensor));
        MqttClient display = connectMqtt(2, "display", true, payload -> count("mqtt"));
        clients.add(() -> disconnect(display));
        display.subscribe("sensors/#", 1);
    }

    private Connection open(int node) throws Exception {
        Connection connection = cluster.connect(node);
        clients.add(connection);
        return connection;
    }

    private void startWorkers(Connection connection) throws IOException {
        Channel channel = connection.createChannel();
        channel.basicQos(20);
        consume(channel, "work", Map.of(), (tag, message) -> count("work"));
        consume(channel, "payments", Map.of("x-message-deduplication", true), (tag, message) -> count("deduplicated"));
        consume(
                channel,
                "requests",
                Map.of(),
                (tag, request) ->
                        channel.basicPublish("", request.getProperties().getReplyTo(), null, BODY));
        channel.queueDeclare(
                "mail", true, false, false, Map.of("x-delayed-retry-type", "all", "x-delayed-retry-min", 2_000));
        channel.basicConsume(
                "mail",
                (tag, message) -> {
                    if (message.getEnvelope().isRedeliver()) {
                        count("retried");
                        channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
                    } else {
                        channel.basicReject(message.getEnvelope().getDeliveryTag(), true);
                    }
                },
                tag -> {});
    }

    private static void consume(Channel channel, String queue, Map<String, Object> arguments, DeliverCallback handler)
            throws IOException {
        channel.queueDeclare(queue, true, false, false, arguments);
        channel.basicConsume(
                queue,
                (tag, message) -> {
                    handler.handle(tag, message);
                    channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
                },
                tag -> {});
    }

    void runRound() throws Exception {
        round++;
        AMQP.BasicProperties keyed = PERSISTENT
                .builder()
                .headers(Map.of("x-deduplication-header", "payment-" + round))
                .build();
        for (int i = 0; i < 3; i++) {
            publisher.basicPublish("", "work", PERSISTENT, BODY);
            publisher.basicPublish("", "payments", keyed, BODY);
        }
        publisher.basicPublish("", "mail", PERSISTENT, BODY);
        publisher.basicPublish("amq.direct", "nobody", true, null, BODY);
        for (String replyTo : List.of(replyQueue, DIRECT_REPLY)) {
            publisher.basicPublish(
                    "", "requests", PERSISTENT.builder().replyTo(replyTo).build(), BODY);
        }
        publisher.waitForConfirmsOrDie(60_000);
        for (String topic : List.of("sensors/hall", "commands/phone", "nobody/listens")) {
            sensor.publish(topic, BODY, 1, false);
        }
        if (round % ROUNDS_PER_VISIT == 0) {
            visit(1 + round / ROUNDS_PER_VISIT % 3);
        }
    }

    /** Runs short-lived clients, which leave unread messages in their temporary queues. */
    private void visit(int node) throws Exception {
        try (Connection connection = cluster.connect(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            String abandoned = channel.queueDeclare().getQueue();
            String deleted = channel.queueDeclare().getQueue();
            String named = "events." + round;
            channel.queueDeclare(named, false, false, true, Map.of());
            channel.basicConsume(named, (tag, message) -> {}, tag -> {});
            for (String queue : List.of(abandoned, deleted, named)) {
                channel.basicPublish("", queue, null, BODY);
            }
            channel.waitForConfirmsOrDie(60_000);
            channel.queueDelete(deleted);
        }
        String last = "round " + round;
        CompletableFuture<Void> caughtUp = new CompletableFuture<>();
        MqttClient phone = connectMqtt(node, "phone", false, payload -> {
            count("mqtt session");
            if (payload.equals(last)) {
                caughtUp.complete(null);
            }
        });
        phone.subscribe("commands/phone", 1);
        sensor.publish("commands/phone", last.getBytes(UTF_8), 1, false);
        caughtUp.get(60, TimeUnit.SECONDS);
        disconnect(phone);
    }

    private MqttClient connectMqtt(int node, String id, boolean isClean, Consumer<String> listener)
            throws MqttException {
        MqttClient client = new MqttClient(
                "tcp://" + cluster.host(node) + ":" + cluster.mqttPort(node), id, new MemoryPersistence());
        MqttConnectOptions options = new MqttConnectOptions();
        options.setCleanSession(isClean);
        options.setUserName("guest");
        options.setPassword("guest".toCharArray());
        client.setTimeToWait(60_000);
        // A session's backlog follows the CONNACK, and Paho never acks what arrives before it has a callback.
        client.setCallback(new MqttCallback() {
            @Override
            public void messageArrived(String topic, MqttMessage message) {
                listener.accept(new String(message.getPayload(), UTF_8));
            }

            @Override
            public void connectionLost(Throwable cause) {
                count("lost connection");
            }

            @Override
            public void deliveryComplete(IMqttDeliveryToken token) {}
        });
        client.connect(options);
        return client;
    }

    private static void disconnect(MqttClient client) throws MqttException {
        client.disconnect();
        client.close();
    }

    private void count(String flow) {
        received.merge(flow, 1, Integer::sum);
    }

    /** Returns how many messages have arrived, for each of the {@link #FLOWS} that has had any. */
    Map<String, Integer> received() {
        return Map.copyOf(received);
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
    }
}
