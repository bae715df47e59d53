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

/** Logs in on a new socket and negotiates the connection's limits. Blocks the calling thread. Not thread-safe. */
final class Handshake implements FrameSink {
    private static final int MAX_CHANNELS = 2_047;
    private static final int MAX_FRAME_BYTES = 128 << 10;
    private static final int MIN_FRAME_BYTES = 4 << 10;
    private static final List<String> CAPABILITIES = List.of(
            "publisher_confirms",
            "exchange_exchange_bindings",
            "basic.nack",
            "consumer_cancel_notify",
            "connection.blocked",
            "authentication_failure_close");

    /** The result of the negotiation. {@code clusterName} is empty if the broker reports none. */
    record Negotiated(String clusterName, int channelMax, int frameMax, int heartbeatSeconds) {}

    private final FrameSocket socket;
    private final ClientSettings settings;
    private final FrameDecoder decoder = new FrameDecoder(this, FrameSocket.MAX_INCOMING_FRAME_BYTES);
    private final Queue<Method> received = new ArrayDeque<>();

    Handshake(FrameSocket socket, ClientSettings settings) {
        this.socket = socket;
        this.settings = settings;
    }

    /** Performs the handshake. {@code name} is the connection name that the remote broker displays. */
    Negotiated perform(String name) throws IOException, ClientException {
        socket.write(ProtocolHeader.supportedHeader());
        ConnectionMethod.Start start = expect(ConnectionMethod.Start.class);
        String mechanism = selectMechanism(start);
        send(new ConnectionMethod.StartOk(clientProperties(name), mechanism, saslResponse(mechanism), "en_US"));
        ConnectionMethod.Tune tune = expect(ConnectionMethod.Tune.class);
        Negotiated negotiated = new Negotiated(
                Objects.toString(start.serverProperties().get("cluster_name"), ""),
                lowerLimit(lowerLimit(settings.channelMax(), MAX_CHANNELS), tune.channelMax()),
                Math.max(
                        MIN_FRAME_BYTES, lowerLimit(lowerLimit(settings.frameMax(), MAX_FRAME_BYTES), tune.frameMax())),
                lowerLimit(settings.heartbeatSeconds(), tune.heartbeat()));
        send(new ConnectionMethod.TuneOk(
                negotiated.channelMax(), negotiated.frameMax(), negotiated.heartbeatSeconds()));
        send(new ConnectionMethod.Open(settings.vhost()));
        expect(ConnectionMethod.OpenOk.class);
        return negotiated;
    }

    /** Returns the lower of two limits, where 0 means unlimited. */
    private static int lowerLimit(int first, int second) {
        return first <= 0 || second <= 0 ? Math.max(first, second) : Math.min(first, second);
    }

    private String selectMechanism(ConnectionMethod.Start start) throws ClientException {
        List<String> offered = List.of(new String(start.mechanisms(), UTF_8).split(" "));
        return settings.mechanisms().stream()
                .filter(offered::contains)
                .findFirst()
                .orElseThrow(() -> new ClientException("the remote broker offers the authentication mechanisms "
                        + offered + ", not " + settings.mechanisms() + ". Set auth_mechanism in the URI"));
    }

    private byte[] saslResponse(String mechanism) {
        return switch (mechanism) {
            case "PLAIN" -> ('\0' + settings.user() + '\0' + settings.password()).getBytes(UTF_8);
            case "AMQPLAIN" ->
                FieldTableCodec.encode(Map.of("LOGIN", settings.user(), "PASSWORD", settings.password()));
            default -> new byte[0];
        };
    }

    private static Map<String, @Nullable Object> clientProperties(String name) {
        Map<String, @Nullable Object> properties = new LinkedHashMap<>();
        properties.put("product", "Leveret");
        properties.put("connection_name", name);
        properties.put(
                "capabilities",
                CAPABILITIES.stream().collect(Collectors.toMap(capability -> capability, capability -> true)));
        return properties;
    }

    private void send(Method method) throws IOException {
        socket.write(FrameSocket.encodeMethod(0, method));
    }

    private <T extends Method> T expect(Class<T> type) throws IOException, ClientException {
        while (received.isEmpty()) {
            socket.decodeNext(decoder);
        }
        Method method = received.remove();
        if (method instanceof ConnectionMethod.Close close) {
            send(new ConnectionMethod.CloseOk());
            throw new ClientException(
                    close.replyCode() == ReplyCode.ACCESS_REFUSED.code() && type == ConnectionMethod.Tune.class
                            ? loginFailureMessage()
                            : close.replyText(),
                    0,
                    close.replyCode() == ReplyCode.ACCESS_REFUSED.code()
                            || close.replyCode() == ReplyCode.NOT_ALLOWED.code());
        } else if (!type.isInstance(method)) {
            throw new ClientException("unexpected method from the remote broker during login: "
                    + method.getClass().getSimpleName());
        }
        return type.cast(method);
    }

    private String loginFailureMessage() {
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
