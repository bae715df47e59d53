package io.leveret.node.config;

import io.leveret.node.tls.TlsFiles;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A configured listener for client connections.
 *
 * @param protocol the protocol name as RabbitMQ lists it, such as {@code stomp/ssl}
 * @param files the TLS files, or null for a non-TLS listener
 */
public record ClientListener(
        String protocol,
        InetSocketAddress address,
        @Nullable TlsFiles files) {

    public static List<ClientListener> allOf(NodeConfig config) {
        List<ClientListener> listeners = new ArrayList<>();
        TlsSettings tls = config.tls();
        add(listeners, "amqp", config.amqp().listeners(), null);
        if (tls != null) {
            add(listeners, "amqp/ssl", tls.listeners(), tls.files());
        }
        StompSettings.Plain stomp = config.stomp().plain();
        addProtocol(
                listeners,
                "stomp",
                stomp == null ? null : stomp.ports(),
                tls,
                config.stomp().web());
        MqttSettings mqtt = config.mqtt();
        if (mqtt != null) {
            addProtocol(listeners, "mqtt", mqtt.plain(), tls, mqtt.web());
        }
        return listeners;
    }

    private static void addProtocol(
            List<ClientListener> listeners,
            String name,
            @Nullable SocketListeners plain,
            @Nullable TlsSettings nodeTls,
            @Nullable WebListeners web) {
        if (plain != null) {
            add(listeners, name, plain.listeners(), null);
            add(listeners, name + "/ssl", plain.tlsListeners(), nodeTls == null ? null : nodeTls.files());
        }
        if (web != null) {
            add(listeners, "http/web-" + name, web.listeners(), null);
            TlsSettings webTls = web.tls();
            if (webTls != null) {
                add(listeners, "https/web-" + name, webTls.listeners(), webTls.files());
            }
        }
    }

    private static void add(
            List<ClientListener> listeners,
            String protocol,
            List<InetSocketAddress> addresses,
            @Nullable TlsFiles files) {
        addresses.forEach(address -> listeners.add(new ClientListener(protocol, address, files)));
    }
}
