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
 * not processed; for what waits for credit, see {@link #WAITING_BYTES_MAX}.
 */
final class NettyPeerLink implements PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(NettyPeerLink.class);
    private static final TrafficClass[] CLASSES = TrafficClass.values();
    /** The tolerated silence has this many ticks. After a tick without traffic a ping is sent. */
    private static final int TICKS_PER_SILENCE = 4;

    /** After so many ticks without a sign of the peer, the next connection is made. TCP would wait too long. */
    private static final int SILENT_TICKS_MAX = TICKS_PER_SILENCE / 2;

    /** The peer keeps what it has sent until it knows that it has arrived. It is told after so many bytes or frames. */
    private static final int UNREPORTED_BYTES_MAX = 256 << 10;

    private static final int UNREPORTED_FRAMES_MAX = 512;

    /** While a large frame arrives, the peer gets a ping after this many reads. Its probes wait behind that frame. */
    private static final int READS_PER_PING = 16;

    private static final long BODY_EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A last resort, since every large sender has a window: with more bytes waiting for credit, the link is closed if
     * the peer returns none for a tick, or if direct memory runs short.
     */
    static final long WAITING_BYTES_MAX = HeapBudget.STALLED_LINK.bytes();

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
     * @param silenceMillisMax the peer may say nothing for half of this time on one connection
     * @param waitingBytesMax see {@link #WAITING_BYTES_MAX}
     */
    record Limits(long silenceMillisMax, long waitingBytesMax) {}

    private final SerialExecutor executor;
    private final NodeName peer;
    private final long peerBoot;
    private final Identity identity;
    private final ByteBufAllocator allocator;
    private final PeerServices services;
    private final Limits limits;
    private final Consumer<NettyPeerLink> ended;
    private final ConcurrentHashMap<SerialExecutor, NettyPeerOutbox> outboxes = new ConcurrentHashMap<>();
    private final CRC32C crc = new CRC32C();

    private final CreditQueues waiting = new CreditQueues();
    private final SharedBodies bodies;
    private boolean isBodyExpiryDue;
    private boolean hasProgressSinceTick = true;
    private int readsInFrame;
    private final AtomicLongArray released = new AtomicLongArray(TrafficClass.COUNT);
    private final AtomicBoolean isCreditDue = new AtomicBoolean();
    /** A bit for each class that is not writable. The owner writes it, any thread reads it. */
    private volatile int blocked;

    private volatile boolean isOpen = true;
    /** Null while the link is interrupted. */
    private volatile @Nullable Connection connection;

    private final RetransmitBuffer sent = new RetransmitBuffer();
    /** Bytes of frames received over all connections, and what of them the peer was not told of. */
    private long received;

    private int unreportedBytes;
    private int unreportedFrames;
    private boolean isFlushDue;
    private final RttTracker roundTrips = new RttTracker(new SystemClock());
    private final AtomicBoolean isProbeDue = new AtomicBoolean();
    private final AtomicLong probeTurns = new AtomicLong();
    private final AtomicLong heardReads = new AtomicLong();
    private long heardAtTick;
    private int silentTicks;
    private boolean hasWrittenSinceTick;
    private @Nullable Cancellable tick;
    private @Nullable Runnable afterEnd;
    private boolean isStarted;
    private boolean isEnded;

    /** @param ended told once that this link has ended, on its executor and before listeners hear of it */
    NettyPeerLink(
            AuthenticatedConnection first,
            SerialExecutor executor,
            Identity identity,
            PeerServices services,
            Limits limits,
            BodyInterner interner,
            Consumer<NettyPeerLink> ended) {
        this.executor = executor;
        this.peer = first.peer();
        this.peerBoot = first.boot();
        this.identity = identity;
        this.allocator = first.channel().alloc();
        this.services = services;
        this.limits = limits;
        this.bodies = new SharedBodies(HeapBudget.REPLICATION_WINDOW.bytes(), interner);
        this.ended = ended;
        carry(first);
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
        public void heard() {
            heardReads.incrementAndGet();
            if (++readsInFrame % READS_PER_PING == 0) {
                ping();
            }
        }

        @Override
        public void frame(int classByte, int service, ByteBuffer payload) {
            if (isCurrent()) {
                NettyPeerLink.this.frame(classByte, service, payload);
            }
        }

        @Override
        public void broken(String reason) {
            if (isCurrent()) {
                close(reason);
            }
        }

        @Override
        public void closed() {
            if (isCurrent()) {
                interrupt("connection lost");
            }
        }
    }

    private void carry(AuthenticatedConnection next) {
        Connection made = new Connection(next.channel());
        connection = made;
        next.decoder().open(made);
    }

    /** Whether this is the link that the peer's process means. */
    boolean isOf(long boot, ResumePosition its) {
        return peerBoot == boot && identity.id() == its.link();
    }

    /**
     * Gives up the connection, and waits for the next one.
     *
     * @return where the link goes on, or {@link ResumePosition#NONE} when it has ended
     */
    ResumePosition interrupt(String reason) {
        executor.assertInside();
        Connection last = connection;
        if (isOpen && last != null) {
            LOG.info("link {} to {} is interrupted: {}", number(), peer, reason);
            connection = null;
            blocked = CreditQueues.ALL;
            last.channel.close();
            if (isStarted) {
                services.listeners().forEach(each -> each.interrupted(this));
            }
        }
        return isOpen ? new ResumePosition(identity.id(), received) : ResumePosition.NONE;
    }

    /**
     * The next connection carries this link on.
     *
     * @param its what the peer has received
     * @return false when the link has ended, perhaps because the two sides do not fit together any more
     */
    boolean goOn(AuthenticatedConnection next, ResumePosition its) {
        executor.assertInside();
        if (!isOpen || connection != null || !next.channel().isActive()) {
            return false;
        }
        carry(next);
        silentTicks = 0;
        unreportedBytes = 0;
        unreportedFrames = 0;
        if (!sent.received(its.received())) {
            close("protocol error: the peer acknowledged " + its.received() + " bytes, an invalid count");
            return false;
        }
        LOG.info("link {} to {} resumed", number(), peer);
        sent.again(this::write);
        roundTrips.lost();
        probe();
        services.listeners().forEach(each -> each.resumed(this));
        pump();
        return true;
    }

    /** Tells the listeners; frames follow. */
    void start() {
        executor.assertInside();
        if (!isOpen) {
            return;
        }
        isStarted = true;
        LOG.info("link {} to {} is up", number(), peer);
        services.listeners().forEach(each -> each.linkUp(this));
        if (connection == null) {
            services.listeners().forEach(each -> each.interrupted(this));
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
    public long reads() {
        return heardReads.get();
    }

    @Override
    public long probe() {
        if (isProbeDue.compareAndSet(false, true)) {
            executor.run(this::sendProbe);
        }
        return probeTurns.get();
    }

    private void sendProbe() {
        isProbeDue.set(false);
        probeTurns.incrementAndGet();
        if (!roundTrips.isUnanswered()) {
            roundTrips.sent();
            ping(PeerFrame.PROBE_REQUEST);
        }
    }

    private void ping(byte... payload) {
        write(control(PeerFrame.PING, ByteBuffer.wrap(payload)));
    }

    private void onPing(ByteBuffer payload) {
        int kind = payload.hasRemaining() ? payload.get() : 0;
        if (kind == PeerFrame.PROBE_REQUEST) {
            ping(PeerFrame.PROBE_RESPONSE);
        } else if (kind == PeerFrame.PROBE_RESPONSE) {
            roundTrips.answered();
        }
    }

    @Override
    public @Nullable Long roundTripNanos() {
        return roundTrips.nanos();
    }

    @Override
    public long unacknowledgedBytes() {
        return sent.unacknowledgedBytes();
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }

    @Override
    public PeerOutbox outbox(SerialExecutor caller) {
        return outboxes.computeIfAbsent(
                caller.loop(), key -> new NettyPeerOutbox(this, key, allocator, waiting, this::enqueue));
    }

    @Override
    public boolean isWritable(TrafficClass trafficClass) {
        return isOpen && (blocked & 1 << trafficClass.ordinal()) == 0 && !waiting.isFull(trafficClass);
    }

    long receivedBytes() {
        return received;
    }

    long waitingBytes() {
        return waiting.waitingBytes();
    }

    /** Takes segments from an outbox and writes what credit allows; on the owner. */
    private void enqueue(List<Segment> segments) {
        for (Segment each : segments) {
            if (isOpen) {
                waiting.add(each);
            } else {
                each.bytes().release();
            }
        }
        pump();
    }

    /** Writes what credit allows; on the owner. */
    private void pump() {
        if (!isOpen) {
            return;
        }
        if (connection != null) {
            waiting.send(this::writeSegment);
        }
        if (waiting.waitingBytes() > limits.waitingBytesMax() && DirectMemory.isScarce() && closeIfBacklogged()) {
            return;
        }
        int wasBlocked = blocked | waiting.takeFilled();
        int stillBlocked = connection == null ? CreditQueues.ALL : waiting.full();
        int freed = wasBlocked & ~stillBlocked;
        blocked = stillBlocked;
        for (TrafficClass each : CLASSES) {
            if ((freed & 1 << each.ordinal()) != 0) {
                services.listeners().forEach(listener -> listener.writable(this, each));
            }
        }
    }

    private boolean closeIfBacklogged() {
        if (waiting.isOver(limits.waitingBytesMax())) {
            close("the peer is too slow: " + waiting.waitingBytes() + " bytes are waiting to be sent");
        }
        return !isOpen;
    }

    private int writeSegment(Segment segment) {
        byte[] body = segment.body();
        int bodyBytes = body == null ? 0 : bodies.select(body, this::writeBody);
        write(sent.keep(segment.bytes()));
        if (body != null && !isBodyExpiryDue) {
            isBodyExpiryDue = true;
            expireBodies();
        }
        return bodyBytes;
    }

    private void writeBody(ByteBuffer... payload) {
        write(sent.keep(control(PeerFrame.BODY, payload)));
    }

    private void expireBodies() {
        isBodyExpiryDue = isOpen && bodies.expire(this::writeBody);
        if (isBodyExpiryDue) {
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
        if (!isFlushDue) {
            isFlushDue = true;
            executor.atEndOfBatch(this::flush);
        }
    }

    private void flush() {
        isFlushDue = false;
        Connection current = connection;
        if (current != null) {
            current.channel.flush();
        }
    }

    private void frame(int classByte, int service, ByteBuffer payload) {
        readsInFrame = 0;
        if (classByte != PeerFrame.CONTROL || service == PeerFrame.CREDIT || service == PeerFrame.BODY) {
            count(PeerFrame.sizeOf(payload));
        }
        if (classByte == PeerFrame.CONTROL) {
            onControl(service, payload);
            return;
        }
        PeerService handler = services.find(service);
        int index = classByte & ~PeerFrame.HAS_BODY;
        if (index >= TrafficClass.COUNT || handler == null) {
            close("protocol error: unknown frame class " + classByte + " or service " + service);
            return;
        }
        TrafficClass trafficClass = CLASSES[index];
        int bytes = payload.remaining() + (index == classByte ? 0 : bodies.takeCredit());
        try {
            if (index == classByte) {
                handler.received(this, trafficClass, payload);
            } else {
                handler.onSharedFrame(this, trafficClass, payload, bodies.selected(), bytes);
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            LOG.warn("link service {} cannot decode a frame from {}", service, peer, e);
            close("protocol error: malformed frame for service " + service);
            return;
        }
        if (!handler.releasesItself()) {
            release(trafficClass, bytes);
        }
    }

    /** A frame of the stream has arrived: the peer is told now and then. */
    private void count(int bytes) {
        received += bytes;
        unreportedBytes += bytes;
        unreportedFrames++;
        if (unreportedBytes >= UNREPORTED_BYTES_MAX || unreportedFrames >= UNREPORTED_FRAMES_MAX) {
            report();
        }
    }

    private void report() {
        unreportedBytes = 0;
        unreportedFrames = 0;
        write(control(
                PeerFrame.RECEIVED, ByteBuffer.allocate(8).putLong(received).flip()));
    }

    private void onControl(int type, ByteBuffer payload) {
        if (type == PeerFrame.CREDIT && payload.remaining() == 9) {
            hasProgressSinceTick = true;
            if (waiting.release(payload.get(), payload.getLong())) {
                pump();
            } else {
                close("protocol error: the peer returned more credit than was in use");
            }
        } else if (type == PeerFrame.RECEIVED && payload.remaining() == 8) {
            if (!sent.received(payload.getLong())) {
                close("protocol error: the peer acknowledged data that was not sent");
            }
        } else if (type == PeerFrame.BODY) {
            if (!bodies.onBody(payload)) {
                close("protocol error: malformed shared body");
            }
        } else if (type == PeerFrame.END) {
            end("closed by the peer");
        } else if (type == PeerFrame.PING) {
            onPing(payload);
        } else {
            close("protocol error: unknown control frame " + type);
        }
    }

    @Override
    public void release(TrafficClass trafficClass, int bytes) {
        long total = released.addAndGet(trafficClass.ordinal(), bytes);
        if (total >= trafficClass.windowBytes / 4 && isCreditDue.compareAndSet(false, true)) {
            executor.run(this::sendCredit);
        }
    }

    private void sendCredit() {
        isCreditDue.set(false);
        for (int i = 0; i < TrafficClass.COUNT; i++) {
            long bytes = released.getAndSet(i, 0);
            if (bytes > 0 && isOpen) {
                // A part of the stream, because credit that is lost with a connection would be missing for ever.
                write(sent.keep(control(
                        PeerFrame.CREDIT,
                        ByteBuffer.allocate(9).put((byte) i).putLong(bytes).flip())));
            }
        }
    }

    private ByteBuf control(int type, ByteBuffer... payload) {
        ByteBuf out = allocator.buffer(PeerFrame.sizeOf(payload));
        PeerFrame.append(out, crc, PeerFrame.CONTROL, type, payload);
        return out;
    }

    private void scheduleTick() {
        long nanos = TimeUnit.MILLISECONDS.toNanos(limits.silenceMillisMax()) / TICKS_PER_SILENCE;
        tick = executor.schedule(this::onTick, nanos);
    }

    /**
     * Counts silent ticks instead of reading a clock, because after a pause of this process only one tick has passed.
     */
    private void onTick() {
        if (!isOpen || (!hasProgressSinceTick && closeIfBacklogged())) {
            return;
        }
        // A backlog that began during this tick gets a whole one.
        hasProgressSinceTick = waiting.waitingBytes() == 0;
        silentTicks = reads() == heardAtTick ? silentTicks + 1 : 0;
        heardAtTick = reads();
        probe();
        if (silentTicks >= SILENT_TICKS_MAX) {
            interrupt("no data from the peer for " + limits.silenceMillisMax() / 2 + " ms");
        } else if (unreportedFrames > 0) {
            report();
        } else if (!hasWrittenSinceTick) {
            ping();
        }
        hasWrittenSinceTick = false;
        scheduleTick();
    }

    @Override
    public void close(String reason) {
        executor.run(() -> {
            if (isOpen) {
                write(control(PeerFrame.END, ByteBuffer.allocate(0)));
                flush();
                end(reason);
            }
        });
    }

    private void end(String reason) {
        if (!isOpen) {
            return;
        }
        isOpen = false;
        LOG.info("link {} to {} ended: {}", number(), peer, reason);
        Connection last = connection;
        connection = null;
        if (last != null) {
            last.channel.close();
        }
        if (tick != null) {
            tick.cancel();
        }
        waiting.clear();
        sent.clear();
        bodies.clear();
        outboxes.clear();
        ended.accept(this);
        if (isStarted) {
            services.listeners().forEach(each -> each.linkDown(this));
        }
        isEnded = true;
        if (afterEnd != null) {
            afterEnd.run();
        }
    }

    /** Runs the task when this link has ended and the listeners know it. Any thread; may be called once. */
    void whenEnded(Runnable task) {
        executor.run(() -> {
            if (isEnded) {
                task.run();
            } else {
                afterEnd = task;
            }
        });
    }
}
