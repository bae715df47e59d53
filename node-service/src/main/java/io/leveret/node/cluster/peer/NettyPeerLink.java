package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.DirectMemory;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.runtime.SystemClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A reliable link to another node, which runs over a succession of authenticated connections:
 *
 * <pre>
 * start ──► CONNECTED ──connection broken, or silent for too long──► INTERRUPTED ──close──► ENDED
 *               ▲ │                                                      │
 *               │ └──close, by either side, or backlog limit───► ENDED   │
 *               └── next connection: missing frames are resent ◄─────────┘
 * </pre>
 *
 * Frames wait for the peer's credit in one queue per traffic class, and the classes are served in the order of
 * {@link TrafficClass}. Owned by the executor of its sockets. At most one flow-control window plus one segment is in
 * flight per class. For the frames that are waiting for credit, see {@link #MAX_WAITING_BYTES}.
 */
final class NettyPeerLink implements PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(NettyPeerLink.class);
    private static final TrafficClass[] CLASSES = TrafficClass.values();
    /** Number of timer ticks per peer timeout. A ping is sent after each interval without outgoing traffic. */
    private static final int TICKS_PER_TIMEOUT = 4;

    /** The link reconnects after this many timer ticks without incoming data. TCP's own timeout is too long. */
    private static final int MAX_SILENT_TICKS = TICKS_PER_TIMEOUT / 2;

    /** An ack is sent after this many bytes or frames. The peer retains frames until they are acknowledged. */
    private static final int MAX_UNACKED_BYTES = 256 << 10;

    private static final int MAX_UNACKED_FRAMES = 512;

    /** While a large frame is arriving, a ping is sent after this many reads, as the peer's probes are delayed. */
    private static final int READS_PER_PING = 16;

    private static final long BODY_EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Limit on the bytes waiting for flow-control credit. Beyond it, the link is closed if the peer returns no credit
     * for a timer tick, or if direct memory runs low. Only a safety net, as all bulk senders throttle themselves.
     */
    static final long MAX_WAITING_BYTES = HeapBudget.STALLED_LINK.bytes();

    /** A link's local number, unique in this process, and the id that both ends share, chosen by the acceptor. */
    record Identity(long number, long id) {}

    /** A link's limits: it reconnects after half the peer timeout without data. See {@link #MAX_WAITING_BYTES}. */
    record Limits(long peerTimeoutMillis, long maxWaitingBytes) {}

    private final SerialExecutor executor;
    private final NodeName peer;
    private final long peerBoot;
    private final Identity identity;
    private final ByteBufAllocator allocator;
    private final PeerServices services;
    private final Limits limits;
    private final Consumer<NettyPeerLink> closeCallback;
    private final ConcurrentHashMap<SerialExecutor, NettyPeerOutbox> outboxes = new ConcurrentHashMap<>();
    private final CRC32C crc = new CRC32C();

    private final CreditQueues queues = new CreditQueues();
    private final SharedBodies sharedBodies;
    private boolean isBodyExpiryScheduled;
    private boolean hasProgressSinceTick = true;
    private int readsInFrame;
    private final AtomicLongArray releasedBytes = new AtomicLongArray(TrafficClass.COUNT);
    private final AtomicBoolean isCreditScheduled = new AtomicBoolean();
    /** Bit mask of the traffic classes that are not writable. Written on the link's executor, read by any thread. */
    private volatile int blockedMask;

    private volatile boolean isOpen = true;
    /** The current connection, or null while the link is waiting to reconnect. */
    private volatile @Nullable Connection connection;

    private final RetransmitBuffer sentFrames = new RetransmitBuffer();
    /** Frame bytes received over all connections. The next two fields count what has not been acknowledged yet. */
    private long receivedBytes;

    private int unackedBytes;
    private int unackedFrames;
    private boolean isFlushScheduled;
    private final RttTracker rttTracker = new RttTracker(new SystemClock());
    private final AtomicBoolean isProbeScheduled = new AtomicBoolean();
    private final AtomicLong probeCounter = new AtomicLong();
    private final AtomicLong readCount = new AtomicLong();
    private long readCountAtLastTick;
    private int silentTicks;
    private boolean hasWrittenSinceTick;
    private @Nullable Cancellable tickTimer;
    private @Nullable Runnable afterClose;
    private boolean isStarted;
    private boolean isCloseComplete;

    /** @param closeCallback called once when this link closes, on its executor and before the listeners are notified */
    NettyPeerLink(
            AuthenticatedConnection initial,
            SerialExecutor executor,
            Identity identity,
            PeerServices services,
            Limits limits,
            BodyInterner interner,
            Consumer<NettyPeerLink> closeCallback) {
        this.executor = executor;
        this.peer = initial.peer();
        this.peerBoot = initial.boot();
        this.identity = identity;
        this.allocator = initial.channel().alloc();
        this.services = services;
        this.limits = limits;
        this.sharedBodies = new SharedBodies(HeapBudget.REPLICATION_WINDOW.bytes(), interner);
        this.closeCallback = closeCallback;
        attach(initial);
    }

    /** One connection of this link. Late data from a replaced connection is ignored, because the peer resends it. */
    private final class Connection implements PeerFrameDecoder.Sink {
        final Channel channel;

        Connection(Channel channel) {
            this.channel = channel;
        }

        private boolean isCurrent() {
            return connection == this;
        }

        @Override
        public void onBytesRead() {
            readCount.incrementAndGet();
            if (++readsInFrame % READS_PER_PING == 0) {
                sendPing();
            }
        }

        @Override
        public void onFrame(int classByte, int service, ByteBuffer payload) {
            if (isCurrent()) {
                NettyPeerLink.this.handleFrame(classByte, service, payload);
            }
        }

        @Override
        public void onProtocolError(String reason) {
            if (isCurrent()) {
                close(reason);
            }
        }

        @Override
        public void onClosed() {
            if (isCurrent()) {
                interrupt("connection lost");
            }
        }
    }

    private void attach(AuthenticatedConnection newConnection) {
        Connection attached = new Connection(newConnection.channel());
        connection = attached;
        newConnection.decoder().switchSink(attached);
    }

    /** Whether the boot number and resume position from a peer's handshake refer to this link. */
    boolean matches(long boot, ResumePosition peerPosition) {
        return peerBoot == boot && identity.id() == peerPosition.linkId();
    }

    /** Drops the connection but keeps the link. Returns where to resume, or {@code NONE} if the link is closed. */
    ResumePosition interrupt(String reason) {
        executor.assertInExecutor();
        Connection oldConnection = connection;
        if (isOpen && oldConnection != null) {
            LOG.info("link {} to {} is interrupted: {}", number(), peer, reason);
            connection = null;
            blockedMask = CreditQueues.ALL_CLASSES;
            oldConnection.channel.close();
            if (isStarted) {
                services.listeners().forEach(listener -> listener.onLinkInterrupted(this));
            }
        }
        return isOpen ? new ResumePosition(identity.id(), receivedBytes) : ResumePosition.NONE;
    }

    /**
     * Resumes this link over a new connection, from the position that the peer has reached. Returns false if the link
     * is closed, for example because the two sides' positions are inconsistent.
     */
    boolean resume(AuthenticatedConnection newConnection, ResumePosition peerPosition) {
        executor.assertInExecutor();
        if (!isOpen || connection != null || !newConnection.channel().isActive()) {
            return false;
        }
        attach(newConnection);
        silentTicks = 0;
        unackedBytes = 0;
        unackedFrames = 0;
        if (!sentFrames.acknowledge(peerPosition.receivedBytes())) {
            close("protocol error: the peer acknowledged " + peerPosition.receivedBytes() + " bytes, an invalid count");
            return false;
        }
        LOG.info("link {} to {} resumed", number(), peer);
        sentFrames.resend(this::write);
        rttTracker.onProbeLost();
        probe();
        services.listeners().forEach(listener -> listener.onLinkResumed(this));
        writeQueued();
        return true;
    }

    /** Notifies the listeners that the link is up. Frames are delivered only after this call. */
    void start() {
        executor.assertInExecutor();
        if (!isOpen) {
            return;
        }
        isStarted = true;
        LOG.info("link {} to {} is up", number(), peer);
        services.listeners().forEach(listener -> listener.onLinkUp(this));
        if (connection == null) {
            services.listeners().forEach(listener -> listener.onLinkInterrupted(this));
        }
        probe();
        scheduleTick();
    }

    @Override
    public NodeName peer() {
        return peer;
    }

    @Override
    public long peerBoot() {
        return peerBoot;
    }

    @Override
    public long number() {
        return identity.number();
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isConnected() {
        return connection != null;
    }

    @Override
    public long readCount() {
        return readCount.get();
    }

    @Override
    public long probe() {
        if (isProbeScheduled.compareAndSet(false, true)) {
            executor.run(this::sendProbe);
        }
        return probeCounter.get();
    }

    private void sendProbe() {
        isProbeScheduled.set(false);
        probeCounter.incrementAndGet();
        if (!rttTracker.isProbePending()) {
            rttTracker.onProbeSent();
            sendPing(PeerFrame.PROBE_REQUEST);
        }
    }

    private void sendPing(byte... payload) {
        write(controlFrame(PeerFrame.PING, ByteBuffer.wrap(payload)));
    }

    private void onPing(ByteBuffer payload) {
        int kind = payload.hasRemaining() ? payload.get() : 0;
        if (kind == PeerFrame.PROBE_REQUEST) {
            sendPing(PeerFrame.PROBE_RESPONSE);
        } else if (kind == PeerFrame.PROBE_RESPONSE) {
            rttTracker.onProbeResponse();
        }
    }

    @Override
    public @Nullable Long roundTripNanos() {
        return rttTracker.rttNanos();
    }

    @Override
    public long unacknowledgedBytes() {
        return sentFrames.unacknowledgedBytes();
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }

    @Override
    public PeerOutbox outbox(SerialExecutor caller) {
        return outboxes.computeIfAbsent(
                caller.loop(), key -> new NettyPeerOutbox(this, key, allocator, queues, this::enqueue));
    }

    @Override
    public boolean isWritable(TrafficClass trafficClass) {
        return isOpen && (blockedMask & 1 << trafficClass.ordinal()) == 0 && !queues.isFull(trafficClass);
    }

    long receivedBytes() {
        return receivedBytes;
    }

    long waitingBytes() {
        return queues.waitingBytes();
    }

    /** Queues segments for sending, and writes as many as flow control allows. Called on the link's executor. */
    private void enqueue(List<Segment> segments) {
        for (Segment segment : segments) {
            if (isOpen) {
                queues.add(segment);
            } else {
                segment.bytes().release();
            }
        }
        writeQueued();
    }

    /** Writes as many queued segments as flow control allows. Called on the link's executor. */
    private void writeQueued() {
        if (!isOpen) {
            return;
        }
        if (connection != null) {
            queues.send(this::writeSegment);
        }
        if (queues.waitingBytes() > limits.maxWaitingBytes() && DirectMemory.isScarce() && closeIfBacklogged()) {
            return;
        }
        int previousMask = blockedMask | queues.takeFilledMask();
        int currentMask = connection == null ? CreditQueues.ALL_CLASSES : queues.fullMask();
        int unblockedMask = previousMask & ~currentMask;
        blockedMask = currentMask;
        for (TrafficClass trafficClass : CLASSES) {
            if ((unblockedMask & 1 << trafficClass.ordinal()) != 0) {
                services.listeners().forEach(listener -> listener.onWritable(this, trafficClass));
            }
        }
    }

    private boolean closeIfBacklogged() {
        if (queues.exceedsLimit(limits.maxWaitingBytes())) {
            close("the peer is too slow: " + queues.waitingBytes() + " bytes are waiting to be sent");
        }
        return !isOpen;
    }

    private int writeSegment(Segment segment) {
        byte[] body = segment.body();
        int bodyBytes = body == null ? 0 : sharedBodies.select(body, this::writeBody);
        write(sentFrames.retain(segment.bytes()));
        if (body != null && !isBodyExpiryScheduled) {
            isBodyExpiryScheduled = true;
            expireBodies();
        }
        return bodyBytes;
    }

    private void writeBody(ByteBuffer... payload) {
        write(sentFrames.retain(controlFrame(PeerFrame.BODY, payload)));
    }

    private void expireBodies() {
        isBodyExpiryScheduled = isOpen && sharedBodies.expire(this::writeBody);
        if (isBodyExpiryScheduled) {
            executor.schedule(this::expireBodies, BODY_EXPIRY_NANOS);
        }
    }

    /** Writes to the current connection, or drops the bytes if there is none. */
    private void write(ByteBuf bytes) {
        Connection current = connection;
        if (current == null) {
            bytes.release();
            return;
        }
        current.channel.write(bytes, current.channel.voidPromise());
        hasWrittenSinceTick = true;
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            executor.atEndOfBatch(this::flush);
        }
    }

    private void flush() {
        isFlushScheduled = false;
        Connection current = connection;
        if (current != null) {
            current.channel.flush();
        }
    }

    private void handleFrame(int classByte, int service, ByteBuffer payload) {
        readsInFrame = 0;
        if (classByte != PeerFrame.CONTROL || service == PeerFrame.CREDIT || service == PeerFrame.BODY) {
            recordReceived(PeerFrame.sizeOf(payload));
        }
        if (classByte == PeerFrame.CONTROL) {
            onControlFrame(service, payload);
            return;
        }
        PeerService handler = services.find(service);
        int index = classByte & ~PeerFrame.HAS_BODY;
        if (index >= TrafficClass.COUNT || handler == null) {
            close("protocol error: unknown frame class " + classByte + " or service " + service);
            return;
        }
        TrafficClass trafficClass = CLASSES[index];
        int bytes = payload.remaining() + (index == classByte ? 0 : sharedBodies.takeCredit());
        try {
            if (index == classByte) {
                handler.onFrame(this, trafficClass, payload);
            } else {
                handler.onSharedFrame(this, trafficClass, payload, sharedBodies.selected(), bytes);
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            LOG.warn("link service {} cannot decode a frame from {}", service, peer, e);
            close("protocol error: malformed frame for service " + service);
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

    private void sendAck() {
        unackedBytes = 0;
        unackedFrames = 0;
        write(controlFrame(
                PeerFrame.RECEIVED,
                ByteBuffer.allocate(8).putLong(receivedBytes).flip()));
    }

    private void onControlFrame(int type, ByteBuffer payload) {
        if (type == PeerFrame.CREDIT && payload.remaining() == 9) {
            hasProgressSinceTick = true;
            if (queues.release(payload.get(), payload.getLong())) {
                writeQueued();
            } else {
                close("protocol error: the peer returned more credit than was in use");
            }
        } else if (type == PeerFrame.RECEIVED && payload.remaining() == 8) {
            if (!sentFrames.acknowledge(payload.getLong())) {
                close("protocol error: the peer acknowledged data that was not sent");
            }
        } else if (type == PeerFrame.BODY) {
            if (!sharedBodies.onBodyFrame(payload)) {
                close("protocol error: malformed shared body");
            }
        } else if (type == PeerFrame.END) {
            closeLocally("closed by the peer");
        } else if (type == PeerFrame.PING) {
            onPing(payload);
        } else {
            close("protocol error: unknown control frame " + type);
        }
    }

    @Override
    public void release(TrafficClass trafficClass, int bytes) {
        long total = releasedBytes.addAndGet(trafficClass.ordinal(), bytes);
        if (total >= trafficClass.windowBytes / 4 && isCreditScheduled.compareAndSet(false, true)) {
            executor.run(this::sendCredit);
        }
    }

    private void sendCredit() {
        isCreditScheduled.set(false);
        for (int i = 0; i < TrafficClass.COUNT; i++) {
            long bytes = releasedBytes.getAndSet(i, 0);
            if (bytes > 0 && isOpen) {
                // Retained for retransmission, because credit lost with a connection would never be recovered.
                write(sentFrames.retain(controlFrame(
                        PeerFrame.CREDIT,
                        ByteBuffer.allocate(9).put((byte) i).putLong(bytes).flip())));
            }
        }
    }

    private ByteBuf controlFrame(int type, ByteBuffer... payload) {
        ByteBuf out = allocator.buffer(PeerFrame.sizeOf(payload));
        PeerFrame.append(out, crc, PeerFrame.CONTROL, type, payload);
        return out;
    }

    private void scheduleTick() {
        long nanos = TimeUnit.MILLISECONDS.toNanos(limits.peerTimeoutMillis()) / TICKS_PER_TIMEOUT;
        tickTimer = executor.schedule(this::onTick, nanos);
    }

    /** Runs the liveness checks. Counts timer ticks, not time, so that a pause of this process adds only one tick. */
    private void onTick() {
        if (!isOpen || (!hasProgressSinceTick && closeIfBacklogged())) {
            return;
        }
        // If a backlog builds up after this check, it gets one full timer interval to make progress.
        hasProgressSinceTick = queues.waitingBytes() == 0;
        silentTicks = readCount() == readCountAtLastTick ? silentTicks + 1 : 0;
        readCountAtLastTick = readCount();
        probe();
        if (silentTicks >= MAX_SILENT_TICKS) {
            interrupt("no data from the peer for " + limits.peerTimeoutMillis() / 2 + " ms");
        } else if (unackedFrames > 0) {
            sendAck();
        } else if (!hasWrittenSinceTick) {
            sendPing();
        }
        hasWrittenSinceTick = false;
        scheduleTick();
    }

    @Override
    public void close(String reason) {
        executor.run(() -> {
            if (isOpen) {
                write(controlFrame(PeerFrame.END, ByteBuffer.allocate(0)));
                flush();
                closeLocally(reason);
            }
        });
    }

    private void closeLocally(String reason) {
        if (!isOpen) {
            return;
        }
        isOpen = false;
        LOG.info("link {} to {} ended: {}", number(), peer, reason);
        Connection oldConnection = connection;
        connection = null;
        if (oldConnection != null) {
            oldConnection.channel.close();
        }
        if (tickTimer != null) {
            tickTimer.cancel();
        }
        queues.clear();
        sentFrames.clear();
        sharedBodies.clear();
        outboxes.clear();
        closeCallback.accept(this);
        if (isStarted) {
            services.listeners().forEach(listener -> listener.onLinkDown(this));
        }
        isCloseComplete = true;
        if (afterClose != null) {
            afterClose.run();
        }
    }

    /** Runs the task after the link has closed and notified its listeners. Call at most once. Thread-safe. */
    void whenClosed(Runnable task) {
        executor.run(() -> {
            if (isCloseComplete) {
                task.run();
            } else {
                afterClose = task;
            }
        });
    }
}
