package io.leveret.system.routing;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.routing.RoutingHistory.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;

/** Publishes persistent messages without waiting for their confirms, so it also sends to a stalled node. It never resends. */
final class Publisher extends RecoveringClient {
    /** Every so many messages, one goes to the exchange on which pauses are measured. */
    private static final int FANOUT_INTERVAL = 4;

    private final RecentRoutes routes;
    private final Random random;
    private volatile NavigableMap<Long, Request<Route>> unconfirmed = new ConcurrentSkipListMap<>();
    private int published;

    Publisher(BrokerCluster cluster, int node, RoutingHistory history, RecentRoutes routes, Random random) {
        super("publisher" + node, cluster, node, history);
        this.routes = routes;
        this.random = random;
    }

    @Override
    void onChannelOpened(Channel opened) throws IOException {
        NavigableMap<Long, Request<Route>> pending = new ConcurrentSkipListMap<>();
        opened.addConfirmListener(
                (tag, isMultiple) -> {
                    Map<Long, Request<Route>> confirmed = covered(pending, tag, isMultiple);
                    confirmed.values().forEach(each -> each.acknowledge(System.nanoTime()));
                    confirmed.clear();
                },
                (tag, isMultiple) -> covered(pending, tag, isMultiple).clear());
        unconfirmed = pending;
        opened.confirmSelect();
    }

    private static Map<Long, Request<Route>> covered(
            NavigableMap<Long, Request<Route>> pending, long tag, boolean isMultiple) {
        return pending.subMap(isMultiple ? 0 : tag, true, tag, true);
    }

    @Override
    void onConnectionLost() {
        unconfirmed.clear();
    }

    @Override
    void step(Channel on) throws IOException {
        if (isStopped()) {
            return;
        }
        published++;
        String id = name + "." + published;
        Route route = published % FANOUT_INTERVAL == 0 ? new Route(Exchange.DURABLE_FANOUT, "") : routes.pick(random);
        unconfirmed.put(on.getNextPublishSeqNo(), history.onPublish(id, route, name, System.nanoTime()));
        on.basicPublish(
                route.exchange().amqpName,
                route.key(),
                MessageProperties.MINIMAL_PERSISTENT_BASIC,
                id.getBytes(StandardCharsets.UTF_8));
    }

    boolean awaitsConfirms() {
        return isConnected() && !unconfirmed.isEmpty();
    }
}
