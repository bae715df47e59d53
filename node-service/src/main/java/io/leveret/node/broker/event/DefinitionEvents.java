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
 * Publishes events of changed definitions. The thread that applies metadata only hands a change over, because to delete a
 * vhost can cause thousands of events. Any thread.
 */
public final class DefinitionEvents {
    private static final Logger LOG = LoggerFactory.getLogger(DefinitionEvents.class);

    private final BrokerEvents events;
    private final Executor executor;

    private final AtomicLong dropped = new AtomicLong();

    /** @param executor runs one task at a time, in order, and rejects those that would wait in too long a queue */
    public DefinitionEvents(BrokerEvents events, Executor executor) {
        this.events = events;
        this.executor = executor;
    }

    /** This node has proposed the change, and it has taken effect. */
    public void changed(AuthoredChange change) {
        if (!events.areWanted()) {
            return;
        }
        try {
            executor.execute(() -> publish(change));
        } catch (RejectedExecutionException tooMany) {
            if (dropped.getAndIncrement() == 0) {
                LOG.warn("dropping definition events for amq.rabbitmq.event: the backlog is full");
            }
        }
    }

    private void publish(AuthoredChange change) {
        of(change).forEach(each -> events.publish(each.kind(), each.fields()));
        long lost = dropped.getAndSet(0);
        if (lost > 0) {
            LOG.warn("the events of {} changed definitions were dropped", lost);
        }
    }

    /** The events of a change. */
    static List<BrokerEvent> of(AuthoredChange change) {
        EventCollector list = new EventCollector(change.author());
        SettingEvents settings = new SettingEvents(list, change.before(), change.after());
        AccessEvents access = new AccessEvents(list, change.before(), change.after());
        settings.ofVhosts(change.delta());
        TopologyEvents.add(list, change);
        access.ofUsers(change.delta().access());
        settings.ofPolicies(change.delta().policies());
        if (change.delta().hasParameters()) {
            access.ofLimits();
            settings.ofParameters();
        }
        change.delta().vhostsDeleted().forEach(each -> list.add("vhost.deleted", Map.of("name", each.value())));
        return list.all();
    }
}
