package io.leveret.node.broker.mqtt;

import io.leveret.model.VhostName;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** An operator's access to retained messages, from any node. Stages fail with a {@code BrokerException}. Thread-safe. */
public interface RetainedStore {
    /** The size to which a listing truncates each body. */
    int MAX_PREVIEW_BYTES = 256;

    /** Lists the messages that match a topic binding key, in key order. A vhost that has not used MQTT has none. */
    CompletionStage<RetainedPage> list(VhostName vhost, String bindingKey, @Nullable String after, int maxCount);

    /** Deletes the retained message for a routing key, if there is one, without notifying subscribers. */
    CompletionStage<Void> delete(VhostName vhost, String routingKey);
}
