package io.leveret.node.stomp;

import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.channel.ChannelQueues;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Declares the queues behind {@code /queue/} for one connection: at their first use, and again when they have been deleted,
 * so that no message with a RECEIPT goes nowhere. Used on the connection's event loop. Bound: {@link #MAX_CACHED_DECLARATIONS}.
 */
final class SharedQueues {

    private static final int MAX_CACHED_DECLARATIONS = 1_024;

    private final ConnectionContext context;
    private final ChannelQueues queues;

    /** Later frames need not repeat the arguments of a queue. */
    private final Map<String, QueueDeclaration> declarations = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, QueueDeclaration> eldest) {
            return size() > MAX_CACHED_DECLARATIONS;
        }
    };

    SharedQueues(ConnectionContext context, ChannelQueues queues) {
        this.context = context;
        this.queues = queues;
    }

    /** Goes on at once for other kinds of destinations. */
    void ensureDeclared(Destination destination, Frame frame, Runnable onReady) {
        if (destination.kind() != Destination.Kind.QUEUE) {
            onReady.run();
            return;
        }
        String name = destination.key();
        QueueDeclaration cached = declarations.get(name);
        if (cached != null && context.vhost().isCurrent() && context.vhost().findQueue(name, context.owner()) != null) {
            onReady.run();
            return;
        }
        QueueDeclaration declaration =
                cached == null ? QueueHeaders.declaration(name, destination.kind(), frame) : cached;
        queues.declare(declaration, queue -> {
            declarations.put(name, declaration);
            onReady.run();
        });
    }
}
