package io.leveret.node.clients.channel;

import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.clients.AdmissionController;
import io.leveret.node.clients.ConnectionContext;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The consumers of one channel, by tag. Used on the connection's event loop. Bound: each has a permit of {@link AdmissionController}. */
final class ConsumerTable {
    private final ConnectionContext context;
    private final Map<String, ConsumerSession> sessions = new LinkedHashMap<>();
    private final Map<String, AdmissionController.Permit> permits = new HashMap<>();

    ConsumerTable(ConnectionContext context) {
        this.context = context;
    }

    /** @throws BrokerException when the channel or the node has no room for another consumer */
    void add(ConsumerSession session) {
        long maxConsumers = context.limits().consumers().maxConsumers();
        if (maxConsumers >= 0 && sessions.size() >= maxConsumers) {
            throw new BrokerException(
                    BrokerException.Kind.NOT_ALLOWED,
                    "reached maximum (" + maxConsumers + ") of consumers per channel");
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

    /** @return false if it was removed before; another consumer may have its tag by now */
    boolean remove(ConsumerSession session) {
        String tag = session.options().consumerTag();
        AdmissionController.Permit permit = sessions.remove(tag, session) ? permits.remove(tag) : null;
        if (permit != null) {
            permit.release();
        }
        return permit != null;
    }

    /** A view that follows all changes. */
    Collection<ConsumerSession> all() {
        return sessions.values();
    }

    void clear() {
        sessions.clear();
        permits.values().forEach(AdmissionController.Permit::release);
        permits.clear();
    }
}
