package io.leveret.node.stomp;

import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.channel.ChannelQueues;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Declares the queues behind {@code /queue/} for one connection: at their first use, and again when they have been deleted,
 * so that no message with a RECEIPT goes nowhere. Used on the connection's event loop. Bound: {@link #REMEMBERED_MAX}.
 */
final class SharedQueues {

    private static final int REMEMBERED_MAX = 1_024;

    private final ConnectionContext context;
    private final ChannelQueues queues;

    /** Later frames need not repeat the arguments of a queue. */
    private final Map<String, QueueDeclaration> declared = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, QueueDeclaration> eldest) {
            return size() > REMEMBERED_MAX;
        }
    };

    SharedQueues(ConnectionContext context, ChannelQueues queues) {
        this.context = context;
        this.queues = queues;
    }

    /** Goes on at once for other kinds of destinations. */
    void ensure(Destination destination, Frame frame, Runnable then) {
        if (destination.kind() != Destination.Kind.QUEUE) {
            then.run();
            return;
        }
        String name = destination.key();
        QueueDeclaration before = declared.get(name);
        if (before != null && context.vhost().isCurrent() && context.vhost().findQueue(name, context.owner()) != null) {
            then.run();
            return;
        }
        QueueDeclaration declaration =
                before == null ? QueueHeaders.declaration(name, destination.kind(), frame) : before;
        queues.declare(declaration, queue -> {
            declared.put(name, declaration);
            then.run();
        });
    }
}
