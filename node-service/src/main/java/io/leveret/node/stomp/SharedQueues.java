package io.leveret.node.stomp;

import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.channel.ChannelQueues;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Declares a connection's {@code /queue/} destinations on first use and after a deletion, so that no SEND is dropped as
 * unroutable. As in RabbitMQ, a SEND never declares an auto-delete queue again: its subscriber has left, so nothing would
 * delete it. Used on the connection's event loop. Caches at most {@link #MAX_CACHED_DECLARATIONS} declarations.
 */
final class SharedQueues {

    static final int MAX_CACHED_DECLARATIONS = 1_024;

    private final ConnectionContext context;
    private final ChannelQueues queues;

    /** The auto-delete queues that were evicted from the cache. A server may send to one for each of its users. */
    private final RecentNames evictedAutoDeleteQueues = new RecentNames();

    /** LRU cache of declarations, so that later frames need not repeat a queue's arguments. */
    private final Map<String, QueueDeclaration> declarations = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, QueueDeclaration> eldest) {
            boolean isFull = size() > MAX_CACHED_DECLARATIONS;
            if (isFull && eldest.getValue().isAutoDelete()) {
                evictedAutoDeleteQueues.add(eldest.getKey());
            }
            return isFull;
        }
    };

    SharedQueues(ConnectionContext context, ChannelQueues queues) {
        this.context = context;
        this.queues = queues;
    }

    /** Declares the queue if necessary, then runs the callback. For other kinds of destination, runs it immediately. */
    void ensureDeclared(Destination destination, Frame frame, Runnable onReady) {
        if (destination.kind() != Destination.Kind.QUEUE) {
            onReady.run();
            return;
        }
        String name = destination.key();
        QueueDeclaration cached = declarations.get(name);
        boolean isAutoDelete = cached == null ? evictedAutoDeleteQueues.touch(name) : cached.isAutoDelete();
        if ((isAutoDelete && frame.command().equals("SEND")) || (cached != null && exists(name))) {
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

    private boolean exists(String name) {
        return context.vhost().isCurrent() && context.vhost().findQueue(name, context.owner()) != null;
    }
}
