package io.leveret.system.routing;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Requirement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The applications of a round. Each node has a {@link Publisher}, two {@link Subscriber}s, a {@link DuplicateBinder},
 * and a pika publisher and subscriber. They use only AMQP, and start immediately.
 *
 * <p>Each node has a Java publisher with connection and topology recovery, which sends 20 messages a second, mostly to
 * the newest bindings, stays on its node and never resends. Two Java subscribers declare queues, bind and unbind them
 * to topic and fanout exchanges, durable or not, and reject every seventh message. A binder repeats their binds through
 * another node. A pika publisher and subscriber declare non-durable exchanges whenever they connect, and fail over to
 * another node. All libraries keep their defaults.
 *
 * <p>Queues are durable, with {@code ha-mode: all} and {@code x-expires}. Those of the Java subscribers dead-letter.
 */
public final class RoutingWorkload implements AutoCloseable {
    static final String PYTHON = "/usr/bin/python3";

    private static final int PUBLISH_MILLIS = 50;
    private static final int DUPLICATE_BIND_MILLIS = 100;
    private static final int MIN_CHANGE_MILLIS = 600;

    private final RoutingHistory history;
    private final List<Publisher> publishers = new ArrayList<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final List<DuplicateBinder> binders = new ArrayList<>();
    private final List<String> publisherNames = new ArrayList<>();
    private final PikaApplications pika;

    public RoutingWorkload(BrokerCluster cluster, int nodes, QueueOptions options, long seed, RoutingHistory history)
            throws IOException {
        this.history = history;
        pika = new PikaApplications(cluster, nodes, options, history);
        Random random = new Random(seed);
        RecentRoutes routes = new RecentRoutes();
        Subscriber.Context context = new Subscriber.Context(history, routes, options, binders);
        for (int node = 1; node <= nodes; node++) {
            Publisher publisher = new Publisher(cluster, node, history, routes, new Random(random.nextLong()));
            publishers.add(publisher);
            publisherNames.addAll(List.of(publisher.name, "pika-publisher" + node));
            binders.add(new DuplicateBinder(cluster, node, history));
            for (String suffix : List.of("a", "b")) {
                String name = "subscriber" + node + suffix;
                subscribers.add(new Subscriber(name, cluster, node, context, new Random(random.nextLong())));
            }
        }
        publishers.forEach(each -> each.start(PUBLISH_MILLIS));
        binders.forEach(each -> each.start(DUPLICATE_BIND_MILLIS));
        subscribers.forEach(each -> each.start(MIN_CHANGE_MILLIS + random.nextInt(MIN_CHANGE_MILLIS)));
    }

    public static void checkRequirements() throws Exception {
        Requirement.needs("Debian's python3-pika", PYTHON, "-c", "import pika");
    }

    /** Empty once every application has done enough checkable work since this time. */
    public List<String> coverageGaps(long from) {
        return history.coverageGaps(
                publisherNames, subscribers.stream().map(each -> each.name).toList(), from);
    }

    /** Ends publishes and changes of the topology. Consumers continue. */
    public void stop() throws IOException {
        javaClients().forEach(RecoveringClient::stop);
        pika.stopPublishing();
    }

    public boolean awaitsConfirms() {
        return publishers.stream().anyMatch(Publisher::awaitsConfirms);
    }

    private Stream<RecoveringClient> javaClients() {
        return Stream.of(publishers, subscribers, binders).flatMap(List::stream);
    }

    @Override
    public void close() throws IOException {
        try (pika) {
            javaClients().forEach(RecoveringClient::close);
        }
    }
}
