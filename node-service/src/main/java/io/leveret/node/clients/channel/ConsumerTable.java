package io.leveret.node.clients.channel;

import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.clients.AdmissionController;
import io.leveret.node.clients.ConnectionContext;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The consumers of one channel, by tag. {@link AdmissionController} limits their number. Used on the event loop. */
final class ConsumerTable {
    private final ConnectionContext context;
    private final Map<String, ConsumerSession> sessions = new LinkedHashMap<>(2);
    private final Map<String, AdmissionController.Permit> permits = new HashMap<>(2);

    ConsumerTable(ConnectionContext context) {
        this.context = context;
    }

    /** Adds a consumer. Throws {@link BrokerException} if the channel or the node has reached its limit. */
    void add(ConsumerSession session) {
        long max = context.limits().consumers().maxConsumers();
        if (max >= 0 && sessions.size() >= max) {
            throw new BrokerException(
                    BrokerException.Kind.NOT_ALLOWED, "reached maximum (" + max + ") of consumers per channel");
        }
        AdmissionController.Permit permit = context.admission()
                .requestConsumer(
                        context.login().user(),
                        context.vhost().name(),
                        session.options().arguments(),
                        context.executor());
        String refusal = permit.decision().toCompletableFuture().getNow(null);
        if (refusal != null) {
            throw new BrokerException(BrokerException.Kind.NOT_ALLOWED, refusal);
        }
        sessions.put(session.options().consumerTag(), session);
        permits.put(session.options().consumerTag(), permit);
    }

    @Nullable
    ConsumerSession get(String tag) {
        return sessions.get(tag);
    }

    /** Removes the consumer. Returns false if it was already removed, even if another one now has its tag. */
    boolean remove(ConsumerSession session) {
        String tag = session.options().consumerTag();
        AdmissionController.Permit permit = sessions.remove(tag, session) ? permits.remove(tag) : null;
        if (permit != null) {
            permit.release();
        }
        return permit != null;
    }

    /** Returns a live view of the consumers. */
    Collection<ConsumerSession> all() {
        return sessions.values();
    }

    void clear() {
        sessions.clear();
        permits.values().forEach(AdmissionController.Permit::release);
        permits.clear();
    }
}
