package io.leveret.system.routing;

import com.rabbitmq.client.Channel;
import io.leveret.system.harness.BrokerCluster;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Repeats the bind that a subscriber has just sent through another node, as a second instance of an application does. Its node may
 * already have the binding, but its {@code bind-ok} promises as much as the first one.
 */
final class DuplicateBinder extends RecoveringClient {
    private final AtomicReference<Binding> next = new AtomicReference<>();

    DuplicateBinder(BrokerCluster cluster, int node, RoutingHistory history) {
        super("binder" + node, cluster, node, history);
    }

    /** Replaces a binding that has not been sent yet. Thread-safe. */
    void submit(Binding binding) {
        next.set(binding);
    }

    @Override
    void step(Channel on) throws IOException {
        Binding binding = next.getAndSet(null);
        if (binding != null) {
            bind(on, binding);
        }
    }
}
