package io.leveret.node.clients;

import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.auth.RemoteUsageProvider;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.runtime.MessagePool;
import java.util.function.BooleanSupplier;

/**
 * The parts of the broker that client connections use.
 *
 * @param usage counts the connections and channels on other nodes, for the limits of users and vhosts
 * @param isCongested true while the journal has more to write than the disk keeps up with; publishers are slowed down
 *     then
 */
public record BrokerServices(
        VirtualHosts vhosts,
        Authenticator authenticator,
        Permissions permissions,
        RemoteUsageProvider usage,
        MessagePool memory,
        SendSpool spool,
        BooleanSupplier isCongested) {}
