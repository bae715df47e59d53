package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.V5;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** WebSocket as the transport, with the JDK's client: chapter 6 of the standards. */
class MqttWebSocketConformanceTest extends ConformanceFixture {
    private final HttpClient http = HttpClient.newHttpClient();

    @Override
    Map<String, String> settings(Path directory) {
        return Map.of("LEVERET_WEB_MQTT", "true", "LEVERET_WEB_MQTT_PORT", String.valueOf(otherPort));
    }

    /** Collects each binary message in hex, and the other events by name. */
    private final class Page implements WebSocket.Listener {
        private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
        private final StringBuilder message = new StringBuilder();
        private final WebSocket socket;

        Page(String subprotocol, String... others) throws Exception {
            socket = http.newWebSocketBuilder()
                    .subprotocols(subprotocol, others)
                    .buildAsync(URI.create("ws://127.0.0.1:" + otherPort + "/ws"), this)
                    .get();
            closeLater(socket::abort);
        }

        void send(byte[] bytes) {
            socket.sendBinary(ByteBuffer.wrap(bytes), true).join();
        }

        @Override
        public @Nullable CompletionStage<?> onBinary(WebSocket source, ByteBuffer data, boolean isLast) {
            while (data.hasRemaining()) {
                message.append(HexFormat.of().toHexDigits(data.get()));
            }
            if (isLast) {
                events.add(message.toString());
                message.setLength(0);
            }
            source.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket source, int status, String reason) {
            events.add("closed");
            return null;
        }

        @Override
        public void onError(WebSocket source, Throwable error) {
            events.add(error.toString());
        }
    }

    @Conforms(v3 = "6.0.0-3 6.0.0-4", v5 = "6.0.0-3 6.0.0-4")
    void selectsSubprotocolMqtt(int level) throws Exception {
        Page page = new Page("mqttv3.1", "chat", "mqtt");
        assertThat(page.socket.getSubprotocol()).isEqualTo("mqtt");
        page.send(packet(level, connectPacket(level, "02", "'c'")));
        assertThat(page.events.take()).matches("20..0000.*");
        assertThatThrownBy(() -> new Page("chat")).hasCauseInstanceOf(WebSocketHandshakeException.class);
    }

    @Conforms(v3 = "6.0.0-2", v5 = "6.0.0-2")
    void acceptsPacketsThatAreNotAlignedWithFrames(int level) throws Exception {
        Page page = new Page("mqtt");
        for (byte each : packet(level, connectPacket(level, "02", "'c'"))) {
            page.send(new byte[] {each});
        }
        assertThat(page.events.take()).matches("20..0000.*");
        page.send(HexFormat.of().parseHex("c000c000c0"));
        page.send(new byte[1]);
        for (int i = 0; i < 3; i++) {
            assertThat(page.events.take()).isEqualTo("d000");
        }
    }

    @Conforms(v3 = "6.0.0-1", v5 = "6.0.0-1")
    void closesAfterTextFrame(int level) throws Exception {
        Page page = new Page("mqtt");
        page.send(packet(level, connectPacket(level, "02", "'c'")));
        assertThat(page.events.take()).matches("20..0000.*");
        byte[] publish = packet(level, "32 't' 0001 {}");
        page.socket.sendText(new String(publish, US_ASCII), true).join();
        if (level == V5) {
            assertThat(page.events.take()).matches("e0..81.*");
        }
        assertThat(page.events.take()).isEqualTo("closed");
    }
}
