package io.leveret.node.stomp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.Message;
import io.leveret.node.clients.IncomingBodies;
import io.leveret.node.runtime.MessagePool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The codec with seeded random frames. A coverage-guided fuzzer can call the public method: see docs/internals/testing.md. */
public class StompCodecTest {
    private static final int MAX_BODY_BYTES = 300_000;
    private static final int[] LETTERS =
            "ab:\\\n\r c/%é€\uD83D\uDE00\uFFFD".codePoints().toArray();
    private static final int ROUNDS = Integer.getInteger("fuzz.rounds", 1_000);

    private final Random random = new Random(Long.getLong("fuzz.seed", 1));

    /** What a decoder makes of some bytes that arrive in pieces. */
    private static final class Decoded implements FrameDecoder.Listener {
        final List<Frame> frames = new ArrayList<>();
        final List<String> all = new ArrayList<>();
        long reserved;
        long reservedMost;

        Decoded(byte[] bytes, IntSupplier pieces) {
            FrameDecoder decoder = new FrameDecoder(this, this::reserve, MAX_BODY_BYTES, "limit");
            ByteBuf in = Unpooled.wrappedBuffer(bytes).writerIndex(0);
            while (in.writerIndex() < bytes.length) {
                decoder.decode(in.writerIndex(Math.min(bytes.length, in.writerIndex() + pieces.getAsInt())));
                assertThat(in.readableBytes()).isLessThan(FrameDecoder.MAX_HEADER_SECTION_BYTES);
            }
            decoder.close();
            assertThat(reserved).isZero();
        }

        Decoded(String text) {
            this(text.getBytes(UTF_8), () -> 1_000);
        }

        private IncomingBodies.Reservation reserve(int bytes, IncomingBodies.BodyListener listener) {
            reserved += bytes;
            reservedMost = Math.max(reservedMost, reserved);
            return () -> reserved -= bytes;
        }

        @Override
        public void onCommand(String command) {}

        @Override
        public void onFrame(Frame frame) {
            frames.add(frame);
            all.add(frame.command() + frame.headers() + Arrays.hashCode(frame.body()));
        }

        @Override
        public void onMalformedFrame(StompException fault) {
            all.add(fault.title() + ": " + fault.detail());
        }
    }

    /** Any bytes are read or refused, wherever they are split. What was read can be used, written and read again. */
    public static void fuzzerTestOneInput(byte[] input) {
        Decoded whole = new Decoded(input, () -> input.length);
        assertThat(new Decoded(input, () -> 1).all).isEqualTo(whole.all);
        for (Frame frame : whole.frames) {
            assertSurvives(frame.headers(), frame.body(), () -> 7);
            tolerate(() -> ConnectParameters.negotiate(frame).normalise(frame));
            tolerate(() -> {
                Destination to = Destination.of(frame, "amq.topic");
                QueueHeaders.fixedName(to, frame);
                QueueHeaders.declaration("q", to.kind(), frame);
                Message message = MessageHeaders.toMessage(to, frame);
                FrameHeaderEncoder head = new FrameHeaderEncoder("SEND")
                        .add(Frame.DESTINATION, Destination.format(to.exchange(), to.key()));
                MessageHeaders.addTo(head, message);
                assertThat(new Decoded(encode(head, message.body()), () -> 7).frames)
                        .hasSize(1);
            });
        }
    }

    private static void tolerate(Runnable use) {
        try {
            use.run();
        } catch (StompException refused) {
            assertThat(refused.detail()).isNotEmpty();
        }
    }

    private static byte[] encode(FrameHeaderEncoder head, byte[] body) {
        return ByteBufUtil.getBytes(Unpooled.wrappedBuffer(head.toBytes(body.length), body, new byte[] {0, '\n'}));
    }

    private static void assertSurvives(Map<String, String> headers, byte[] body, IntSupplier pieces) {
        Map<String, String> expected = new LinkedHashMap<>(headers);
        expected.remove(Frame.CONTENT_LENGTH);
        FrameHeaderEncoder head = new FrameHeaderEncoder("SEND");
        expected.forEach(head::add);

        List<Frame> frames = new Decoded(encode(head, body), pieces).frames;

        assertThat(frames).hasSize(1);
        frames.get(0).headers().remove(Frame.CONTENT_LENGTH);
        assertThat(frames.get(0).headers()).containsExactlyEntriesOf(expected);
        assertThat(Arrays.equals(frames.get(0).body(), body)).isTrue();
    }

    private String text() {
        return random.ints(random.nextInt(8), 0, LETTERS.length)
                .mapToObj(each -> Character.toString(LETTERS[each]))
                .collect(Collectors.joining());
    }

    @Test
    void anyHeadersAndBodySurviveWhereverTheBytesAreSplit() {
        for (int round = 0; round < ROUNDS; round++) {
            Map<String, String> headers = new LinkedHashMap<>();
            for (int i = random.nextInt(5); i > 0; i--) {
                headers.put(text(), text());
            }
            byte[] body = new byte[random.nextInt(random.nextInt(50) == 0 ? MAX_BODY_BYTES : 40)];
            random.nextBytes(body);
            assertSurvives(headers, body, () -> 1 + random.nextInt(1 + body.length));
        }
    }

    @Test
    void mutatedFramesAreReadOrRefused() {
        byte[] valid = ("CONNECT\r\naccept-version:1.0,1.2\r\nheart-beat:1,0\r\n\r\n\0\n"
                        + "SEND\ndestination:/exchange/a%2Fb/é\npriority:1\nk\\c:v\\n\ncontent-length:3\n\na\0b\0"
                        + "SUBSCRIBE\nid:1\ndurable:true\nx-expires:5\ndestination:/topic/a\n\n\0")
                .getBytes(UTF_8);
        assertThat(new Decoded(valid, () -> 1).frames).hasSize(3);
        for (int round = 0; round < ROUNDS; round++) {
            byte[] bytes = valid.clone();
            for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
                bytes[random.nextInt(bytes.length)] =
                        random.nextBoolean() ? (byte) random.nextInt() : valid[random.nextInt(valid.length)];
            }
            fuzzerTestOneInput(bytes);
        }
    }

    @Test
    void aRawColonIsKeptAndTheFirstOfRepeatedHeadersCounts() {
        assertThat(new Decoded("CONNECT\npasscode:a:b\npasscode:c\n\n\0")
                        .frames
                        .get(0)
                        .headers())
                .isEqualTo(Map.of("passcode", "a:b"));
    }

    @Test
    void contentLengthAppliesOnlyToSend() {
        Decoded decoded = new Decoded("ACK\ncontent-length:20\n\n\0NACK\ncontent-length:999999999\n\n\0"
                + "SUBSCRIBE\ncontent-length:none\n\n\0SEND\ncontent-length:1\n\n\0\0");

        assertThat(decoded.frames).extracting(Frame::command).containsExactly("ACK", "NACK", "SUBSCRIBE", "SEND");
        assertThat(decoded.frames.get(3).body()).hasSize(1);
    }

    @Test
    void onlyABodyThatIsNotSmallTakesMemoryOfThePool() {
        String small = "x".repeat(MessagePool.SMALL_BYTES);
        assertThat(new Decoded("SEND\ncontent-length:200000\n\n" + small).reservedMost)
                .isZero();
        assertThat(new Decoded("SEND\ncontent-length:200000\n\n" + small + "x").reservedMost)
                .isEqualTo(200_000);
        Decoded unannounced = new Decoded("SEND\n\n" + "x".repeat(MAX_BODY_BYTES) + "\0");
        assertThat(unannounced.reservedMost).isEqualTo(MAX_BODY_BYTES);
        assertThat(unannounced.frames.get(0).body()).hasSize(MAX_BODY_BYTES);
    }

    @Test
    void eachFaultIsNamedOnceAndRepeatsNoSecret() {
        String manyHeaders = IntStream.rangeClosed(0, FrameDecoder.MAX_HEADERS)
                .mapToObj(each -> each + ":\n")
                .collect(Collectors.joining());
        Map.of(
                        "POST / HTTP/1.1\r\n",
                        "must begin with a command",
                        "CONNECT\nsecret\n",
                        "no colon",
                        "CONNECT\npasscode:secret\\x\n",
                        "unknown escape",
                        "SEND\na:b\n\0",
                        "A NUL came before",
                        "SEND\ncontent-length:-1\n\n",
                        "not a number of bytes",
                        "SEND\ncontent-length:1\n\né\0",
                        "bytes, not characters",
                        "SEND\ncontent-length:300001\n\n",
                        "may have 300000 bytes (limit)",
                        "SEND\n\n" + "x".repeat(MAX_BODY_BYTES + 1),
                        "may have 300000 bytes (limit)",
                        "SEND\na:" + "x".repeat(FrameDecoder.MAX_HEADER_SECTION_BYTES),
                        "may have 65536 bytes",
                        "SEND\n" + manyHeaders,
                        "may have 256 headers")
                .forEach((text, words) -> assertThat(new Decoded(text + "\0SEND\n\n\0").all)
                        .singleElement()
                        .asString()
                        .contains(words)
                        .doesNotContain("secret"));
    }

    @Test
    void aDurableSubscriptionHasTheQueueThatRabbitMqGaveIt() {
        assertThat(QueueHeaders.durableName("d", "7")).isEqualTo("stomp-subscription-AbMDPOybFtOh-MaXHRzKdQ");
    }
}
