package io.leveret.node.config;

import io.leveret.node.tls.TlsFiles;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A configured port for clients.
 *
 * @param protocol as RabbitMQ lists it, such as {@code stomp/ssl}
 * @param files null without TLS
 */
public record ClientListener(
        String protocol,
        InetSocketAddress address,
        @Nullable TlsFiles files) {

    public static List<ClientListener> allOf(NodeConfig config) {
        List<ClientListener> all = new ArrayList<>();
        TlsSettings tls = config.tls();
        add(all, "amqp", config.amqp().listeners(), null);
        if (tls != null) {
            add(all, "amqp/ssl", tls.listeners(), tls.files());
        }
        StompSettings.Plain stomp = config.stomp().plain();
        if (stomp != null) {
            add(all, "stomp", stomp.listeners(), null);
            add(all, "stomp/ssl", stomp.tlsListeners(), tls == null ? null : tls.files());
        }
        StompSettings.Web web = config.stomp().web();
        if (web != null) {
            add(all, "http/web-stomp", web.listeners(), null);
            TlsSettings own = web.tls();
            if (own != null) {
                add(all, "https/web-stomp", own.listeners(), own.files());
            }
        }
        return all;
    }

    private static void add(
            List<ClientListener> all, String protocol, List<InetSocketAddress> addresses, @Nullable TlsFiles files) {
        addresses.forEach(each -> all.add(new ClientListener(protocol, each, files)));
    }
}
