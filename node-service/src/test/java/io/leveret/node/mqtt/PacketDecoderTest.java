package io.leveret.node.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.clients.IncomingBodies;
import io.leveret.node.runtime.MessagePool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Properties of the decoder, for seeded random streams that arrive in random pieces. */
class PacketDecoderTest {
    private static final int MAX_PACKET_BYTES = 200_000;

    @Test
    void decodesValidStreamsRegardlessOfFragmentation() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            List<String> expected = new ArrayList<>();
            assertThat(decode(generate(random, 150_000, expected), random))
                    .as("seed %d", seed)
                    .isEqualTo(expected);
        }
    }

    @Test
    void corruptStreamIsBoundedAndAffectsNoOtherConnection() {
        int errors = 0;
        for (int seed = 0; seed < 5_000; seed++) {
            Random random = new Random(seed);
            List<String> expected = new ArrayList<>();
            byte[] valid = generate(random, 10, expected);
            byte[] corrupt = valid.clone();
            for (int i = random.nextInt(3); i >= 0; i--) {
                corrupt[random.nextInt(corrupt.length)] = (byte) random.nextInt(random.nextBoolean() ? 8 : 256);
            }
            List<String> events = decode(corrupt, random);
            errors += events.contains("error") ? 1 : 0;
            assertThat(decode(corrupt, random)).as("seed %d", seed).isEqualTo(events);
            assertThat(decode(valid, random)).as("seed %d", seed).isEqualTo(expected);
        }
        assertThat(errors).isGreaterThan(1_000);
    }

    private static byte[] generate(Random random, int maxPayloadBytes, List<String> expected) {
        boolean isV5 = random.nextBoolean();
        UnaryOperator<PacketBuilder> withProperties = content -> isV5
                ? content.putProperties(
                        random.nextBoolean()
                                ? new PacketBuilder()
                                : new PacketBuilder()
                                        .putByte(38)
                                        .putString("k")
                                        .putString("v".repeat(random.nextInt(Math.min(300, maxPayloadBytes)))))
                : content;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 0; i < 8; i++) {
            int firstByte = i == 0
                    ? 0x10
                    : List.of(0x30, 0x32, 0x35, 0x40, 0x62, 0x82, 0xc0).get(random.nextInt(7));
            byte[] payload =
                    new byte[firstByte >> 4 == 3 ? random.nextInt(random.nextBoolean() ? 3 : maxPayloadBytes) : 0];
            random.nextBytes(payload);
            PacketBuilder content = new PacketBuilder();
            switch (firstByte) {
                case 0x10 ->
                    withProperties
                            .apply(content.putString("MQTT")
                                    .putByte(isV5 ? 5 : 4)
                                    .putByte(2)
                                    .putShort(0))
                            .putString("id");
                case 0x30 -> withProperties.apply(content.putString("a/b"));
                case 0x32, 0x35 -> withProperties.apply(content.putString("é").putShort(i));
                case 0x82 ->
                    withProperties.apply(content.putShort(i)).putString("#").putByte(1);
                case 0x40, 0x62 -> content.putShort(i);
                default -> {}
            }
            out.writeBytes(content.build(firstByte, payload.length));
            out.writeBytes(payload);
            expected.add((firstByte >> 4) + " " + Arrays.hashCode(payload));
        }
        return out.toByteArray();
    }

    private static List<String> decode(byte[] stream, Random random) {
        RecordingListener listener = new RecordingListener();
        PacketDecoder decoder = new PacketDecoder(listener, 1_000, MAX_PACKET_BYTES, MAX_PACKET_BYTES);
        ByteBuf in = Unpooled.wrappedBuffer(stream).clear();
        while (in.writerIndex() < stream.length) {
            in.writerIndex(Math.min(
                    stream.length,
                    in.writerIndex() + 1 + random.nextInt(random.nextBoolean() ? 3 : stream.length / 4)));
            decoder.decode(in);
            assertThat(in.readableBytes()).isLessThan(PacketDecoder.MAX_HEAD_BYTES + 16);
        }
        decoder.close();
        assertThat(listener.reservedBytes).isZero();
        return listener.events;
    }

    private static final class RecordingListener implements PacketDecoder.Listener {
        final List<String> events = new ArrayList<>();
        int reservedBytes;
        int lastReservation;

        @Override
        public boolean tryStartPacket(int bytes) {
            assertThat(bytes).isLessThanOrEqualTo(MAX_PACKET_BYTES);
            lastReservation = 0;
            return true;
        }

        @Override
        public void onPacket(Packet packet) {
            assertThat(events).doesNotContain("error");
            assertThat(packet.payload().length).isLessThanOrEqualTo(Math.max(MessagePool.SMALL_BYTES, lastReservation));
            events.add(packet.type().value() + " " + Arrays.hashCode(packet.payload()));
        }

        @Override
        public void onInvalidPacket(MqttException error) {
            events.add("error");
        }

        @Override
        public IncomingBodies.Reservation reserve(int bytes, IncomingBodies.BodyListener listener) {
            reservedBytes += bytes;
            lastReservation = bytes;
            if (bytes % 2 == 0) {
                listener.onBodyGranted();
            }
            return () -> reservedBytes -= bytes;
        }

        @Override
        public boolean isDestinationStalled(String topic) {
            return false;
        }
    }
}
