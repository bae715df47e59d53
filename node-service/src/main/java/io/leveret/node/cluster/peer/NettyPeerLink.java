package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.DirectMemory;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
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
 * {@link CreditQueues} schedules the outgoing frames, {@link LinkWriter} writes them, and {@link LinkReader} handles
 * the incoming ones. Owned by the executor of its sockets. At most one flow-control window plus one segment is in
 * flight per class, and one {@link ChunkedTransfer}. For the frames that wait, see {@link #MAX_WAITING_BYTES}.
 */
final class NettyPeerLink implements PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(NettyPeerLink.class);
    private static final TrafficClass[] CLASSES = TrafficClass.values();
    /** Number of timer ticks per peer timeout. A ping is sent after each interval without outgoing traffic. */
    private static final int TICKS_PER_TIMEOUT = 4;

    /** The link reconnects after this many timer ticks without incoming data. TCP's own timeout is too long. */
    private static final int MAX_SILENT_TICKS = TICKS_PER_TIMEOUT / 2;

    /** While a large frame is arriving, a ping is sent after this many reads, as the peer's probes are delayed. */
    private static final int READS_PER_PING = 16;

    /**
     * Limit on the bytes waiting for flow-control credit. Beyond it, the link is closed if the peer returns no credit
     * for a timer tick, or if direct memory runs low. Only a safety net, as all bulk senders throttle themselves.
     */
    static final long MAX_WAITING_BYTES = HeapBudget.STALLED_LINK.bytes();

    /** A link's local number, unique in this process, and the id that both ends share, chosen by the acceptor. */
    record Identity(long number, long id) {}

    /** A link's settings: it reconnects after half the peer timeout without data. See {@link #MAX_WAITING_BYTES}. */
    record Settings(long peerTimeoutMillis, long maxWaitingBytes, BooleanSupplier isChunkingEnabled, NodeClock clock) {}

    private final SerialExecutor executor;
    private final NodeName peer;
    private final long peerBoot;
    private final Identity identity;
    private final ByteBufAllocator allocator;
    private final PeerServices services;
    private final Settings settings;
    private final Consumer<NettyPeerLink> closeCallback;
    private final ConcurrentHashMap<SerialExecutor, NettyPeerOutbox> outboxes = new ConcurrentHashMap<>();

    private final CreditQueues queues = new CreditQueues();
    private final SharedBodies sharedBodies;
    private final LinkWriter writer;
    private final LinkReader reader;
    private boolean hasProgressSinceTick = true;
    private int readsInFrame;
    /** Bit mask of the traffic classes that are not writable. Written on the link's executor, read by any thread. */
    private volatile int blockedMask;

    private volatile boolean isOpen = true;
    /** The current connection, or null while the link is waiting to reconnect. */
    private volatile @Nullable Connection connection;

    private boolean isSocketFull;
    private volatile long sendableBytes;
    private final RttTracker rttTracker;
    private final BackfillPacer pacer;
    private final AtomicBoolean isProbeScheduled = new AtomicBoolean();
    private final AtomicLong probeCounter = new AtomicLong();
    private final AtomicLong readCount = new AtomicLong();
    private long readCountAtLastTick;
    private int silentTicks;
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
            Settings settings,
            BodyInterner interner,
            Consumer<NettyPeerLink> closeCallback) {
        this.executor = executor;
        this.peer = initial.peer();
        this.peerBoot = initial.boot();
        this.identity = identity;
        this.allocator = initial.channel().alloc();
        this.services = services;
        this.settings = settings;
        this.sharedBodies = new SharedBodies(HeapBudget.REPLICATION_WINDOW.bytes(), interner);
        this.rttTracker = new RttTracker(settings.clock());
        this.pacer = new BackfillPacer(settings.clock());
        this.writer = new LinkWriter(
                executor,
                allocator,
                sharedBodies,
                pacer,
                new SendBufferSizer(settings.clock()),
                settings.isChunkingEnabled());
        this.reader = new LinkReader(this, services, sharedBodies, writer, this::onControlFrame);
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
                if (classByte != PeerFrame.CONTROL || service != PeerFrame.CHUNK) {
                    readsInFrame = 0;
                }
                reader.onFrame(classByte, service, payload);
            }
        }

        @Override
        public void onWritable() {
            if (isCurrent() && isSocketFull) {
                isSocketFull = false;
                executor.execute(NettyPeerLink.this::writeQueued);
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
        writer.setChannel(attached.channel);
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
            writer.setChannel(null);
            blockedMask = CreditQueues.ALL_CLASSES;
            oldConnection.channel.close();
            if (isStarted) {
                services.listeners().forEach(listener -> listener.onLinkInterrupted(this));
            }
        }
        return isOpen ? new ResumePosition(identity.id(), receivedBytes()) : ResumePosition.NONE;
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
        reader.markAcknowledged();
        if (!writer.acknowledge(peerPosition.receivedBytes())) {
            close("protocol error: the peer acknowledged " + peerPosition.receivedBytes() + " bytes, an invalid count");
            return false;
        }
        LOG.info("link {} to {} resumed", number(), peer);
        writer.resend();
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
        writer.writeControl(PeerFrame.PING, ByteBuffer.wrap(payload));
    }

    private void onPing(ByteBuffer payload) {
        int kind = payload.hasRemaining() ? payload.get() : 0;
        if (kind == PeerFrame.PROBE_REQUEST) {
            sendPing(PeerFrame.PROBE_RESPONSE);
        } else if (kind == PeerFrame.ACK_REQUEST && reader.hasUnackedFrames()) {
            reader.sendAck();
        } else if (kind == PeerFrame.PROBE_RESPONSE) {
            rttTracker.onProbeResponse();
            Long nanos = rttTracker.rttNanos();
            if (nanos != null) {
                pacer.onRoundTripMeasured(nanos);
            }
        }
    }

    @Override
    public @Nullable Long roundTripNanos() {
        return rttTracker.rttNanos();
    }

    @Override
    public long unacknowledgedBytes() {
        return writer.unacknowledgedBytes() + sendableBytes;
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

    @Override
    public boolean hasReserve(Reserve reserve) {
        return isConnected() && queues.hasReserve(reserve);
    }

    @Override
    public void useReserve(Reserve reserve, long bytes) {
        queues.useReserve(reserve, bytes);
    }

    long receivedBytes() {
        return reader.receivedBytes();
    }

    long waitingBytes() {
        return queues.waitingBytes();
    }

    /** Queues segments for sending, and writes as many as flow control allows. Called on the link's executor. */
    private void enqueue(List<Segment> segments) {
        if (isOpen) {
            queues.add(segments);
            writeQueued();
        } else {
            segments.forEach(segment -> segment.bytes().release());
        }
    }

    /** Writes as many queued segments as flow control allows. Called on the link's executor. */
    private void writeQueued() {
        if (!isOpen) {
            return;
        }
        isSocketFull = !queues.send(writer);
        sendableBytes = queues.sendableBytes();
        if (queues.waitingBytes() > settings.maxWaitingBytes() && DirectMemory.isScarce() && closeIfBacklogged()) {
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
        if (queues.exceedsLimit(settings.maxWaitingBytes())) {
            close("the peer is too slow: " + queues.waitingBytes() + " bytes are waiting to be sent");
        }
        return !isOpen;
    }

    private void onControlFrame(int type, ByteBuffer payload) {
        if (type == PeerFrame.CREDIT && payload.remaining() == 9) {
            hasProgressSinceTick = true;
            if (queues.release(payload.get(), payload.getLong())) {
                writeQueued();
                if (isConnected() && !isWritable(TrafficClass.CLIENT)) {
                    services.listeners().forEach(listener -> listener.onWritable(this, TrafficClass.CLIENT));
                }
            } else {
                close("protocol error: the peer returned more credit than was in use");
            }
        } else if (type == PeerFrame.RECEIVED && payload.remaining() == 8) {
            boolean wasThrottled = pacer.isFull();
            if (!writer.acknowledge(payload.getLong())) {
                close("protocol error: the peer acknowledged data that was not sent");
            } else if (wasThrottled) {
                writeQueued();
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
        reader.release(trafficClass, bytes);
    }

    private void scheduleTick() {
        long nanos = TimeUnit.MILLISECONDS.toNanos(settings.peerTimeoutMillis()) / TICKS_PER_TIMEOUT;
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
            interrupt("no data from the peer for " + settings.peerTimeoutMillis() / 2 + " ms");
        } else if (reader.hasUnackedFrames()) {
            reader.sendAck();
        } else if (!writer.hasWritten()) {
            sendPing();
        }
        writer.resetActivity();
        scheduleTick();
    }

    @Override
    public void close(String reason) {
        executor.run(() -> {
            if (isOpen) {
                writer.writeControl(PeerFrame.END);
                writer.flush();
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
        writer.close();
        reader.close();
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
