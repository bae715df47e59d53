package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.SourceSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a bridge needs of its node: the ends for each run, and facts about this cluster. */
interface BridgeContext {
    Source createSource(BridgePlan plan, BrokerAddress address);

    Target createTarget(BridgePlan plan, BrokerAddress address);

    /** Deletes what a copy has left at its source. */
    void deleteUpstreamQueue(BridgePlan plan, SourceSpec.FederatedExchange federated, BrokerAddress address)
            throws BridgeException;

    /** Brings the definitions of the source here, if the plan wants it. @return why that failed; null when it did not */
    @Nullable
    String importDefinitions(BridgePlan plan);

    /** Why the rights of its author do not let the bridge run now; null if they do. */
    @Nullable
    String refusalReason(BridgePlan plan);

    /** The addresses in random order. */
    List<BrokerAddress> shuffled(List<BrokerAddress> addresses);

    String clusterName();

    /** Counts messages for the whole node. */
    void recordTransferred(int count);
}
