package io.leveret.node.broker.vhost;

import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SecureRandomness;

/** Publishing on a node that has no alarms, no size limit and no totals. */
public final class TestPublishing {
    private TestPublishing() {}

    public static PublishServices alone() {
        return with(new LocalReplies(new SecureRandomness(), () -> 1));
    }

    public static PublishServices alone(MessagePool memory) {
        return with(new LocalReplies(new SecureRandomness(), () -> 1), memory);
    }

    public static PublishServices with(ReplyRoutes replies) {
        return with(replies, new MessagePool(HeapBudget.MESSAGES::bytes));
    }

    private static PublishServices with(ReplyRoutes replies, MessagePool memory) {
        return new PublishServices(
                "rabbit1@localhost",
                Integer.MAX_VALUE,
                replies,
                vhost -> null,
                (vhost, exchange, queues) -> {},
                (exchange, message, fate) -> {},
                memory);
    }
}
