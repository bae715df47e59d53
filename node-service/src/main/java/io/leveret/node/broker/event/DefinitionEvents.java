package io.leveret.node.broker.event;

import io.leveret.node.broker.definitions.AuthoredChange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the events for definition changes. The thread that applies metadata only hands each change to an executor,
 * because deleting a vhost can cause thousands of events. Thread-safe.
 */
public final class DefinitionEvents {
    private static final Logger LOG = LoggerFactory.getLogger(DefinitionEvents.class);

    private final BrokerEvents events;
    private final Executor executor;

    private final AtomicLong droppedChanges = new AtomicLong();

    /** @param executor must run tasks serially and in order, and reject them when its queue is full */
    public DefinitionEvents(BrokerEvents events, Executor executor) {
        this.events = events;
        this.executor = executor;
    }

    /** Called when a change that this node proposed has taken effect. */
    public void onChanged(AuthoredChange change) {
        if (!events.hasSubscribers()) {
            return;
        }
        try {
            executor.execute(() -> publish(change));
        } catch (RejectedExecutionException e) {
            if (droppedChanges.getAndIncrement() == 0) {
                LOG.warn("dropping definition events for amq.rabbitmq.event: the backlog is full");
            }
        }
    }

    private void publish(AuthoredChange change) {
        eventsFor(change).forEach(event -> events.publish(event.kind(), event.fields()));
        long dropped = droppedChanges.getAndSet(0);
        if (dropped > 0) {
            LOG.warn("the events of {} changed definitions were dropped", dropped);
        }
    }

    static List<BrokerEvent> eventsFor(AuthoredChange change) {
        EventCollector collector = new EventCollector(change.author());
        SettingEvents settings = new SettingEvents(collector, change.before(), change.after());
        AccessEvents access = new AccessEvents(collector, change.before(), change.after());
        settings.addVhostEvents(change.delta());
        TopologyEvents.add(collector, change);
        access.addUserEvents(change.delta().access());
        settings.addPolicyEvents(change.delta().policies());
        if (change.delta().hasParameters()) {
            access.addLimitEvents();
            settings.addParameterEvents();
        }
        change.delta().vhostsDeleted().forEach(vhost -> collector.add("vhost.deleted", Map.of("name", vhost.value())));
        return collector.events();
    }
}
