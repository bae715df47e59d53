package io.leveret.node.clients.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

public class WebSocketDecoderTest {
    private final EmbeddedChannel server = new EmbeddedChannel(new WebSocketDecoder(true));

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

        assertThat(drain(server)).isEqualTo("first<ping>" + medium + large + "<>");
    }

    private static String drain(EmbeddedChannel channel) {
        StringBuilder seen = new StringBuilder();
        for (WebSocketFrame each = channel.readInbound(); each != null; each = channel.readInbound()) {
            String text = each.content().toString(ISO_8859_1);
            seen.append(each instanceof BinaryWebSocketFrame ? text : "<" + text + ">");
            each.release();
        }
        return seen.toString();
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

    /** A coverage-guided fuzzer can call this: see docs/internals/testing.md. */
    public static void fuzzerTestOneInput(byte[] input) {
        assertThat(decode(input, 1)).isEqualTo(decode(input, input.length));
    }

    /** What the decoder passes on, and why it ends. */
    private static String decode(byte[] input, int step) {
        EmbeddedChannel channel = new EmbeddedChannel(new WebSocketDecoder(true));
        String fault = "";
        try {
            for (int from = 0; from < input.length; from += step) {
                channel.writeInbound(Unpooled.copiedBuffer(input, from, Math.min(step, input.length - from)));
            }
        } catch (CorruptedWebSocketFrameException e) {
            fault = e.getMessage();
        }
        String seen = drain(channel);
        channel.finishAndReleaseAll();
        return seen + fault;
    }

    @Test
    void corruptFramesAreReadOrRefusedAlikeHoweverTheyAreSplit() {
        byte[] valid = HexFormat.of()
                .parseHex("018301020304616263" + "8982050607086869" + "80fe0005090a0b0c6465666768"
                        + "82ff00000000000000020d0e0f106a6b" + "88820000000003e8");
        assertThat(decode(valid, 1)).hasSize(3 + 4 + 5 + 2 + 4);
        Random random = new Random(Long.getLong("fuzz.seed", 1));
        for (int round = 0; round < Integer.getInteger("fuzz.rounds", 1_000); round++) {
            byte[] bytes = valid.clone();
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            }
            fuzzerTestOneInput(bytes);
        }
    }

    private boolean write(String hex) {
        return server.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));
    }
}
