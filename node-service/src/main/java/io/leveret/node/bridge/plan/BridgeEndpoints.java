package io.leveret.node.bridge.plan;

/**
 * The two ends of a running bridge.
 *
 * @param clusterName the name of this cluster
 * @param sourceCluster the name that the broker of the source gives itself; empty when it gives none
 */
public record BridgeEndpoints(String clusterName, BrokerAddress source, String sourceCluster, BrokerAddress target) {}
