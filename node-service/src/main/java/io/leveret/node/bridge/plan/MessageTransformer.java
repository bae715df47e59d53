package io.leveret.node.bridge.plan;

import io.leveret.node.broker.message.Message;
import org.jspecify.annotations.Nullable;

/** Changes messages on their way from the source to the target. Called on one thread. */
@FunctionalInterface
public interface MessageTransformer {
    /**
     * The message as the target gets it.
     *
     * @param nowMillis the time since 1970
     * @return null when the message is not to be forwarded: it leaves its source as if it had been
     */
    @Nullable
    Message transform(SourceMessage delivery, long nowMillis);
}
