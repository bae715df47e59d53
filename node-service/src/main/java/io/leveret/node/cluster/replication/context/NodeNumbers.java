package io.leveret.node.cluster.replication.context;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Maps between node names and numbers. Numbers are never reused, and a renamed node keeps its number. */
public record NodeNumbers(Map<Integer, NodeName> names, Map<NodeName, Integer> numbers) {
    /** Returned for a node that is not in the metadata. */
    public static final int UNKNOWN = -1;

    public static NodeNumbers of(ClusterImage image) {
        return new NodeNumbers(
                image.nodes().values().stream()
                        .collect(Collectors.toUnmodifiableMap(ClusterNode::number, ClusterNode::name)),
                image.nodes().values().stream()
                        .collect(Collectors.toUnmodifiableMap(ClusterNode::name, ClusterNode::number)));
    }

    @Nullable
    public NodeName name(int number) {
        return names.get(number);
    }

    public int number(NodeName name) {
        return numbers.getOrDefault(name, UNKNOWN);
    }
}
