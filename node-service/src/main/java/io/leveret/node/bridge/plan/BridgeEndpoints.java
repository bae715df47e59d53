package io.leveret.node.bridge.plan;

/** A running bridge's endpoints, with the names of this cluster and the source's (empty if it reports none). */
public record BridgeEndpoints(String clusterName, BrokerAddress source, String sourceCluster, BrokerAddress target) {}
