package io.leveret.node.mqtt;

import io.leveret.model.Networks;
import io.leveret.node.clients.ClientConnection;
import io.leveret.node.clients.ClientProtocol;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.Endpoints;
import io.leveret.node.clients.TlsConfig;
import io.leveret.node.clients.websocket.WebSocketConfig;
import io.leveret.node.clients.websocket.WebSocketHandler;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** MQTT with or without TLS. {@code webSocket} is null for plain MQTT. */
public record MqttProtocol(
        MqttServices services,
        List<InetSocketAddress> addresses,
        @Nullable TlsConfig tls,
        @Nullable Networks proxies,
        @Nullable WebSocketConfig webSocket)
        implements ClientProtocol {
    private static final WebSocketHandler.Service WEB_SERVICE = new WebSocketHandler.Service(
            "Web MQTT", "LEVERET_WEB_MQTT_ORIGINS", List.of("mqtt", "mqttv3.1"), true, false, "");

    @Override
    public DisplayNames names() {
        String name = webSocket == null ? "MQTT" : WEB_SERVICE.name();
        return new DisplayNames(name, name, name, "mqtt");
    }

    @Override
    public boolean isOptional() {
        return true;
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        if (webSocket != null) {
            new WebSocketHandler(WEB_SERVICE, webSocket, services.config().loginTimeout()).addTo(pipeline);
        }
    }

    @Override
    public ClientConnection open(Channel socket, SerialExecutor executor, ClientServer server) {
        MqttConnection connection =
                new MqttConnection(socket, Endpoints.of(socket, names()), tls, webSocket, services, server, executor);
        if (webSocket != null) {
            socket.pipeline().get(WebSocketHandler.class).attach(connection);
        }
        return connection;
    }
}
