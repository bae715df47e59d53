package io.leveret.node.clients;

import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.auth.RemoteUsageProvider;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.runtime.MessagePool;
import java.util.function.BooleanSupplier;

/**
 * The broker components that client connections use.
 *
 * @param usage counts the connections and channels on other nodes, for the user and vhost limits
 * @param isCongested true while the disk cannot keep up with the journal, in which case publishers are throttled
 */
public record BrokerServices(
        VirtualHosts vhosts,
        Authenticator authenticator,
        Permissions permissions,
        RemoteUsageProvider usage,
        MessagePool memory,
        SendSpool spool,
        BooleanSupplier isCongested) {}
