package io.leveret.node.metrics;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.leveret.node.broker.diagnosis.FlowDiagnoser;
import io.leveret.node.broker.diagnosis.FlowSnapshot;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a queue's leader knows about one of its consumers. The fields are those of {@code ConsumerView}. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ConsumerActivity(
        long unacked,
        @Nullable Long lastAckSeconds,
        @Nullable Long heldSeconds,
        boolean isStuck) {

    /** Returns the activity of the queue's consumers by their ids, or null if it has none. */
    static @Nullable Map<String, ConsumerActivity> of(FlowSnapshot flow) {
        Map<String, ConsumerActivity> byId = new HashMap<>();
        for (FlowSnapshot.Client client : flow.clients()) {
            if (client.role() != FlowSnapshot.Role.NO_CONSUMER) {
                Long lastAckMillis = client.lastAckMillis();
                byId.put(
                        client.consumerId(),
                        new ConsumerActivity(
                                client.held(),
                                lastAckMillis == null ? null : lastAckMillis / 1_000,
                                client.held() == 0 ? null : client.heldMillis() / 1_000,
                                FlowDiagnoser.isStuck(flow, client)));
            }
        }
        return byId.isEmpty() ? null : byId;
    }
}
