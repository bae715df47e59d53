package io.leveret.node.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.node.runtime.ManualExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Both ends of a link, over sockets that carry only as many bytes as the test allows. Deterministic. */
final class SimulatedLink {
    static final PeerServiceId SERVICE = PeerServiceId.ALARMS;

    record Frame(int number, TrafficClass trafficClass, long stream, int checksum) {}

    final List<Frame> sent = new ArrayList<>();
    final List<Frame> received = new ArrayList<>();
    boolean isChunkingEnabled = true;
    boolean carriesAcks = true;

    private final ManualExecutor executor = new ManualExecutor();
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
    private final int[] withheldCredit = new int[TrafficClass.COUNT];
    private boolean withholdsCredit;
    private Socket senderSocket = new Socket();
    private Socket receiverSocket = new Socket();
    private final NettyPeerLink sender = newLink(senderSocket);
    private final NettyPeerLink receiver = newLink(receiverSocket);

    private final class Socket extends EmbeddedChannel implements PeerFrameDecoder.Sink {
        AuthenticatedConnection authenticate() {
            PeerFrameDecoder decoder = new PeerFrameDecoder(this);
            config().setAllocator(allocator);
            pipeline().addLast(decoder, PeerExceptionHandler.INSTANCE);
            return new AuthenticatedConnection(this, decoder, new NodeName("peer"), 1);
        }

        @Override
        protected void doWrite(ChannelOutboundBuffer buffer) {
            // Flushed data stays in the buffer until it is transmitted.
        }

        int transmitTo(Socket peer, int maxBytes) {
            ChannelOutboundBuffer buffer = unsafe().outboundBuffer();
            if (buffer == null || !peer.isOpen() || !(buffer.current() instanceof ByteBuf head)) {
                return 0;
            }
            int bytes = Math.min(maxBytes, head.readableBytes());
            ByteBuf packet = head.copy(head.readerIndex(), bytes);
            executor.inside(() -> {
                buffer.removeBytes(bytes);
                runPendingTasks();
                peer.writeInbound(packet);
            });
            executor.runAll();
            return bytes;
        }

        @Override
        public void onFrame(int classByte, int service, ByteBuffer payload) {
            throw new AssertionError("no link is attached");
        }

        @Override
        public void onProtocolError(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void onClosed() {}
    }

    private final class Recorder implements PeerService {
        @Override
        public void onFrame(PeerLink link, TrafficClass trafficClass, ByteBuffer payload) {
            onSharedFrame(link, trafficClass, payload, new byte[0], payload.remaining());
        }

        @Override
        public void onSharedFrame(
                PeerLink link, TrafficClass trafficClass, ByteBuffer payload, byte[] body, int credit) {
            int number = payload.getInt(payload.position());
            received.add(new Frame(number, trafficClass, sent.get(number).stream(), checksum(payload, body)));
            if (withholdsCredit) {
                withheldCredit[trafficClass.ordinal()] += credit;
            } else {
                link.release(trafficClass, credit);
            }
        }

        @Override
        public boolean releasesCreditManually() {
            return true;
        }
    }

    private NettyPeerLink newLink(Socket socket) {
        PeerServices services = new PeerServices();
        services.register(SERVICE, new Recorder());
        return new NettyPeerLink(
                socket.authenticate(),
                executor,
                new NettyPeerLink.Identity(1, 1),
                services,
                new NettyPeerLink.Settings(10_000, Integer.MAX_VALUE, () -> isChunkingEnabled, executor),
                new BodyInterner(),
                closed -> {});
    }

    NettyPeerLink sender() {
        return sender;
    }

    NettyPeerLink receiver() {
        return receiver;
    }

    Frame send(TrafficClass trafficClass, long stream, int bytes) {
        return send(trafficClass, stream, bytes, null);
    }

    /** Adds a frame to the batch that the next transmission sends. */
    Frame send(TrafficClass trafficClass, long stream, int bytes, byte @Nullable [] body) {
        ByteBuffer payload = ByteBuffer.wrap(content(sent.size(), bytes));
        Frame frame = new Frame(sent.size(), trafficClass, stream, checksum(payload, body));
        sent.add(frame);
        PeerOutbox outbox = stream == SERVICE.defaultStream()
                ? sender.outbox(executor)
                : sender.outbox(executor).forStream(stream);
        executor.execute(() -> {
            if (body == null) {
                outbox.send(trafficClass, SERVICE, payload);
            } else {
                outbox.sendShared(trafficClass, SERVICE, body, payload);
            }
        });
        return frame;
    }

    /** Returns bytes that start with the number, and differ from chunk to chunk. */
    static byte[] content(int number, int bytes) {
        ByteBuffer content = ByteBuffer.allocate(bytes);
        for (int offset = 0; offset + Integer.BYTES <= bytes; offset += 251) {
            content.putInt(offset, number + offset);
        }
        return content.array();
    }

    private static int checksum(ByteBuffer payload, byte @Nullable [] body) {
        CRC32C crc = new CRC32C();
        crc.update(payload.duplicate());
        if (body != null) {
            crc.update(body);
        }
        return (int) crc.getValue();
    }

    /** Carries up to this many bytes, counting both directions. */
    void transmit(int maxBytes) {
        executor.runAll();
        int remaining = maxBytes;
        int before;
        do {
            before = remaining;
            remaining -= senderSocket.transmitTo(receiverSocket, remaining);
            remaining -= carriesAcks ? receiverSocket.transmitTo(senderSocket, remaining) : 0;
        } while (remaining < before);
    }

    void drain() {
        transmit(Integer.MAX_VALUE);
    }

    void injectControlFrame(byte[] typeAndPayload) {
        ByteBuf frame = Unpooled.buffer();
        ByteBuffer payload = ByteBuffer.wrap(typeAndPayload);
        PeerFrame.append(frame, new CRC32C(), PeerFrame.CONTROL, payload.get(), payload);
        executor.inside(() -> receiverSocket.writeInbound(frame));
    }

    /** Replaces the connection, and loses the data that it has not transmitted. */
    void reconnect() {
        executor.inside(() -> {
            ResumePosition senderPosition = sender.interrupt("test");
            ResumePosition receiverPosition = receiver.interrupt("test");
            senderSocket = new Socket();
            receiverSocket = new Socket();
            assertThat(sender.resume(senderSocket.authenticate(), receiverPosition))
                    .isTrue();
            assertThat(receiver.resume(receiverSocket.authenticate(), senderPosition))
                    .isTrue();
        });
    }

    void withholdCredit(boolean isWithheld) {
        withholdsCredit = isWithheld;
        if (!isWithheld) {
            for (TrafficClass trafficClass : TrafficClass.values()) {
                receiver.release(trafficClass, withheldCredit[trafficClass.ordinal()]);
                withheldCredit[trafficClass.ordinal()] = 0;
            }
        }
    }

    void advanceMillis(long millis) {
        executor.advanceMillis(millis);
    }

    long allocatedBytes() {
        return allocator.metric().usedHeapMemory() + allocator.metric().usedDirectMemory();
    }

    void close() {
        sender.close("test");
        receiver.close("test");
        executor.runAll();
    }
}
