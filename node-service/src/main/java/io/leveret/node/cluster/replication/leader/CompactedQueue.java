package io.leveret.node.cluster.replication.leader;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.ServingState;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import io.leveret.node.cluster.metadata.ConnectionEpochs;
import io.leveret.node.cluster.replication.context.IndexMemory;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.LeaderOutput;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.RestorePublishIds;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a queue into a key-value store while this node leads it: a message supersedes the earlier ones with its routing key, and an empty body deletes the key. The removals are ordinary events, so mirrors and the journal know nothing of keys, and each leader builds its index by reading the queue. See docs/internals/mqtt.md.
 *
 * <p>Owned by the queue's executor, on which all stages complete. They fail with {@link QueueUnavailableException} once the queue is closed. {@link IndexMemory} limits its memory.
 */
public final class CompactedQueue extends QueueStore {
    private static final Logger LOG = LoggerFactory.getLogger(CompactedQueue.class);

    /** Limits the bodies that a new leader must read. */
    private static final long MAX_BODY_BYTES = 1L << 30;

    private static final int MAX_SCAN_MESSAGES = 1024;
    private static final int MAX_SCAN_BYTES = 1 << 20;
    private static final int KEYS_PER_SWEEP = 4096;
    private static final long SWEEP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long READ_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** How long messages stay pinned without a backup's next page. */
    private static final int PINNED_SWEEPS = 60;

    private static final int MAX_SETTLED_RANGES = 4096;

    private record PendingWrite(MessageId lastEvent, CompletableFuture<Void> future) {}

    private final ReplicaComponents replica;
    private final LeaderCore core;
    private final ServingState serving;
    private final LeaderOutput output;
    private final LiveMessages live;
    private final IndexMemory.Account memory;
    private final KeySnapshots snapshots;
    private final ArrayDeque<PendingWrite> pendingWrites = new ArrayDeque<>();

    private CompactionIndex index = new CompactionIndex();
    /** Superseded messages that a backup may still have to read. */
    private final List<MessageId> pinned = new ArrayList<>();

    private final IdRangeSet restoredIds = new IdRangeSet();

    private MessageId pinnedUpTo = MessageId.ZERO;
    private long pinnedBytes;
    private int loadCount;
    private String sweepCursor = "";
    private int pinnedSweeps;

    private long refusedCount;
    private boolean needsReload;
    private boolean isClosed;

    CompactedQueue(ReplicaComponents replica, LeaderDriver driver, LeaderOutput output) {
        super(driver.queue());
        this.replica = replica;
        this.core = driver.core();
        this.serving = driver.serving();
        this.output = output;
        this.live = replica.state().queue().live();
        this.memory = Objects.requireNonNull(replica.context().indexMemory.newAccount(replica.name()));
        this.snapshots = new KeySnapshots(replica.context().indexMemory.snapshotQuota(), this::onReleased);
        load();
        executor().schedule(this::sweep, SWEEP_INTERVAL_NANOS);
    }

    public SerialExecutor executor() {
        return replica.executor();
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Whether the index is complete and the log is writable. The routing lease rules out an isolated former leader. */
    @Override
    public boolean isServing() {
        return isWritable()
                && !serving.has(Reason.UNOPENED)
                && replica.context().store.currentImage() != null;
    }

    private boolean isWritable() {
        return !isClosed && serving.allows(Operation.COMPACT);
    }

    private boolean isLoading() {
        return serving.has(Reason.INDEXING);
    }

    /** @throws QueueUnavailableException unless the queue {@link #isServing} */
    public void requireServing() {
        if (!isServing()) {
            throw QueueUnavailableException.leaderChanged();
        }
    }

    /** Returns a number that changes when messages have arrived other than by a write. */
    public int loadCount() {
        return loadCount;
    }

    // ---- reads

    /** Returns the current value of a key, without reading it, or null if it has none. */
    public @Nullable LiveMessage find(String key) {
        return valueOf(index.get(key));
    }

    /** Returns the value of a key in a snapshot, which must be open if the key {@link #hasChanged}. */
    public @Nullable LiveMessage find(String key, KeySnapshots.Id snapshot) {
        MessageId id = index.get(key);
        return valueOf(isAfter(id, snapshot) ? snapshots.find(key, snapshot) : id);
    }

    public boolean hasChanged(String key, KeySnapshots.Id since) {
        return isAfter(index.get(key), since);
    }

    private static boolean isAfter(@Nullable MessageId id, KeySnapshots.Id snapshot) {
        return id != null && id.compareTo(snapshot.end()) > 0;
    }

    /** Keeps the current values readable. */
    public KeySnapshots.Id openSnapshot() {
        return snapshots.open(core.state().end());
    }

    public KeySnapshots snapshots() {
        return snapshots;
    }

    private @Nullable LiveMessage valueOf(@Nullable MessageId id) {
        LiveMessage entry = id == null ? null : live.get(id);
        return entry == null || entry.bodyBytes() == 0 || isExpired(entry) ? null : entry;
    }

    private boolean isExpired(LiveMessage entry) {
        return entry.expiresAtMillis() <= replica.context().clock.currentTimeMillis();
    }

    /** Returns the lowest key that is not below the given one. It may have no value. */
    public @Nullable String ceilingKey(String key) {
        return index.ceilingKey(key);
    }

    /** Reads messages, in any order. Omits only those that have left the queue, and waits for corrupt ones to be repaired. */
    public CompletionStage<List<MessageCopy>> read(List<LiveMessage> entries) {
        CompletableFuture<List<MessageCopy>> result = new CompletableFuture<>();
        read(entries, new HashMap<>(), result);
        return result;
    }

    private void read(
            List<LiveMessage> entries, Map<MessageId, MessageCopy> found, CompletableFuture<List<MessageCopy>> result) {
        if (isClosed) {
            result.completeExceptionally(QueueUnavailableException.leaderChanged());
        } else if (entries.isEmpty()) {
            result.complete(List.copyOf(found.values()));
        } else {
            replica.readWithReservation(entries)
                    .thenAccept(copies -> executor().run(() -> {
                        copies.forEach(copy -> found.put(copy.id(), copy));
                        List<LiveMessage> missing = entries.stream()
                                .filter(entry -> !found.containsKey(entry.id()) && live.contains(entry.id()))
                                .toList();
                        if (missing.isEmpty()) {
                            read(missing, found, result);
                        } else {
                            executor().schedule(() -> read(missing, found, result), READ_RETRY_NANOS);
                        }
                    }));
        }
    }

    /** Visits the messages that are in the queue now, including superseded ones, except those that leave meanwhile. */
    public void scan(Consumer<MessageCopy> visitor, Runnable onDone) {
        scan(MessageId.ZERO, core.state().end(), visitor, onDone);
    }

    private void scan(MessageId after, MessageId until, Consumer<MessageCopy> visitor, Runnable onDone) {
        List<LiveMessage> batch = new ArrayList<>();
        long bytes = 0;
        LiveMessage next = live.next(after);
        while (next != null
                && next.id().compareTo(until) <= 0
                && batch.size() < MAX_SCAN_MESSAGES
                && bytes < MAX_SCAN_BYTES) {
            batch.add(next);
            bytes += next.bytes();
            next = live.next(next.id());
        }
        if (batch.isEmpty()) {
            onDone.run();
            return;
        }
        read(batch)
                .thenAccept(copies -> replica.executor().runIsolated(() -> {
                    copies.forEach(visitor);
                    scan(batch.get(batch.size() - 1).id(), until, visitor, onDone);
                }));
    }

    // ---- writes by the leader's own node, which are never resent to another leader

    /** Sets a key regardless of the limits, and completes when all in-sync replicas have the value on disk. */
    public CompletionStage<Void> put(String key, byte[] value) {
        requireServing();
        queue.publish(new Message("", key, MessageProperties.NONE, value, true), null, 0, false);
        return whenDurable();
    }

    public CompletionStage<Void> delete(String key) {
        return put(key, new byte[0]);
    }

    /** Completes when all in-sync replicas have the current log on disk. */
    public CompletionStage<Void> whenDurable() {
        requireServing();
        PendingWrite write = new PendingWrite(core.state().end(), new CompletableFuture<>());
        pendingWrites.add(write);
        replica.endOfBatchTask().schedule();
        return write.future;
    }

    /** Starts to dead-letter the value of a key, which keeps it until all targets have confirmed. Idempotent. */
    public void deadLetter(String key) {
        requireServing();
        LiveMessage entry = find(key);
        if (entry != null) {
            queue.deadLetter(entry.id());
        }
    }

    /** Removes a dead letter if it only waits for unavailable targets. */
    public void withdrawIfBlocked(String key) {
        LiveMessage entry = find(key);
        if (entry != null && isWritable() && queue.isDeadLetterBlocked(entry.id()) && queue.take(entry.id())) {
            output.settle(IdRangeSet.of(entry.id()), MessageOutcome.SUPERSEDED);
        }
    }

    /** Checks a value against the limits, and logs a refusal. A key can always be deleted, or get a value of the same size. */
    @Override
    public boolean checkCapacity(String key, int bodyBytes) {
        MessageId id = index.get(key);
        LiveMessage previous = id == null ? null : live.get(id);
        long growth = bodyBytes - (previous == null ? 0L : previous.bodyBytes());
        boolean lacksMemory = id == null && memory.isFull() && (bodyBytes > 0 || !mayDropTombstones());
        return checkLimits(lacksMemory, growth);
    }

    /** Checks a change of several keys against the limits, and logs a refusal. The reserve lies beyond the limits. */
    public boolean checkGrowth(boolean addsKeys, long bytes, boolean mayUseReserve) {
        return (mayUseReserve && memory.hasReserve()) || checkLimits(addsKeys && memory.isFull(), bytes);
    }

    /** Whether the index is close to its limit, and deleting keys would free memory. */
    public boolean needsEviction() {
        return memory.isNearlyFull() && mayDropTombstones();
    }

    public int keyCount() {
        return index.size();
    }

    private boolean checkLimits(boolean lacksMemory, long growth) {
        long usedBytes = live.bytes() - pinnedBytes - snapshots.bodyBytes();
        if (!lacksMemory && (growth <= 0 || usedBytes + growth <= MAX_BODY_BYTES)) {
            return true;
        }
        if (Long.bitCount(++refusedCount) == 1) {
            LOG.warn(
                    "queue {} is full at {} entries, and has refused {}: {}. See docs/operating/mqtt.md",
                    replica.name(),
                    index.size(),
                    refusedCount,
                    lacksMemory ? "its index needs a larger heap" : "the payloads are limited to 1 GiB");
        }
        return false;
    }

    // ---- publishes

    /** Whether a publish must be retried, because its fencing or its limits cannot be checked yet. */
    @Override
    boolean mustDefer(Message message) {
        return replica.context().store.currentImage() == null
                || (isLoading() && (memory.isFull() || live.bytes() + message.body().length > MAX_BODY_BYTES));
    }

    /**
     * Appends a publish, or returns null if it is refused. A client's publish has its connection epoch in place of the exchange, so that a node which wakes from a freeze cannot overwrite what the client has sent through another.
     */
    @Override
    @Nullable
    MessageId publish(Message message, @Nullable PublishId publishId, long floor, boolean isResent) {
        boolean isWill = publishId != null && publishId.isDeadLetter();
        if (!isWill && isFromEndedEpoch(message)) {
            return null;
        }
        boolean fits = checkCapacity(message.routingKey(), message.body().length);
        if (!fits && !isWill) {
            queue.ledger().onDeclined(MessageOutcome.REFUSED, message);
            return null;
        }
        MessageId id = queue.publish(message, publishId, floor, isResent);
        if (!fits && id != null) {
            // A refused will would be retried forever, and block the wills behind it.
            remove(message.routingKey(), id, MessageOutcome.MAXLEN);
        }
        return id;
    }

    private boolean isFromEndedEpoch(Message message) {
        return ConnectionEpochs.isEpoch(message.exchange())
                && !ConnectionEpochs.isActive(replica.context().store.cluster(), message.exchange());
    }

    @Override
    PublishOutcome explainRefusal(Message message) {
        return isFromEndedEpoch(message) ? PublishOutcome.UNKNOWN : PublishOutcome.FULL;
    }

    /** Called for each message that enters the log. One from a backup yields to what a client has published meanwhile. */
    @Override
    void onAppended(MessageId id, Message message) {
        if (RestorePublishIds.isRestore(message.publishId())) {
            MessageId current = index.get(message.routingKey());
            restoredIds.add(id);
            if (current != null && live.contains(current) && !restoredIds.contains(current)) {
                index.discard(id);
                return;
            }
        }
        addToIndex(id, message);
    }

    private void addToIndex(MessageId id, Message message) {
        String key = message.routingKey();
        LiveMessage previous = snapshots.hasOpen() ? find(key) : null;
        boolean isKept = previous != null && snapshots.keep(key, previous.id(), id, previous.bodyBytes());
        index.add(key, id, message.body().length == 0, isKept);
        updateMemory();
    }

    /** Called when no snapshot includes a superseded value any more. */
    private void onReleased(String key, MessageId id) {
        index.discard(id);
        MessageId currentId = index.get(key);
        LiveMessage current = currentId == null ? null : live.get(currentId);
        if (current != null && current.bodyBytes() == 0) {
            index.reviewTombstone(key);
        }
    }

    private void updateMemory() {
        memory.update(isLoading() ? live.count() : index.size(), index.keyBytes());
    }

    /** Indexes all messages. Called again when older ones are merged from another replica. */
    @Override
    void load() {
        needsReload = isLoading();
        if (!isLoading()) {
            serving.set(Reason.INDEXING, true);
            loadCount++;
            snapshots.closeAll();
            updateMemory();
            scan(copy -> addToIndex(copy.id(), copy.message()), () -> {
                serving.set(Reason.INDEXING, false);
                if (needsReload) {
                    load();
                }
                replica.endOfBatchTask().schedule();
            });
        }
    }

    // ---- compaction

    /**
     * Keeps the superseded messages up to an id for a while, because a backup would miss a key whose value moves past the end of its snapshot. Returns false if they were not pinned before.
     */
    @Override
    public boolean pin(MessageId snapshotEnd) {
        pinnedSweeps = PINNED_SWEEPS;
        boolean wasPinned = snapshotEnd.compareTo(pinnedUpTo) <= 0;
        pinnedUpTo = wasPinned ? pinnedUpTo : snapshotEnd;
        return wasPinned;
    }

    /** Removes the superseded messages. Their successors are earlier in the log, so no replica has only the removal. */
    @Override
    void compact() {
        if (!isWritable()) {
            return;
        }
        if (live.count() == 0 && index.size() > 0) {
            index = new CompactionIndex(); // after a purge, sweeps would take too long to free the memory
        } else if (mayDropTombstones()) {
            index.dropTombstones(snapshots::contains);
        }
        List<MessageId> superseded = index.pollSuperseded();
        if (pinnedSweeps == 0) {
            superseded.addAll(pinned);
            pinned.clear();
            pinnedBytes = 0;
            pinnedUpTo = MessageId.ZERO;
        }
        settleOrPin(superseded);
        updateMemory();
    }

    /** Goes in id order, so that no prefix of the log has a value without the tombstone that followed it. */
    private void settleOrPin(List<MessageId> superseded) {
        Collections.sort(superseded);
        IdRangeSet batch = new IdRangeSet();
        for (MessageId id : superseded) {
            LiveMessage entry = id.compareTo(pinnedUpTo) <= 0 ? live.get(id) : null;
            if (entry == null) {
                batch.add(id);
            } else {
                pinned.add(id);
                pinnedBytes += entry.bodyBytes();
            }
            if (batch.rangeCount() == MAX_SETTLED_RANGES) {
                output.settle(batch, MessageOutcome.SUPERSEDED);
                batch = new IdRangeSet();
            }
        }
        if (!batch.isEmpty()) {
            output.settle(batch, MessageOutcome.SUPERSEDED);
        }
    }

    /** False while an older value could come back in place of a removed one. */
    private boolean mayDropTombstones() {
        return !isLoading() && pinnedSweeps == 0 && !core.placement().mayLackMessages();
    }

    /** Removes expired values, which the queue itself does only at its head, and the keys of messages that have left. */
    private void sweep() {
        if (isClosed) {
            return;
        }
        pinnedSweeps = Math.max(0, pinnedSweeps - 1);
        snapshots.tick();
        compact();
        for (int i = 0; i < KEYS_PER_SWEEP && isWritable(); i++) {
            String key = index.ceilingKey(sweepCursor);
            sweepCursor = key == null ? "" : key + Character.MIN_VALUE;
            if (key == null) {
                break;
            }
            LiveMessage entry = live.get(Objects.requireNonNull(index.get(key)));
            if (snapshots.contains(key)) {
                continue;
            } else if (entry == null) {
                index.remove(key);
            } else if (isExpired(entry) && mayDropTombstones()) {
                remove(key, entry.id(), MessageOutcome.EXPIRED);
            }
        }
        executor().schedule(this::sweep, SWEEP_INTERVAL_NANOS);
    }

    private void remove(String key, MessageId id, MessageOutcome outcome) {
        index.remove(key);
        output.settle(IdRangeSet.of(id), outcome);
    }

    /** Completes the writes that have become durable. */
    @Override
    void endOfBatch() {
        while (!pendingWrites.isEmpty() && pendingWrites.element().lastEvent.compareTo(core.durable()) <= 0) {
            CompletableFuture<Void> future = pendingWrites.remove().future;
            executor().execute(() -> future.complete(null));
        }
    }

    void close() {
        isClosed = true;
        serving.set(Reason.INDEXING, false);
        snapshots.closeAll();
        memory.update(0, 0);
        pendingWrites.forEach(write -> executor()
                .execute(() -> write.future.completeExceptionally(QueueUnavailableException.leaderChanged())));
        pendingWrites.clear();
    }
}
