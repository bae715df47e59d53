package io.leveret.node.bridge.plan;

import io.leveret.node.broker.message.Message;
import org.jspecify.annotations.Nullable;

/** Transforms messages between the source and the target. Called on a single thread. */
@FunctionalInterface
public interface MessageTransformer {
    /**
     * Returns the message to publish at the target.
     *
     * @param nowMillis the current time in epoch milliseconds
     * @return null to drop the message, which is then acknowledged at its source as if it had been forwarded
     */
    @Nullable
    Message transform(SourceMessage delivery, long nowMillis);
}
