package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A web shop with about 40 queues and named clients, which gives the pages something to show. */
final class Shop implements AutoCloseable {
    /** The queue that node 3 leads, so that the loss of this node shows on its charts. */
    static final String BUSIEST_QUEUE = "orders.new";

    private static final String QUEUES = """
            audit.log crm.erasure crm.sync images.resize images.thumbnails invoices.render ledger.entries ledger.snapshots
            mail.bounces mail.newsletter mail.transactional orders.cancelled orders.failed orders.packed orders.paid
            orders.returns orders.shipped payments.authorise payments.capture payments.refund payments.webhooks push.android
            push.ios recommendations.train reports.adhoc reports.nightly search.customers search.products search.reindex
            shipping.customs shipping.labels shipping.tracking sms.outgoing stock.recount stock.release stock.reserve""";

    private final Cluster cluster;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<Connection> connections = new ArrayList<>();

    /** What a consumer does with a delivery. */
    private interface Handler {
        void handle(Channel channel, long tag) throws IOException;
    }

    Shop(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Declares the queues, and starts clients that keep up with their messages. */
    void open() throws Exception {
        String definitions = Files.readString(Path.of("src/test/resources/gallery.json"));
        assertThat(cluster.api("POST", "/api/definitions", definitions).status())
                .isLessThan(300);
        declareQueues();
        consume("fulfilment-1", BUSIEST_QUEUE, 50, (channel, tag) -> {
            if (tag % 100 == 0) {
                channel.basicReject(tag, false);
            } else {
                channel.basicAck(tag, false);
            }
        });
        Handler ack = (channel, tag) -> channel.basicAck(tag, false);
        consume("mailer-4", "mail.transactional", 50, ack);
        consume("mailer-5", "mail.transactional", 50, ack);
        consume("payments-1", "payments.authorise", 20, ack);
        consume("bookkeeper", "ledger.entries", 100, ack);
        consume("warehouse", "stock.reserve", 10, ack);
        Channel workers = connect("workers", 2);
        Channel catalogue = connect("catalogue", 1);
        int turn = 0;
        for (String queue : QUEUES.split("\\s+", -1)) {
            if (queue.matches("(audit|crm|images|push|search|shipping|sms)\\..*")) {
                workers.basicConsume(
                        queue,
                        false,
                        (tag, delivery) ->
                                workers.basicAck(delivery.getEnvelope().getDeliveryTag(), false),
                        tag -> {});
                publishEvery(400 + 700 * (turn++ % 4), catalogue, "", queue);
            }
        }
        Channel checkout = connect("checkout", 1);
        publishEvery(50, checkout, "shop", BUSIEST_QUEUE);
        publishEvery(100, checkout, "shop", "mail.transactional");
        publishEvery(220, checkout, "shop", "payments.authorise");
        publishEvery(450, checkout, "shop", "ledger.entries");
        publishEvery(300, checkout, "shop", "stock.reserve");
    }

    private void declareQueues() throws Exception {
        try (Connection first = cluster.connect(1);
                Connection second = cluster.connect(2);
                Connection third = cluster.connect(3)) {
            List<Channel> channels = List.of(first.createChannel(), second.createChannel(), third.createChannel());
            int turn = 0;
            for (String queue : QUEUES.split("\\s+", -1)) {
                Map<String, Object> arguments =
                        queue.startsWith("ledger") ? Map.of("x-queue-type", "quorum") : Map.of();
                channels.get(turn++ % channels.size()).queueDeclare(queue, true, false, false, arguments);
            }
            Channel channel = channels.get(2);
            channel.queueDeclare(BUSIEST_QUEUE, true, false, false, Map.of("x-dead-letter-exchange", "failed"));
            channel.queueBind("orders.failed", "failed", "");
            for (String queue : List.of(
                    BUSIEST_QUEUE,
                    "mail.transactional",
                    "payments.authorise",
                    "ledger.entries",
                    "stock.reserve",
                    "invoices.render")) {
                channel.queueBind(queue, "shop", queue);
            }
        }
    }

    /** Adds a consumer that never acks, a backlog without a consumer, and a consumer that is too slow. */
    void causeFlowProblems() throws Exception {
        String quick = "{\"pattern\":\".*\",\"definition\":{\"diagnosis-period\":10000}}";
        assertThat(cluster.api("PUT", "/api/operator-policies/%2F/quick", quick).status())
                .isEqualTo(201);
        consume("mailer-6", "mail.transactional", 20, (channel, tag) -> {});
        consume("pdf-renderer", "invoices.render", 1, (channel, tag) -> {
            Future<?> unused = timer.schedule(
                    () -> {
                        channel.basicAck(tag, false);
                        return null;
                    },
                    400,
                    TimeUnit.MILLISECONDS);
        });
        Channel marketing = connect("marketing", 2);
        for (int i = 0; i < 14_000; i++) {
            marketing.basicPublish("", "mail.newsletter", null, new byte[10]);
        }
        publishEvery(80, connect("billing", 1), "shop", "invoices.render");
    }

    private Channel connect(String client, int node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(cluster.host(node));
        factory.setPort(cluster.amqpPort(node));
        factory.setHandshakeTimeout(60_000);
        factory.setAutomaticRecoveryEnabled(false);
        Connection connection = factory.newConnection(client);
        connections.add(connection);
        return connection.createChannel();
    }

    private void consume(String client, String queue, int prefetch, Handler handler) throws Exception {
        Channel channel = connect(client, 1 + connections.size() % 2);
        channel.basicQos(prefetch);
        channel.basicConsume(
                queue,
                false,
                (tag, delivery) ->
                        handler.handle(channel, delivery.getEnvelope().getDeliveryTag()),
                tag -> {});
    }

    private void publishEvery(int millis, Channel channel, String exchange, String routingKey) {
        AtomicInteger order = new AtomicInteger(48_000);
        Future<?> unused = timer.scheduleWithFixedDelay(
                () -> {
                    byte[] body = ("{\"order\": " + order.incrementAndGet() + "}").getBytes(StandardCharsets.UTF_8);
                    try {
                        channel.basicPublish(exchange, routingKey, MessageProperties.PERSISTENT_TEXT_PLAIN, body);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                0,
                millis,
                TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        connections.forEach(connection -> connection.abort(1_000));
    }
}
