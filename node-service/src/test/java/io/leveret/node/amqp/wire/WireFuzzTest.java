package io.leveret.node.amqp.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.message.FieldTableCodec;
import io.leveret.node.broker.message.FieldTableException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.PropertyIndex;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.CommandCodec;
import io.leveret.node.cluster.metadata.ProposalId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Any bytes are read or refused with a protocol error, and what was read can be written and read again. The tests mutate
 * valid bytes with a fixed seed; a coverage-guided fuzzer can call the public method, as docs/internals/testing.md
 * describes.
 */
public class WireFuzzTest {
    private static final int MAX_FRAME_BYTES = 1 << 17;

    private static final byte[] TABLE = FieldTableCodec.encode(new TreeMap<>(Map.of(
            "list", List.of(1, 2L, 0.5, true, new BigDecimal("1.5"), new Date(0)),
            "table", Map.of("bytes", new byte[] {-1}),
            "text", "größe")));

    /** For Jazzer. The first byte chooses the parser. */
    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length > 0) {
            List<Consumer<byte[]>> parsers = List.of(WireFuzzTest::frames, WireFuzzTest::table);
            parsers.get(Math.floorMod(input[0], parsers.size())).accept(Arrays.copyOfRange(input, 1, input.length));
        }
    }

    private static void table(byte[] bytes) {
        byte[] header = ByteBufUtil.getBytes(
                Unpooled.buffer().writeShort(0x2000).writeInt(bytes.length).writeBytes(bytes));
        Map<String, Object> table;
        try {
            table = FieldTableCodec.decode(bytes);
        } catch (FieldTableException refused) {
            assertThat(isAccepted(header)).as("the quick check refuses it, too").isFalse();
            return;
        }
        assertThat(isAccepted(header)).isTrue();
        byte[] written = FieldTableCodec.encode(table);
        assertThat(FieldTableCodec.encode(FieldTableCodec.decode(written))).isEqualTo(written);
        use(header);
        // A client can make any table the arguments of a queue, which go into the metadata log.
        QueueDefinition queue = new QueueDefinition(QueueName.of("/", "q"), true, false, false, table);
        CommandCodec.encodeAndVerify(new CommandCodec.Proposal(
                new ProposalId(new NodeName("a"), new UUID(0, 0), 1, 1, 1),
                new ClusterCommand.Define(new DefinitionChange.DeclareQueue(queue, null))));
    }

    private static boolean isAccepted(byte[] header) {
        try {
            PropertyIndex index = new PropertyIndex();
            index.index(header);
            index.checkHeaders();
            return true;
        } catch (FieldTableException refused) {
            return false;
        }
    }

    /** What the broker does later with properties that it has accepted. */
    private static void use(byte[] header) {
        MessageProperties properties = MessageProperties.of(header);
        properties.fields();
        properties.headerElements("list");
        byte[] changed = properties.toBuilder()
                .changeHeaders(Set.of("text"), Map.of("new", 1))
                .toBytes();
        assertThat(MessageProperties.of(changed).headers()).containsEntry("new", 1);
    }

    private static void frames(byte[] bytes) {
        decode(Unpooled.wrappedBuffer(bytes), method -> {
            ByteBuf written = frame(method);
            List<Method> again = new ArrayList<>();
            decode(written.duplicate(), again::add);
            assertThat(again).singleElement().extracting(WireFuzzTest::frame).isEqualTo(written);
        });
    }

    private static ByteBuf frame(Method method) {
        ByteBuf out = Unpooled.buffer();
        FrameEncoder.writeMethod(out, 1, method);
        return out;
    }

    private static void decode(ByteBuf in, Consumer<Method> methods) {
        FrameDecoder decoder = new FrameDecoder(
                new FrameSink() {
                    @Override
                    public void onMethod(int channel, Method method) {
                        methods.accept(method);
                    }

                    @Override
                    public void onHeader(int channel, int classId, long bodySize, byte[] properties) {
                        if (isAccepted(properties)) {
                            use(properties);
                        }
                    }

                    @Override
                    public void onBody(int channel, ByteBuf body, int start, int length) {
                        assertThat(start + length).isLessThan(body.writerIndex());
                    }
                },
                MAX_FRAME_BYTES);
        for (boolean hasMore = true; hasMore && !decoder.isFramingBroken(); ) {
            try {
                hasMore = decoder.decodeNext(in);
            } catch (AmqpException refused) {
                assertThat(refused.getMessage()).isNotEmpty();
            }
        }
    }

    @Test
    void fieldTables() {
        mutate(TABLE, WireFuzzTest::table);
    }

    @Test
    void framesOfADeclarationAndAMessage() {
        ByteBuf valid = Unpooled.buffer();
        // queue.declare of "q"
        valid.writeByte(FrameType.METHOD).writeShort(1).writeInt(13 + TABLE.length);
        valid.writeBytes(HexFormat.of().parseHex("0032000a0000017102")).writeInt(TABLE.length);
        valid.writeBytes(TABLE).writeByte(FrameType.END);
        byte[] header = MessageProperties.builder()
                .headers(FieldTableCodec.decode(TABLE))
                .expiration("1")
                .toBytes();
        FrameEncoder.writeHeader(valid, 1, new Message("", "q", header, TABLE, false));
        FrameEncoder.writeBody(valid, 1, TABLE, 0, 4);
        List<Method> methods = new ArrayList<>();
        decode(valid.duplicate(), methods::add);
        assertThat(methods).hasSize(1);

        mutate(ByteBufUtil.getBytes(valid), WireFuzzTest::frames);
    }

    private static void mutate(byte[] valid, Consumer<byte[]> parser) {
        Random random = new Random(Long.getLong("fuzz.seed", 1));
        for (int round = Integer.getInteger("fuzz.rounds", 3_000); round > 0; round--) {
            byte[] bytes = valid.clone();
            for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
                bytes[random.nextInt(bytes.length)] =
                        random.nextBoolean() ? (byte) random.nextInt() : valid[random.nextInt(valid.length)];
            }
            assertThatCode(() -> parser.accept(bytes))
                    .as(() -> HexFormat.of().formatHex(bytes))
                    .doesNotThrowAnyException();
        }
    }
}
