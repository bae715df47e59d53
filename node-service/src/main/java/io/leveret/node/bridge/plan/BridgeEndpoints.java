package io.leveret.node.bridge.plan;

/**
 * The source and target that a running bridge is connected to.
 *
 * @param clusterName the name of this cluster
 * @param sourceCluster the cluster name that the source broker reports; empty if it reports none
 */
public record BridgeEndpoints(String clusterName, BrokerAddress source, String sourceCluster, BrokerAddress target) {}
