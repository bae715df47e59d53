package io.leveret.node.bridge.plan;

/** The addresses of a running bridge, with the local and the source cluster's name. The latter is empty if unknown. */
public record BridgeEndpoints(String clusterName, BrokerAddress source, String sourceCluster, BrokerAddress target) {}
