package io.leveret.system.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.system.capacity.ThrottledClient.Pace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.JsonNode;

/** The queues and clients of one overload, in a vhost of their own and with a {@link Bystander}. Used by the test's thread. */
final class Overload implements AutoCloseable {
    static final int KIB = 1 << 10;
    static final int MIB = 1 << 20;
    static final String MIRROR_ALL = "{'ha-mode':'all','ha-sync-mode':'automatic'}";

    private static final int PREFETCH = 20;

    enum QueueType {
        PLAIN,
        MIRRORED,
        QUORUM
    }

    /** A connection, and the task that publishes or subscribes on it. */
    record Client(ThrottledClient socket, Future<?> task) {}

    private interface ChannelTask {
        void run(Channel channel) throws Exception;
    }

    private final MonitoredCluster cluster;
    private final String vhost = "overload" + System.nanoTime();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Client> clients = new ArrayList<>();
    private final List<Runnable> unstarted = new ArrayList<>();
    private final List<Fanout> fanouts = new ArrayList<>();
    private final Queue<String> clientErrors = new ConcurrentLinkedQueue<>();
    private final int evictionsBefore;
    private final Bystander bystander;

    Overload(MonitoredCluster cluster) throws Exception {
        this.cluster = cluster;
        evictionsBefore = cluster.evictions();
        cluster.api.send(1, "PUT", "/vhosts/" + vhost, "{}");
        cluster.api.send(1, "PUT", "/permissions/" + vhost + "/guest", "{'configure':'.*','write':'.*','read':'.*'}");
        setPolicy(QueueType.MIRRORED.name(), MIRROR_ALL);
        bystander = new Bystander(cluster);
    }

    /** Sets a policy for the queues whose names contain the word. They contain their exchange and their type. */
    void setPolicy(String word, String definition) throws IOException, InterruptedException {
        String body = "{'pattern':'%s','apply-to':'queues','definition':%s}".formatted(word, definition);
        cluster.api.send(1, "PUT", "/policies/" + vhost + "/" + word, body);
    }

    /** Declares an exchange and its durable queues. Each combination of a type and a leader gets an equal share. */
    Fanout declare(String exchange, int count, List<QueueType> types, List<Integer> leaders) throws Exception {
        List<String> queues = IntStream.range(0, count)
                .mapToObj(i -> exchange + "." + types.get(i / leaders.size() % types.size()) + "." + i)
                .toList();
        cluster.api.send(1, "PUT", "/exchanges/" + vhost + "/" + exchange, "{'type':'fanout','durable':true}");
        // Concurrent declarations share Raft entries.
        int connections = Math.min(count, 10 * leaders.size());
        List<Client> declarers = new ArrayList<>();
        for (int i = 0; i < connections; i++) {
            int first = i;
            declarers.add(connect(leaders.get(i % leaders.size()), Pace.FAST, channel -> {
                for (int next = first; next < count; next += connections) {
                    String queue = queues.get(next);
                    String type = queue.contains(QueueType.QUORUM.name()) ? "quorum" : "classic";
                    channel.queueDeclare(queue, true, false, false, Map.of("x-queue-type", type));
                    channel.queueBind(queue, exchange, "");
                }
            }));
        }
        awaitDone("the queues are declared", declarers);
        disconnect(declarers);
        Fanout fanout = new Fanout(exchange, queues);
        fanouts.add(fanout);
        return fanout;
    }

    Client publish(Fanout fanout, int node, Pace pace, int messages, int bytes) throws Exception {
        return connect(node, pace, channel -> fanout.publish(channel, messages, bytes));
    }

    Client consume(Fanout fanout, List<String> queues, int node, Pace pace) throws Exception {
        return connect(node, pace, channel -> {
            channel.basicQos(PREFETCH);
            for (String queue : queues) {
                channel.basicConsume(
                        queue,
                        (tag, message) -> {
                            if (!fanout.recordDelivery(queue, message)) {
                                clientErrors.add(queue + " delivered a wrong body");
                            }
                            channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
                        },
                        tag -> clientErrors.add("the consumer of " + queue + " was cancelled"));
            }
        });
    }

    /** The task starts at the next {@link #await}. A node may disconnect a stalled client, but no other. */
    private Client connect(int node, Pace pace, ChannelTask task) throws Exception {
        ThrottledClient socket = new ThrottledClient(cluster.nodes.amqpPort(node), vhost, pace);
        Consumer<Exception> onError = error -> {
            if (pace != Pace.STALLED && !socket.isClosed()) {
                clientErrors.add("a %s client of node %d: %s, %s".formatted(pace, node, error, error.getCause()));
            }
        };
        socket.connection().addShutdownListener(onError::accept);
        Channel channel = socket.connection().createChannel();
        FutureTask<Void> future = new FutureTask<>(() -> {
            try {
                task.run(channel);
            } catch (IOException | ShutdownSignalException e) {
                onError.accept(e);
            }
            return null;
        });
        unstarted.add(future);
        Client client = new Client(socket, future);
        clients.add(client);
        return client;
    }

    void disconnect(List<Client> some) throws IOException {
        for (Client each : some) {
            each.socket.close();
        }
    }

    /** First starts the tasks of all new clients, so that they hit the nodes together. */
    void await(String description, ThrowingRunnable assertion) {
        unstarted.forEach(threads::execute);
        unstarted.clear();
        cluster.await(description, () -> assertThat(clientErrors).isEmpty(), assertion);
    }

    void awaitDone(String description, List<Client> some) throws Exception {
        await(
                description,
                () -> assertThat(some.stream()
                                .filter(each -> !each.task.isDone())
                                .count())
                        .as("unfinished clients")
                        .isZero());
        for (Client each : some) {
            each.task.get();
        }
    }

    /** Waits until each publisher is in the middle of a large body. */
    void awaitUploading(List<Client> publishers) {
        await("the uploads have begun", () -> assertThat(publishers).allMatch(each -> each.socket.isUploading()));
    }

    /** The {@code replicas} of each queue whose name contains a match of the pattern. */
    List<JsonNode> replicas(String regex) throws IOException, InterruptedException {
        Predicate<String> isSelected = Pattern.compile(regex).asPredicate();
        return cluster.api
                .get(1, "/queues/" + vhost + "?disable_stats=true")
                .valueStream()
                .filter(queue -> isSelected.test(queue.path("name").asString()))
                .map(queue -> queue.path("replication").path("replicas"))
                .toList();
    }

    /** Waits until the queues whose names contain a match of the pattern are in sync on all nodes. */
    void awaitInSync(String regex) {
        await("the mirrors are in sync", () -> {
            List<JsonNode> behind = replicas(regex).stream()
                    .filter(all -> all.valueStream()
                                    .filter(each -> each.path("in_sync").asBoolean())
                                    .count()
                            < MonitoredCluster.NODES.size())
                    .toList();
            assertThat(behind.size())
                    .as(() -> "queues out of sync, such as " + behind.get(0))
                    .isZero();
        });
    }

    /** Waits until each queue has delivered every confirmed message, except for the excluded queues. */
    void awaitDelivered(Fanout fanout, List<String> excluded) {
        await(
                "each queue delivers every confirmed message",
                () -> assertThat(fanout.incompleteQueues().stream()
                                .filter(queue -> !excluded.contains(queue))
                                .limit(10))
                        .isEmpty());
    }

    /** Consumes all queues through the node, and checks that nothing confirmed is lost. */
    void drain(Fanout fanout, int node) throws Exception {
        consume(fanout, fanout.queues, node, Pace.FAST);
        awaitDelivered(fanout, List.of());
    }

    /** Checks the bystander and the nodes. Then deletes the vhost, so that the cluster can be used again. */
    void finish() throws Exception {
        bystander.verify();
        assertThat(clientErrors).isEmpty();
        disconnect(clients);
        cluster.api.send(1, "DELETE", "/vhosts/" + vhost, "");
        cluster.check();
    }

    /** Disconnects all clients, and prints the statistics. */
    @Override
    public void close() throws IOException {
        System.out.printf(
                "%d confirmed, %d nacked, %d refused with 311, %d evictions, longest pause of the bystander %d ms%n",
                fanouts.stream().mapToInt(Fanout::confirmed).sum(),
                fanouts.stream().mapToInt(each -> each.nacks.get()).sum(),
                fanouts.stream().mapToInt(each -> each.refusals.get()).sum(),
                cluster.evictions() - evictionsBefore,
                bystander.longestPauseMillis());
        bystander.close();
        disconnect(clients);
        threads.shutdownNow();
    }
}
