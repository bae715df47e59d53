package io.leveret.node.amqp.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.node.amqp.wire.ConnectionMethod;
import io.leveret.node.amqp.wire.FrameDecoder;
import io.leveret.node.amqp.wire.FrameSink;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.ProtocolHeader;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.broker.message.FieldTableCodec;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Logs in on a new socket, and negotiates the limits of the connection. One thread, which it blocks. */
final class Handshake implements FrameSink {
    private static final int CHANNELS_MAX = 2_047;
    private static final int FRAME_BYTES_MAX = 128 << 10;
    private static final int FRAME_BYTES_MIN = 4 << 10;
    private static final List<String> CAPABILITIES = List.of(
            "publisher_confirms",
            "exchange_exchange_bindings",
            "basic.nack",
            "consumer_cancel_notify",
            "connection.blocked",
            "authentication_failure_close");

    /** @param clusterName the name that the broker gives itself; empty when it gives none */
    record NegotiatedSettings(String clusterName, int channelMax, int frameMax, int heartbeatSeconds) {}

    private final FrameSocket socket;
    private final ClientSettings settings;
    private final FrameDecoder decoder = new FrameDecoder(this, FrameSocket.INCOMING_FRAME_BYTES_MAX);
    private final Queue<Method> received = new ArrayDeque<>();

    Handshake(FrameSocket socket, ClientSettings settings) {
        this.socket = socket;
        this.settings = settings;
    }

    /** @param name what the other broker shows as the name of the connection */
    NegotiatedSettings perform(String name) throws IOException, ClientException {
        socket.write(ProtocolHeader.spoken());
        ConnectionMethod.Start start = expect(ConnectionMethod.Start.class);
        String mechanism = mechanism(start);
        send(new ConnectionMethod.StartOk(properties(name), mechanism, response(mechanism), "en_US"));
        ConnectionMethod.Tune tune = expect(ConnectionMethod.Tune.class);
        NegotiatedSettings agreed = new NegotiatedSettings(
                Objects.toString(start.serverProperties().get("cluster_name"), ""),
                lower(lower(settings.channelMax(), CHANNELS_MAX), tune.channelMax()),
                Math.max(FRAME_BYTES_MIN, lower(lower(settings.frameMax(), FRAME_BYTES_MAX), tune.frameMax())),
                lower(settings.heartbeatSeconds(), tune.heartbeat()));
        send(new ConnectionMethod.TuneOk(agreed.channelMax(), agreed.frameMax(), agreed.heartbeatSeconds()));
        send(new ConnectionMethod.Open(settings.vhost()));
        expect(ConnectionMethod.OpenOk.class);
        return agreed;
    }

    /** 0 stands for no limit. */
    private static int lower(int one, int other) {
        return one <= 0 || other <= 0 ? Math.max(one, other) : Math.min(one, other);
    }

    private String mechanism(ConnectionMethod.Start start) throws ClientException {
        List<String> offered = List.of(new String(start.mechanisms(), UTF_8).split(" "));
        return settings.mechanisms().stream()
                .filter(offered::contains)
                .findFirst()
                .orElseThrow(() -> new ClientException("the remote broker offers the authentication mechanisms "
                        + offered + ", not " + settings.mechanisms() + ". Set auth_mechanism in the URI"));
    }

    private byte[] response(String mechanism) {
        return switch (mechanism) {
            case "PLAIN" -> ('\0' + settings.user() + '\0' + settings.password()).getBytes(UTF_8);
            case "AMQPLAIN" ->
                FieldTableCodec.encode(Map.of("LOGIN", settings.user(), "PASSWORD", settings.password()));
            default -> new byte[0];
        };
    }

    private static Map<String, @Nullable Object> properties(String name) {
        Map<String, @Nullable Object> properties = new LinkedHashMap<>();
        properties.put("product", "Leveret");
        properties.put("connection_name", name);
        properties.put("capabilities", CAPABILITIES.stream().collect(Collectors.toMap(each -> each, each -> true)));
        return properties;
    }

    private void send(Method method) throws IOException {
        socket.write(FrameSocket.frame(0, method));
    }

    private <T extends Method> T expect(Class<T> kind) throws IOException, ClientException {
        while (received.isEmpty()) {
            socket.decodeNext(decoder);
        }
        Method method = received.remove();
        if (method instanceof ConnectionMethod.Close close) {
            send(new ConnectionMethod.CloseOk());
            throw new ClientException(
                    close.replyCode() == ReplyCode.ACCESS_REFUSED.code() && kind == ConnectionMethod.Tune.class
                            ? refusedLogin()
                            : close.replyText(),
                    0,
                    close.replyCode() == ReplyCode.ACCESS_REFUSED.code()
                            || close.replyCode() == ReplyCode.NOT_ALLOWED.code());
        } else if (!kind.isInstance(method)) {
            throw new ClientException("unexpected method from the remote broker during login: "
                    + method.getClass().getSimpleName());
        }
        return kind.cast(method);
    }

    private String refusedLogin() {
        return settings.mechanisms().contains("EXTERNAL")
                ? "the remote broker has no user for the client certificate"
                : "wrong user name or password";
    }

    @Override
    public void onMethod(int channel, Method method) {
        received.add(method);
    }

    @Override
    public void onHeader(int channel, int classId, long bodySize, byte[] properties) {
        throw FrameDecoder.unexpectedHeader(properties);
    }

    @Override
    public void onBody(int channel, ByteBuf in, int start, int length) {
        throw FrameDecoder.unexpectedBody(in.slice(start, length));
    }
}
