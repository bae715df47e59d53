package io.leveret.system.workload;

import io.leveret.system.harness.BrokerCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A publisher and a consumer on each node. They write down all that they do, and connect again after an error. */
public final class Workload implements AutoCloseable {
    private final List<LoadPublisher> publishers = new ArrayList<>();
    private final Map<Integer, LoadConsumer> consumers = new HashMap<>();
    private final List<LoadClient> clients = new ArrayList<>();

    public Workload(BrokerCluster cluster, int nodes, List<String> queues, History history) {
        this(cluster, IntStream.rangeClosed(1, nodes).boxed().toList(), queues, 1, history);
    }

    /** @param perTurn so many messages go from each publisher to each queue, about 40 times a second */
    public Workload(BrokerCluster cluster, List<Integer> nodes, List<String> queues, int perTurn, History history) {
        for (int node : nodes) {
            LoadPublisher publisher = new LoadPublisher(cluster, node, "", queues, perTurn, history);
            publishers.add(publisher);
            clients.add(publisher);
            LoadConsumer consumer = new LoadConsumer(cluster, node, queues, history);
            consumers.put(node, consumer);
            clients.add(consumer);
        }
        clients.forEach(LoadClient::start);
    }

    public void stopPublishing() {
        publishers.forEach(LoadPublisher::stopPublishing);
    }

    public void resumePublishing() {
        publishers.forEach(each -> each.stopAfter(Long.MAX_VALUE));
    }

    /** Makes a node's consumer hold a full prefetch of unacked messages until it reconnects. */
    public void exhaustPrefetch(int node) {
        consumers.get(node).exhaustPrefetch();
    }

    /** Whether all publishes on open connections are confirmed or nacked. */
    public boolean isAnswered() {
        return publishers.stream().allMatch(LoadPublisher::isAnswered);
    }

    @Override
    public void close() {
        clients.forEach(LoadClient::close);
    }
}
