package io.leveret.node.stomp;

import io.leveret.model.Networks;
import io.leveret.node.clients.ClientConnection;
import io.leveret.node.clients.ClientProtocol;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.Endpoints;
import io.leveret.node.clients.Passcode;
import io.leveret.node.clients.TlsConfig;
import io.leveret.node.clients.websocket.WebSocketConfig;
import io.leveret.node.clients.websocket.WebSocketHandler;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** STOMP over WebSocket, with or without TLS. */
public record WebStompProtocol(
        StompConfig config,
        List<InetSocketAddress> addresses,
        @Nullable TlsConfig tls,
        @Nullable Networks proxies,
        WebSocketConfig webSocketConfig)
        implements ClientProtocol {

    private static final String NAME = "Web STOMP";
    private static final WebSocketHandler.Service SERVICE = new WebSocketHandler.Service(
            NAME,
            "web_stomp.allow_origins",
            List.of("v12.stomp", "v11.stomp", "v10.stomp"),
            false,
            true,
            " There is no SockJS.");

    @Override
    public DisplayNames names() {
        return Transport.names(NAME, "");
    }

    @Override
    public boolean isOptional() {
        return true;
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        new WebSocketHandler(SERVICE, webSocketConfig, config.loginTimeout()).addTo(pipeline);
    }

    @Override
    public ClientConnection open(Channel socket, SerialExecutor executor, ClientServer server) {
        WebSocketHandler handler = socket.pipeline().get(WebSocketHandler.class);
        Passcode basicLogin = handler.basicLogin();
        Transport transport = new Transport(
                NAME,
                webSocketConfig.framing(),
                webSocketConfig.maxBodyBytes(),
                "web_stomp.ws_opts.max_frame_size",
                false,
                "",
                webSocketConfig.usesHttpAuth(),
                basicLogin == null ? config.defaultLogin() : basicLogin);
        StompConnection connection =
                new StompConnection(socket, Endpoints.of(socket, names()), transport, config, server, executor);
        handler.attach(connection);
        return connection;
    }
}
