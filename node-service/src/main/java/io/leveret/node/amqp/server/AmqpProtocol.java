package io.leveret.node.amqp.server;

import io.leveret.model.Networks;
import io.leveret.node.broker.auth.LoginAttempts;
import io.leveret.node.clients.ClientConnection;
import io.leveret.node.clients.ClientProtocol;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.TlsConfig;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The AMQP 0-9-1 protocol, served to clients and to the replication links of other clusters. */
public record AmqpProtocol(AmqpServerConfig config, ReplicationRequestHandler replication) implements ClientProtocol {
    private static final DisplayNames NAMES = new DisplayNames("AMQP", "AMQP 0-9-1", "{0,9,1}", LoginAttempts.AMQP);

    @Override
    public DisplayNames names() {
        return NAMES;
    }

    @Override
    public List<InetSocketAddress> addresses() {
        return config.addresses();
    }

    @Override
    public @Nullable TlsConfig tls() {
        return config.tls();
    }

    @Override
    public @Nullable Networks proxies() {
        return config.proxies();
    }

    @Override
    public ClientConnection open(Channel socket, SerialExecutor executor, ClientServer server) {
        return new ConnectionHandler(socket, NAMES, config, replication, server, executor);
    }
}
