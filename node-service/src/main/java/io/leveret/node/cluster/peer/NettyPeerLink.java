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
 * A link, which one authenticated connection after the other carries:
 *
 * <pre>
 * start ──► CONNECTED ──connection broken, or silent for too long──► INTERRUPTED ──close──► ENDED
 *               ▲ │                                                      │
 *               │ └──close, by either side, or too much waits──► ENDED   │
 *               └── next connection: the peer gets what it lacks ◄───────┘
 * </pre>
 *
 * Frames wait for the peer's credit in one queue for each class of traffic, and the classes are served in the order of
 * {@link TrafficClass}. Owned by the executor of its sockets. Bounds: each class has its window and one segment sent and
 * not processed; for what waits for credit, see {@link #MAX_WAITING_BYTES}.
 */
final class NettyPeerLink implements PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(NettyPeerLink.class);
    private static final TrafficClass[] CLASSES = TrafficClass.values();
    /** The tolerated silence has this many ticks. After a tick without traffic a ping is sent. */
    private static final int TICKS_PER_TIMEOUT = 4;

    /** After so many ticks without a sign of the peer, the next connection is made. TCP would wait too long. */
    private static final int MAX_SILENT_TICKS = TICKS_PER_TIMEOUT / 2;

    /** The peer keeps what it has sent until it knows that it has arrived. It is told after so many bytes or frames. */
    private static final int MAX_UNACKED_BYTES = 256 << 10;

    private static final int MAX_UNACKED_FRAMES = 512;

    /** While a large frame arrives, the peer gets a ping after this many reads. Its probes wait behind that frame. */
    private static final int READS_PER_PING = 16;

    private static final long BODY_EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A last resort, since every large sender has a window: with more bytes waiting for credit, the link is closed if
     * the peer returns none for a tick, or if direct memory runs short.
     */
    static final long MAX_WAITING_BYTES = HeapBudget.STALLED_LINK.bytes();

    /**
     * The names of a link.
     *
     * @param number never used twice while this process runs
     * @param id the number that the called node gave to the link: both sides know it
     */
    record Identity(long number, long id) {}

    /**
     * When a connection or a link is closed.
     *
     * @param peerTimeoutMillis the peer may say nothing for half of this time on one connection
     * @param maxWaitingBytes see {@link #MAX_WAITING_BYTES}
     */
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

    private final CreditQueues creditQueues = new CreditQueues();
    private final SharedBodies sharedBodies;
    private boolean isBodyExpiryScheduled;
    private boolean hasProgressSinceTick = true;
    private int readsInFrame;
    private final AtomicLongArray releasedBytes = new AtomicLongArray(TrafficClass.COUNT);
    private final AtomicBoolean isCreditScheduled = new AtomicBoolean();
    /** A bit for each class that is not writable. The owner writes it, any thread reads it. */
    private volatile int blockedMask;

    private volatile boolean isOpen = true;
    /** Null while the link is interrupted. */
    private volatile @Nullable Connection connection;

    private final RetransmitBuffer retransmitBuffer = new RetransmitBuffer();
    /** Bytes of frames received over all connections, and what of them the peer was not told of. */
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

    /** @param closeCallback told once that this link has ended, on its executor and before listeners hear of it */
    NettyPeerLink(
            AuthenticatedConnection initialConnection,
            SerialExecutor executor,
            Identity identity,
            PeerServices services,
            Limits limits,
            BodyInterner interner,
            Consumer<NettyPeerLink> closeCallback) {
        this.executor = executor;
        this.peer = initialConnection.peer();
        this.peerBoot = initialConnection.boot();
        this.identity = identity;
        this.allocator = initialConnection.channel().alloc();
        this.services = services;
        this.limits = limits;
        this.sharedBodies = new SharedBodies(HeapBudget.REPLICATION_WINDOW.bytes(), interner);
        this.closeCallback = closeCallback;
        attach(initialConnection);
    }

    /** One connection of this link. What an earlier one still brings is ignored: the peer sends it again. */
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

    /** Whether this is the link that the peer's process means. */
    boolean matches(long boot, ResumePosition peerPosition) {
        return peerBoot == boot && identity.id() == peerPosition.linkId();
    }

    /**
     * Gives up the connection, and waits for the next one.
     *
     * @return where the link goes on, or {@link ResumePosition#NONE} when it has ended
     */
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
     * The next connection carries this link on.
     *
     * @param peerPosition what the peer has received
     * @return false when the link has ended, perhaps because the two sides do not fit together any more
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
        if (!retransmitBuffer.acknowledge(peerPosition.receivedBytes())) {
            close("protocol error: the peer acknowledged " + peerPosition.receivedBytes() + " bytes, an invalid count");
            return false;
        }
        LOG.info("link {} to {} resumed", number(), peer);
        retransmitBuffer.resend(this::write);
        rttTracker.onProbeLost();
        probe();
        services.listeners().forEach(listener -> listener.onLinkResumed(this));
        writeQueued();
        return true;
    }

    /** Tells the listeners; frames follow. */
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
        write(encodeControlFrame(PeerFrame.PING, ByteBuffer.wrap(payload)));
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
        return retransmitBuffer.unacknowledgedBytes();
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }

    @Override
    public PeerOutbox outbox(SerialExecutor caller) {
        return outboxes.computeIfAbsent(
                caller.loop(), key -> new NettyPeerOutbox(this, key, allocator, creditQueues, this::enqueue));
    }

    @Override
    public boolean isWritable(TrafficClass trafficClass) {
        return isOpen && (blockedMask & 1 << trafficClass.ordinal()) == 0 && !creditQueues.isFull(trafficClass);
    }

    long receivedBytes() {
        return receivedBytes;
    }

    long waitingBytes() {
        return creditQueues.waitingBytes();
    }

    /** Takes segments from an outbox and writes what credit allows; on the owner. */
    private void enqueue(List<Segment> segments) {
        for (Segment segment : segments) {
            if (isOpen) {
                creditQueues.add(segment);
            } else {
                segment.bytes().release();
            }
        }
        writeQueued();
    }

    /** Writes what credit allows; on the owner. */
    private void writeQueued() {
        if (!isOpen) {
            return;
        }
        if (connection != null) {
            creditQueues.send(this::writeSegment);
        }
        if (creditQueues.waitingBytes() > limits.maxWaitingBytes() && DirectMemory.isScarce() && closeIfBacklogged()) {
            return;
        }
        int previousMask = blockedMask | creditQueues.takeFilledMask();
        int currentMask = connection == null ? CreditQueues.ALL_CLASSES : creditQueues.fullMask();
        int unblockedMask = previousMask & ~currentMask;
        blockedMask = currentMask;
        for (TrafficClass each : CLASSES) {
            if ((unblockedMask & 1 << each.ordinal()) != 0) {
                services.listeners().forEach(listener -> listener.onWritable(this, each));
            }
        }
    }

    private boolean closeIfBacklogged() {
        if (creditQueues.exceedsLimit(limits.maxWaitingBytes())) {
            close("the peer is too slow: " + creditQueues.waitingBytes() + " bytes are waiting to be sent");
        }
        return !isOpen;
    }

    private int writeSegment(Segment segment) {
        byte[] body = segment.body();
        int bodyBytes = body == null ? 0 : sharedBodies.select(body, this::writeBody);
        write(retransmitBuffer.retain(segment.bytes()));
        if (body != null && !isBodyExpiryScheduled) {
            isBodyExpiryScheduled = true;
            expireBodies();
        }
        return bodyBytes;
    }

    private void writeBody(ByteBuffer... payload) {
        write(retransmitBuffer.retain(encodeControlFrame(PeerFrame.BODY, payload)));
    }

    private void expireBodies() {
        isBodyExpiryScheduled = isOpen && sharedBodies.expire(this::writeBody);
        if (isBodyExpiryScheduled) {
            executor.schedule(this::expireBodies, BODY_EXPIRY_NANOS);
        }
    }

    /** Writes to the current connection. Without one the bytes are dropped. */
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

    /** A frame of the stream has arrived: the peer is told now and then. */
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
        write(encodeControlFrame(
                PeerFrame.RECEIVED,
                ByteBuffer.allocate(8).putLong(receivedBytes).flip()));
    }

    private void onControlFrame(int type, ByteBuffer payload) {
        if (type == PeerFrame.CREDIT && payload.remaining() == 9) {
            hasProgressSinceTick = true;
            if (creditQueues.release(payload.get(), payload.getLong())) {
                writeQueued();
            } else {
                close("protocol error: the peer returned more credit than was in use");
            }
        } else if (type == PeerFrame.RECEIVED && payload.remaining() == 8) {
            if (!retransmitBuffer.acknowledge(payload.getLong())) {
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
                // A part of the stream, because credit that is lost with a connection would be missing for ever.
                write(retransmitBuffer.retain(encodeControlFrame(
                        PeerFrame.CREDIT,
                        ByteBuffer.allocate(9).put((byte) i).putLong(bytes).flip())));
            }
        }
    }

    private ByteBuf encodeControlFrame(int type, ByteBuffer... payload) {
        ByteBuf out = allocator.buffer(PeerFrame.sizeOf(payload));
        PeerFrame.append(out, crc, PeerFrame.CONTROL, type, payload);
        return out;
    }

    private void scheduleTick() {
        long nanos = TimeUnit.MILLISECONDS.toNanos(limits.peerTimeoutMillis()) / TICKS_PER_TIMEOUT;
        tickTimer = executor.schedule(this::onTick, nanos);
    }

    /**
     * Counts silent ticks instead of reading a clock, because after a pause of this process only one tick has passed.
     */
    private void onTick() {
        if (!isOpen || (!hasProgressSinceTick && closeIfBacklogged())) {
            return;
        }
        // A backlog that began during this tick gets a whole one.
        hasProgressSinceTick = creditQueues.waitingBytes() == 0;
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
                write(encodeControlFrame(PeerFrame.END, ByteBuffer.allocate(0)));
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
        creditQueues.clear();
        retransmitBuffer.clear();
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

    /** Runs the task when this link has ended and the listeners know it. Any thread; may be called once. */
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
