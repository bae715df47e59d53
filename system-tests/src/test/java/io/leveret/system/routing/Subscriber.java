package io.leveret.system.routing;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.system.harness.BrokerCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Keeps declaring, binding and unbinding its own queues, and consumes them. It rejects some messages, and consumes those from its
 * dead-letter queue. Only the library's topology recovery ever repeats one of its binds.
 */
final class Subscriber extends RecoveringClient {
    /** What the subscribers of a workload share. */
    record Context(RoutingHistory history, RecentRoutes routes, QueueOptions options, List<DuplicateBinder> binders) {}

    private static final int MAX_QUEUES = 4;
    private static final int NEW_QUEUE_INTERVAL = 15;
    private static final int MAX_BINDINGS = 8;
    private static final int REJECT_INTERVAL = 7;
    /** One in so many bindings is to a fanout exchange, whose messages cause most of the load. */
    private static final int FANOUT_INTERVAL = 5;

    private static final List<Exchange> FANOUTS = List.of(Exchange.DURABLE_FANOUT, Exchange.TRANSIENT_FANOUT);
    private static final List<Exchange> TOPICS = List.of(Exchange.DURABLE_TOPIC, Exchange.TRANSIENT_TOPIC);

    private final int node;
    private final Context context;
    private final Random random;
    private final String deadLetterQueue;
    private final List<String> queues = new ArrayList<>();
    /** Those that it may unbind. */
    private final List<Binding> bindings = new ArrayList<>();

    /** One for each queue, so that a channel error leaves no other queue without a consumer. */
    private final Map<String, Channel> consumerChannels = new HashMap<>();

    private boolean isSetUp;
    private int keys;

    Subscriber(String name, BrokerCluster cluster, int node, Context context, Random random) {
        super(name, cluster, node, context.history());
        this.node = node;
        this.context = context;
        this.random = random;
        deadLetterQueue = name + ".dead";
    }

    @Override
    void step(Channel on) throws IOException {
        restoreConsumers(on);
        if (!isSetUp) {
            setUp(on);
        } else if (!isStopped()) {
            changeTopology(on);
        }
    }

    /** The library does not restore a consumer that the broker has cancelled, or whose recovery has failed. */
    private void restoreConsumers(Channel on) throws IOException {
        if (!isConsumed(deadLetterQueue)) {
            declare(on, deadLetterQueue, context.options().permanent());
            consume(deadLetterQueue);
        }
        for (String queue : queues) {
            if (!isConsumed(queue)) {
                declare(on, queue, context.options().deadLettering(queue));
                consume(queue);
            }
        }
    }

    private boolean isConsumed(String queue) {
        Channel channel = consumerChannels.get(queue);
        return channel != null && channel.isOpen();
    }

    private void setUp(Channel on) throws IOException {
        if (queues.isEmpty()) {
            addQueue(on);
        }
        bind(on, new Binding(Exchange.DURABLE_FANOUT, queues.get(0), ""));
        isSetUp = true;
    }

    private void changeTopology(Channel on) throws IOException {
        if (random.nextInt(NEW_QUEUE_INTERVAL) == 0 && queues.size() < MAX_QUEUES) {
            addQueue(on);
        } else if (random.nextInt(2 * MAX_BINDINGS) < bindings.size()) {
            Binding binding = bindings.remove(random.nextInt(bindings.size()));
            RoutingHistory.Request<Binding> request = history.onUnbind(binding, name, System.nanoTime());
            on.queueUnbind(binding.queue(), binding.exchange().amqpName, binding.key());
            request.acknowledge(System.nanoTime());
        } else {
            addBinding(on);
        }
    }

    private void addQueue(Channel on) throws IOException {
        String queue = name + ".queue" + ++keys;
        bind(on, new Binding(Exchange.DEAD_LETTERS, deadLetterQueue, queue));
        var declaration = history.onBind(new Binding(Exchange.DEFAULT, queue, queue), name, System.nanoTime());
        declare(on, queue, context.options().deadLettering(queue));
        long declared = System.nanoTime();
        context.routes().add(new Route(Exchange.DEFAULT, queue));
        // Until it has a consumer the queue may expire. A successful consume shows that it did not.
        consume(queue);
        declaration.acknowledge(declared);
        queues.add(queue);
    }

    /** Binds a new key. The pika subscribers also receive the keys that start with "audit", and nobody else receives the others. */
    private void addBinding(Channel on) throws IOException {
        Exchange exchange = (random.nextInt(FANOUT_INTERVAL) == 0 ? FANOUTS : TOPICS).get(random.nextInt(2));
        String suffix = "." + name + "." + ++keys;
        String key = (random.nextBoolean() ? "audit" : "plain") + suffix;
        String pattern = List.of(key, "*" + suffix, "#" + suffix).get(random.nextInt(3));
        Binding binding = new Binding(exchange, queues.get(random.nextInt(queues.size())), pattern);
        context.routes().add(new Route(exchange, key));
        if (random.nextInt(3) == 0) {
            int nodes = context.binders().size();
            context.binders().get((node + random.nextInt(nodes - 1)) % nodes).submit(binding);
        }
        bindings.add(binding);
        bind(on, binding);
    }

    private static void declare(Channel on, String queue, Map<String, Object> arguments) throws IOException {
        on.queueDeclare(queue, true, false, false, arguments);
    }

    private void consume(String queue) throws IOException {
        Channel channel = replace(consumerChannels.get(queue));
        consumerChannels.put(queue, channel);
        channel.basicConsume(queue, false, new QueueConsumer(channel, queue));
    }

    private final class QueueConsumer extends DefaultConsumer {
        private final String queue;

        QueueConsumer(Channel channel, String queue) {
            super(channel);
            this.queue = queue;
        }

        @Override
        public void handleCancel(String tag) throws IOException {
            System.out.println(name + ": the broker has cancelled the consumer of " + queue);
            getChannel().abort();
        }

        @Override
        public void handleDelivery(String tag, Envelope envelope, AMQP.BasicProperties properties, byte[] body) {
            String id = new String(body, StandardCharsets.UTF_8);
            // Decided by the id, so that a redelivery is rejected again.
            boolean isRejected = !queue.equals(deadLetterQueue) && id.hashCode() % REJECT_INTERVAL == 0;
            if (queue.equals(deadLetterQueue)) {
                history.onDeadLetter(id, envelope.getRoutingKey());
            } else {
                history.onDelivery(id, queue);
            }
            try {
                if (isRejected) {
                    history.onReject(id, queue);
                    getChannel().basicReject(envelope.getDeliveryTag(), false);
                } else {
                    getChannel().basicAck(envelope.getDeliveryTag(), false);
                }
            } catch (IOException | ShutdownSignalException e) {
                // The connection is lost, so the broker redelivers the message.
            }
        }
    }
}
