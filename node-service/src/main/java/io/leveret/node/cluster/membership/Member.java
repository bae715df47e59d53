package io.leveret.node.cluster.membership;

import io.leveret.model.NodeName;
import java.util.Map;
import java.util.UUID;

/**
 * A node's process, as advertised to the other nodes.
 *
 * @param storeId the id of its data directory
 * @param tickSeconds its net_ticktime
 * @param addresses host and port, by purpose ("link", "control", "amqp", …)
 */
public record Member(
        NodeName node, UUID storeId, long boot, String version, int tickSeconds, Map<String, String> addresses) {}
