package io.leveret.node.cluster.peer;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches a link's incoming frames to their services, acknowledges them, and returns their flow-control credit.
 * Owned by the link's executor, except for {@link #release}. Buffers one chunked payload.
 */
final class LinkReader {
    private static final Logger LOG = LoggerFactory.getLogger(LinkReader.class);
    private static final TrafficClass[] CLASSES = TrafficClass.values();

    /** An ack is sent after this many bytes or frames. The peer retains frames until they are acknowledged. */
    private static final int MAX_UNACKED_BYTES = 256 << 10;

    private static final int MAX_UNACKED_FRAMES = 512;

    /** Receives the control frames that carry no data for a service. */
    @FunctionalInterface
    interface ControlHandler {
        void onControlFrame(int type, ByteBuffer payload);
    }

    private final PeerLink link;
    private final PeerServices services;
    private final SharedBodies sharedBodies;
    private final LinkWriter writer;
    private final ControlHandler controlHandler;
    private final ChunkAssembler assembler = new ChunkAssembler();
    private final AtomicLongArray releasedBytes = new AtomicLongArray(TrafficClass.COUNT);
    private final AtomicBoolean isCreditScheduled = new AtomicBoolean();

    private long receivedBytes;
    private int unackedBytes;
    private int unackedFrames;

    LinkReader(
            PeerLink link,
            PeerServices services,
            SharedBodies sharedBodies,
            LinkWriter writer,
            ControlHandler controlHandler) {
        this.link = link;
        this.services = services;
        this.sharedBodies = sharedBodies;
        this.writer = writer;
        this.controlHandler = controlHandler;
    }

    void onFrame(int classByte, int service, ByteBuffer payload) {
        if (PeerFrame.isReliable(classByte, service)) {
            recordReceived(PeerFrame.sizeOf(payload));
        }
        if (classByte != PeerFrame.CONTROL) {
            dispatch(classByte, service, payload);
        } else if (service == PeerFrame.BODY) {
            if (!sharedBodies.onBodyFrame(payload)) {
                link.close("protocol error: malformed shared body");
            }
        } else if (service == PeerFrame.CHUNK) {
            if (!assembler.add(payload)) {
                link.close("protocol error: malformed chunk");
            }
        } else if (service == PeerFrame.CHUNKED_FRAME || service == PeerFrame.CHUNKED_BODY) {
            finishTransfer(service, payload);
        } else {
            controlHandler.onControlFrame(service, payload);
        }
    }

    private void finishTransfer(int type, ByteBuffer header) {
        // The peer retains the whole payload until its last chunk is acknowledged.
        sendAck();
        ByteBuffer content = assembler.finish();
        if (content == null) {
            link.close("protocol error: chunks are missing");
        } else if (type == PeerFrame.CHUNKED_FRAME && header.remaining() == PeerFrame.CLASS_AND_SERVICE_BYTES) {
            dispatch(header.get() & 0xff, header.get() & 0xff, content);
        } else if (type != PeerFrame.CHUNKED_BODY || !sharedBodies.onBodyFrame(header, content)) {
            link.close("protocol error: malformed end of chunks");
        }
    }

    private void dispatch(int classByte, int service, ByteBuffer payload) {
        PeerService handler = services.find(service);
        int index = classByte & ~PeerFrame.HAS_BODY;
        if (index >= TrafficClass.COUNT || handler == null) {
            link.close("protocol error: unknown frame class " + classByte + " or service " + service);
            return;
        }
        TrafficClass trafficClass = CLASSES[index];
        int bytes = payload.remaining() + (index == classByte ? 0 : sharedBodies.takeCredit());
        try {
            if (index == classByte) {
                handler.onFrame(link, trafficClass, payload);
            } else {
                handler.onSharedFrame(link, trafficClass, payload, sharedBodies.selected(), bytes);
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            LOG.warn("link service {} cannot decode a frame from {}", service, link.peer(), e);
            link.close("protocol error: malformed frame for service " + service);
            return;
        }
        if (!handler.releasesCreditManually()) {
            release(trafficClass, bytes);
        }
    }

    /** Counts a received frame that needs an acknowledgement, and sends one when enough have accumulated. */
    private void recordReceived(int bytes) {
        receivedBytes += bytes;
        unackedBytes += bytes;
        unackedFrames++;
        if (unackedBytes >= MAX_UNACKED_BYTES || unackedFrames >= MAX_UNACKED_FRAMES) {
            sendAck();
        }
    }

    /** Returns the frame bytes received over all connections. */
    long receivedBytes() {
        return receivedBytes;
    }

    boolean hasUnackedFrames() {
        return unackedFrames > 0;
    }

    void sendAck() {
        markAcknowledged();
        writer.writeControl(
                PeerFrame.RECEIVED,
                ByteBuffer.allocate(8).putLong(receivedBytes).flip());
    }

    /** Records that the peer was sent {@link #receivedBytes}, in an ack or a handshake. */
    void markAcknowledged() {
        unackedBytes = 0;
        unackedFrames = 0;
    }

    void release(TrafficClass trafficClass, int bytes) {
        long total = releasedBytes.addAndGet(trafficClass.ordinal(), bytes);
        if (total >= trafficClass.windowBytes / 4 && isCreditScheduled.compareAndSet(false, true)) {
            link.executor().run(this::sendCredit);
        }
    }

    private void sendCredit() {
        isCreditScheduled.set(false);
        for (int i = 0; i < TrafficClass.COUNT; i++) {
            long bytes = releasedBytes.getAndSet(i, 0);
            if (bytes > 0 && link.isOpen()) {
                // Credit that is lost with a connection would never be recovered.
                writer.writeReliable(
                        PeerFrame.CREDIT,
                        ByteBuffer.allocate(9).put((byte) i).putLong(bytes).flip());
            }
        }
    }

    void close() {
        assembler.clear();
    }
}
