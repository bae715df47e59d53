package io.leveret.node.clients;

import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues the frames of one connection that its socket cannot accept yet. They count against {@link DeliveryMemory}. If
 * other clients need that memory and the client does not catch up within one check interval, the frames move to the
 * {@link SendSpool}, so no slow client delays other deliveries for longer than that. If the spool is full, fails or
 * hangs, a client that blocks others is disconnected after a few seconds.
 *
 * <pre>
 * socket ◄── spooled ◄── in memory ◄── add
 * </pre>
 *
 * <p>Used on the connection's event loop.
 */
final class SendBacklog {
    private static final Logger LOG = LoggerFactory.getLogger(SendBacklog.class);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Number of checks before disconnecting a client that holds memory others need and cannot be spooled. */
    private static final long MAX_BLOCKING_CHECKS = TimeUnit.SECONDS.toNanos(3) / CHECK_NANOS;
    /** Clients with a smaller backlog get twice as long, as disconnecting the large ones usually suffices. */
    private static final int LARGE_BACKLOG_BYTES = 1 << 20;

    private static final int SPOOL_BUFFER_BYTES = 256 << 10;
    private static final int MAX_PENDING_WRITES = 8;

    private final Owner owner;
    private final SerialExecutor executor;
    private final SendSpool spool;
    private final ArrayDeque<SpooledFrames> spooled = new ArrayDeque<>(0);
    private final ArrayDeque<Item> inMemory = new ArrayDeque<>(0);

    /** The frames of the oldest spool file, once they have been read back from disk. */
    private @Nullable ByteBuf loadedFrames;

    private long memoryBytes;
    private long unreadBytes;
    private int pendingWrites;
    private int failedWrites;
    private int blockingChecks;
    private boolean isLoading;
    private boolean isSpilling;
    private boolean isCheckScheduled;
    private boolean hasCaughtUp;
    private boolean isSpillLogged;
    private boolean isFailureLogged;
    private boolean isClosed;

    /** Callbacks to the connection that owns the backlog. */
    interface Owner {
        String name();

        ByteBuf allocate(int bytes);

        /** Called when {@link #poll} has frames again, after it returned null. */
        void onFramesLoaded();

        void disconnect(String reason);
    }

    /** Encodes a large body in chunks. */
    @FunctionalInterface
    interface Encoder {
        int write(ByteBuf target, int offset);
    }

    private sealed interface Item permits EncodedFrames, LargeBody {}

    private record EncodedFrames(ByteBuf frames) implements Item {}

    private static final class LargeBody implements Item {
        private final int bytes;
        private final Encoder encoder;
        private int unreadBytes;
        private int offset;

        LargeBody(int bytes, Encoder encoder, int unreadBytes) {
            this.bytes = bytes;
            this.encoder = encoder;
            this.unreadBytes = unreadBytes;
        }
    }

    private static final class SpooledFrames {
        private final SendSpool.Entry entry;
        private final int unreadBytes;
        /** The frames, retained in memory if the write to the spool failed. */
        private @Nullable ByteBuf unwrittenFrames;

        SpooledFrames(SendSpool.Entry entry, int unreadBytes) {
            this.entry = entry;
            this.unreadBytes = unreadBytes;
        }
    }

    SendBacklog(Owner owner, SerialExecutor executor, SendSpool spool) {
        this.owner = owner;
        this.executor = executor;
        this.spool = spool;
    }

    boolean isEmpty() {
        return inMemory.isEmpty() && spooled.isEmpty();
    }

    /** Returns the bytes queued in memory and on disk, excluding a large body that is currently being sent. */
    long unreadBytes() {
        return unreadBytes;
    }

    /** Appends encoded frames, and takes ownership of the buffer. */
    void add(ByteBuf frames) {
        if (isClosed) {
            frames.release();
        } else {
            add(new EncodedFrames(frames), frames.capacity(), frames.readableBytes());
        }
    }

    void add(int bodyBytes, Encoder encoder) {
        if (!isClosed) {
            int unread = isEmpty() ? 0 : bodyBytes;
            add(new LargeBody(bodyBytes, encoder, unread), bodyBytes, unread);
        }
    }

    private void add(Item item, int bytes, int unread) {
        inMemory.add(item);
        unreadBytes += unread;
        adjustMemoryUsage(bytes);
        scheduleCheck();
    }

    private void adjustMemoryUsage(long delta) {
        memoryBytes += delta;
        spool.memory().addBacklog(delta);
    }

    /** Removes and returns the next frames, or null if there are none or they are still being read from disk. */
    @Nullable
    ByteBuf poll(int bufferBytes) {
        if (!spooled.isEmpty()) {
            return pollSpooled();
        }
        Item first = inMemory.peek();
        if (first instanceof LargeBody body) {
            unreadBytes -= body.unreadBytes;
            body.unreadBytes = 0;
            ByteBuf frames = owner.allocate(bufferBytes);
            encode(body, frames, bufferBytes / 2);
            return frames;
        } else if (first instanceof EncodedFrames encoded) {
            unreadBytes -= encoded.frames().readableBytes();
            removeFirst(encoded.frames().capacity());
            return encoded.frames();
        }
        return null;
    }

    private void encode(LargeBody body, ByteBuf target, int minBytes) {
        while (body.offset < body.bytes && target.readableBytes() < minBytes) {
            body.offset = body.encoder.write(target, body.offset);
        }
        if (body.offset == body.bytes) {
            removeFirst(body.bytes);
        }
    }

    private void removeFirst(int bytes) {
        inMemory.remove();
        adjustMemoryUsage(-bytes);
        if (inMemory.isEmpty()) {
            isSpilling = false;
            hasCaughtUp |= spooled.isEmpty();
        }
    }

    private @Nullable ByteBuf pollSpooled() {
        if (isLoading) {
            return null;
        }
        SpooledFrames first = spooled.element();
        ByteBuf frames = loadedFrames == null ? first.unwrittenFrames : loadedFrames;
        if (frames != null) {
            if (loadedFrames == null) {
                failedWrites--;
                adjustMemoryUsage(-frames.capacity());
            }
            loadedFrames = null;
            spooled.remove();
            unreadBytes -= first.unreadBytes;
            spool.delete(List.of(first.entry));
        } else {
            isLoading = true;
            ByteBuf target = owner.allocate(first.entry.bytes());
            spool.read(first.entry, target)
                    .whenComplete((ignored, error) -> executor.execute(() -> onLoaded(target, error)));
        }
        return frames;
    }

    private void onLoaded(ByteBuf frames, @Nullable Throwable error) {
        if (isClosed) {
            frames.release();
            return;
        }
        if (spooled.element().unwrittenFrames != null) {
            frames.release();
        } else if (error == null) {
            loadedFrames = frames;
        } else {
            frames.release();
            owner.disconnect("has unsent data in a temporary file that cannot be read (" + error + ")");
            return;
        }
        isLoading = false;
        owner.onFramesLoaded();
    }

    private void scheduleCheck() {
        if (!isCheckScheduled && memoryBytes > 0) {
            isCheckScheduled = true;
            hasCaughtUp = false;
            executor.schedule(this::check, CHECK_NANOS);
        }
    }

    private void check() {
        isCheckScheduled = false;
        boolean isBehind = !hasCaughtUp && memoryBytes > 0;
        blockingChecks = isBehind && spool.memory().isBacklogBlocking() ? blockingChecks + 1 : 0;
        if (blockingChecks > (memoryBytes >= LARGE_BACKLOG_BYTES ? 1 : 2) * MAX_BLOCKING_CHECKS) {
            owner.disconnect("blocks other clients with " + memoryBytes + " unsent bytes, and " + spoolProblem());
            return;
        }
        if (isBehind && canSpill() && spool.memory().isBacklogContended(memoryBytes)) {
            if (!isSpillLogged) {
                isSpillLogged = true;
                LOG.info("client {} reads slowly: moving {} unsent bytes to disk", owner.name(), memoryBytes);
            }
            isSpilling = true;
            spill();
        }
        scheduleCheck();
    }

    private boolean canSpill() {
        return failedWrites == 0 && spool.hasCapacity();
    }

    private String spoolProblem() {
        if (failedWrites > 0) {
            return "they cannot be written to disk";
        }
        return spool.hasCapacity() ? "the disk is not responding" : "the disk has no space for them";
    }

    private void spill() {
        while (isSpilling && pendingWrites < MAX_PENDING_WRITES && canSpill()) {
            ByteBuf frames = owner.allocate((int) Math.min(SPOOL_BUFFER_BYTES, memoryBytes));
            int unread = 0;
            while (!inMemory.isEmpty() && frames.readableBytes() < SPOOL_BUFFER_BYTES / 2) {
                unread += moveFirst(frames);
            }
            SpooledFrames next = new SpooledFrames(spool.newEntry(frames.readableBytes()), unread);
            spooled.add(next);
            int capacity = frames.capacity();
            pendingWrites++;
            spool.memory().addBacklog(capacity);
            spool.write(next.entry, frames).whenComplete((ignored, error) -> {
                if (error == null) {
                    frames.release();
                    spool.memory().addBacklog(-capacity);
                    executor.execute(this::onWritten);
                } else {
                    executor.execute(() -> onWriteFailed(next, frames, error));
                }
            });
        }
    }

    /** Moves the oldest queued item, or a chunk of it, into the buffer. Returns its share of {@link #unreadBytes}. */
    private int moveFirst(ByteBuf target) {
        Item first = inMemory.element();
        if (first instanceof LargeBody body) {
            int from = body.offset;
            encode(body, target, SPOOL_BUFFER_BYTES / 2);
            int movedBytes = Math.min(body.unreadBytes, body.offset - from);
            body.unreadBytes -= movedBytes;
            return movedBytes;
        }
        ByteBuf frames = ((EncodedFrames) first).frames();
        int bytes = frames.readableBytes();
        target.writeBytes(frames);
        removeFirst(frames.capacity());
        frames.release();
        return bytes;
    }

    private void onWritten() {
        pendingWrites--;
        blockingChecks = 0;
        spill();
    }

    /** Keeps frames that could not be spooled in memory, so that the client can still receive them. */
    private void onWriteFailed(SpooledFrames failed, ByteBuf frames, Throwable error) {
        pendingWrites--;
        if (!spooled.contains(failed) || (failed == spooled.peek() && loadedFrames != null)) {
            spool.memory().addBacklog(-frames.capacity());
            frames.release();
            return;
        }
        if (!isFailureLogged) {
            isFailureLogged = true;
            LOG.warn("cannot write the temporary files of client {}: {}", owner.name(), error.toString());
        }
        failedWrites++;
        failed.unwrittenFrames = frames.readerIndex(0);
        memoryBytes += frames.capacity();
        scheduleCheck();
    }

    /**
     * Discards all queued frames, and any added later. Idempotent. {@code leadingFrames} takes ownership of the
     * in-memory frames at the head of the queue, up to the first large body or spooled entry.
     */
    void close(Consumer<ByteBuf> leadingFrames) {
        isClosed = true;
        isSpilling = false;
        boolean isLeading = spooled.isEmpty();
        for (Item item = inMemory.poll(); item != null; item = inMemory.poll()) {
            if (!(item instanceof EncodedFrames encoded)) {
                isLeading = false;
            } else if (isLeading) {
                leadingFrames.accept(encoded.frames());
            } else {
                encoded.frames().release();
            }
        }
        if (!spooled.isEmpty()) {
            for (SpooledFrames frames : spooled) {
                if (frames.unwrittenFrames != null) {
                    frames.unwrittenFrames.release();
                }
            }
            spool.delete(spooled.stream().map(frames -> frames.entry).toList());
            spooled.clear();
        }
        if (loadedFrames != null) {
            loadedFrames.release();
            loadedFrames = null;
        }
        unreadBytes = 0;
        if (memoryBytes > 0) {
            adjustMemoryUsage(-memoryBytes);
        }
    }

    boolean isClosed() {
        return isClosed;
    }
}
