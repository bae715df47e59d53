package io.leveret.node.broker.schedule;

import io.leveret.model.definition.PolicyDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.Comparator;
import java.util.List;

/**
 * Orders policy changes that cannot take effect together. Saving from the highest priority down, and then deleting from
 * the lowest up, keeps the policies that will not win from winning in between. It cannot do so if one of the policies
 * changes its pattern or priority, or inherits. Deterministic.
 */
final class PolicyOrder {
    private PolicyOrder() {}

    static List<Layer> oneByOne(List<DefinitionChange> changes, DefinitionsImage before) {
        List<DefinitionChange> sorted = changes.stream()
                .sorted(Comparator.comparingLong(change -> rank(change, before)))
                .toList();
        return Layer.ofRuns(sorted, change -> rank(change, before));
    }

    private static long rank(DefinitionChange change, DefinitionsImage before) {
        if (change instanceof DefinitionChange.PutPolicy put) {
            return -(long) put.policy().priority();
        } else if (change instanceof DefinitionChange.PutOperatorPolicy put) {
            return -(long) put.policy().priority();
        }
        PolicyDefinition deleted = null;
        if (change instanceof DefinitionChange.DeletePolicy delete) {
            deleted = before.policies(delete.vhost()).get(delete.name());
        } else if (change instanceof DefinitionChange.DeleteOperatorPolicy delete) {
            deleted = before.operatorPolicies(delete.vhost()).get(delete.name());
        }
        return Long.MAX_VALUE / 2 + (deleted == null ? 0 : deleted.priority());
    }
}
