package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.shovel.ShovelDefinition;
import io.leveret.node.bridge.shovel.ShovelReader;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import java.util.List;
import java.util.Optional;

/**
 * Cross-cluster replication as release 0.3.0 set it up: a shovel from the active cluster's {@code amq.standby} queue.
 * It keeps running until both clusters support the current protocol. Deterministic.
 */
record LegacyReplicationLink(ParameterDefinition parameter, List<String> source) {
    static boolean isLegacyLink(ParameterDefinition parameter) {
        return ParameterDefinition.isStandbyLink(parameter.component(), parameter.value());
    }

    /** Returns the vhost's 0.3.0 replication shovel, if it may run and is unchanged since {@code passive follow}. */
    static Optional<LegacyReplicationLink> find(DefinitionsImage image, VhostName vhost) {
        ParameterDefinition parameter = image.parameter(vhost, ShovelReader.COMPONENT, VhostReplicationState.LINK_NAME);
        ShovelDefinition shovel = parameter == null || !isLegacyLink(parameter) ? null : ShovelReader.read(parameter);
        if (parameter == null || shovel == null) {
            return Optional.empty();
        }
        Creator creator = parameter.creator();
        boolean isUnmodified = shovel.definitionsApi() != null
                && !shovel.isPaused()
                && (creator == null || image.hasTag(creator, UserDefinition.ADMINISTRATOR))
                && shovel.source().addresses().stream()
                        .allMatch(address -> address.vhostName().equals(vhost.value()))
                && shovel.target().addresses().stream()
                        .allMatch(address ->
                                address.isLocal() && address.vhostName().equals(vhost.value()));
        return isUnmodified
                ? Optional.of(new LegacyReplicationLink(
                        parameter,
                        shovel.source().addresses().stream()
                                .map(BrokerAddress::uri)
                                .toList()))
                : Optional.empty();
    }

    DefinitionChange deletion() {
        return new DefinitionChange.DeleteParameter(parameter.vhost(), parameter.component(), parameter.name());
    }
}
