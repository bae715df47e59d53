package io.leveret.node.amqp.server;

import io.leveret.model.Networks;
import io.leveret.node.broker.auth.AuthFixtures;
import io.leveret.node.broker.auth.ChainSettings;
import io.leveret.node.clients.ServerLimits;
import io.leveret.node.clients.TlsConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;

/** An AMQP listener on loopback with RabbitMQ's defaults, of which a test changes some. */
public final class ListenerSettings {
    private int channelMax = 2047;
    private long settleTimeoutMillis = 1_800_000;
    private ServerLimits limits = ServerLimits.defaults(Long.MAX_VALUE);
    private TlsConfig tls;
    private Networks proxies;
    ChainSettings auth = AuthFixtures.internalChain(Set.of("guest"));

    public ListenerSettings withSettleTimeout(long millis) {
        settleTimeoutMillis = millis;
        return this;
    }

    public ListenerSettings withLimits(int channels, ServerLimits others) {
        channelMax = channels;
        limits = others;
        return this;
    }

    public ListenerSettings withTls(TlsConfig settings) {
        tls = settings;
        return this;
    }

    public ListenerSettings withProxies(Networks trusted) {
        proxies = trusted;
        return this;
    }

    public ListenerSettings withAuth(ChainSettings chain) {
        auth = chain;
        return this;
    }

    public int channelMax() {
        return channelMax;
    }

    /** @param port 0 takes a free one */
    public AmqpServerConfig on(int port, String clusterName, String ownerPrefix) {
        return new AmqpServerConfig(
                List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)),
                clusterName,
                "1",
                ownerPrefix,
                channelMax,
                60,
                AmqpServerConfig.MECHANISMS,
                settleTimeoutMillis,
                limits,
                tls,
                proxies);
    }
}
