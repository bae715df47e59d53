package io.leveret.node.bridge.plan;

import io.leveret.node.broker.message.Message;
import org.jspecify.annotations.Nullable;

/** Transforms messages between the source and the target. Called on a single thread. */
@FunctionalInterface
public interface MessageTransformer {
    /** Returns the message to publish, or null to drop it. A dropped message is still acknowledged at its source. */
    @Nullable
    Message transform(SourceMessage delivery, long nowMillis);
}
