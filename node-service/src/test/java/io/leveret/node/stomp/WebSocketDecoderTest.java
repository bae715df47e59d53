package io.leveret.node.stomp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebSocketDecoderTest {
    private final EmbeddedChannel server = new EmbeddedChannel(new WebSocketDecoder());

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 7, 1_001, 1_000_000})
    void readsWhatNettyWritesHoweverItIsSplit(int step) {
        String medium = "abcdefg".repeat(5_000);
        String large = "0123456".repeat(10_000);
        EmbeddedChannel client = new EmbeddedChannel(new WebSocket13FrameEncoder(true));
        client.writeOutbound(
                new TextWebSocketFrame(false, 0, "first"),
                new PingWebSocketFrame(Unpooled.copiedBuffer("ping", ISO_8859_1)),
                new ContinuationWebSocketFrame(false, 0, ""),
                new ContinuationWebSocketFrame(true, 0, medium),
                new PongWebSocketFrame(Unpooled.copiedBuffer("pong", ISO_8859_1)),
                new TextWebSocketFrame(large),
                new CloseWebSocketFrame(),
                new TextWebSocketFrame("too late"));
        ByteBuf wire = Unpooled.buffer();
        for (ByteBuf each = client.readOutbound(); each != null; each = client.readOutbound()) {
            wire.writeBytes(each);
            each.release();
        }

        while (wire.isReadable()) {
            server.writeInbound(wire.readRetainedSlice(Math.min(step, wire.readableBytes())));
        }

        StringBuilder seen = new StringBuilder();
        for (WebSocketFrame each = server.readInbound(); each != null; each = server.readInbound()) {
            String text = each.content().toString(ISO_8859_1);
            seen.append(each instanceof BinaryWebSocketFrame ? text : "<" + text + ">");
            each.release();
        }
        assertThat(seen.toString()).isEqualTo("first<ping>" + medium + large + "<>");
    }

    @ParameterizedTest
    @CsvSource({
        "8100, must mask",
        "c180, reserved bit",
        "8380, opcode",
        "8b80, opcode",
        "8080, out of order",
        "0180000000008180, out of order",
        "0980, control frame",
        "89fe, control frame",
        "82ff800000000000000000000000, negative"
    })
    void nothingIsReadAfterAMalformedFrame(String hex, String words) {
        assertThatThrownBy(() -> write(hex)).hasMessageContaining(words);

        assertThat(write("81810000000041")).isFalse();
    }

    private boolean write(String hex) {
        return server.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));
    }
}
