package io.leveret.node.broker.queue.core;

import io.leveret.model.Digests;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.message.FieldTableCodec;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.Deduplication;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Detects publishes whose deduplication key a queue has already accepted, and decides when keys leave the
 * {@link KeyWindow}. See docs/internals/replication.md, "Deduplication keys". Owned by the queue's executor.
 */
final class KeyDeduplicator {
    private static final long CLEANUP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final String DEATH_HEADER = "x-death";

    private final SerialExecutor executor;
    private final NodeClock clock;
    private final QueueState state;
    private final QueueLog log;
    private final ReadySet readySet;
    private final SettleBatch settleBatch;
    private final KeyMemory memory;
    private @Nullable Deduplication settings;
    private byte[] salt = new byte[0];
    private @Nullable MessageDigest sha256;
    private @Nullable Cancellable cleanupTimer;

    /** The properties that {@link #cachedDigest} belongs to. A publish needs its digest twice. */
    private byte @Nullable [] cachedProperties;

    private @Nullable Digest cachedDigest;

    /** @param ttlMillis the message's own {@code x-cache-ttl}, or else the queue's */
    private record Digest(long high, long low, long ttlMillis, boolean isDeadLetter) {}

    KeyDeduplicator(LeaderDependencies deps, ReadySet readySet, SettleBatch settleBatch) {
        this.executor = deps.executor();
        this.clock = deps.clock();
        this.state = deps.state();
        this.log = deps.log();
        this.memory = deps.keyMemory();
        this.readySet = readySet;
        this.settleBatch = settleBatch;
    }

    /** Applies settings. A change forgets all keys, because they may be invalid under the new settings. */
    void configure(@Nullable Deduplication newSettings) {
        if (newSettings == null || (settings != null && !settings.equals(newSettings))) {
            clear();
        }
        settings = newSettings;
        salt = newSettings == null ? new byte[0] : saltOf(newSettings);
        cachedProperties = null;
        scheduleCleanup();
    }

    /** Makes the digests depend on the settings, because a new leader cannot tell whether they have changed. */
    private static byte[] saltOf(Deduplication settings) {
        RecordWriter out = new RecordWriter();
        out.putText(settings.header());
        out.putVarint(settings.cacheSize());
        out.putVarint(settings.ttlMillis());
        return out.toByteArray();
    }

    void clear() {
        if (state.keys().size() > 0) {
            log.append(new QueueEvent.KeysTrimmed(0));
        }
    }

    /**
     * Returns the id of the accepted message with the same key that makes this one redundant, or null. In doubt it
     * returns null, because a duplicate does less harm than a loss.
     *
     * @param mayHaveLeft tests whether a message may already be settled, for a key that counts only until then
     */
    @Nullable
    MessageId findOriginal(Message message, Predicate<LiveMessage> mayHaveLeft) {
        Digest digest = digestOf(message);
        KeyWindow keys = state.keys();
        // A dead letter that a shovel or client sends back would be taken for a duplicate of itself.
        int slot = digest == null || digest.isDeadLetter ? KeyWindow.NOT_FOUND : keys.find(digest.high, digest.low);
        if (slot == KeyWindow.NOT_FOUND) {
            return null;
        }
        // A client may ack a message and then publish its key again.
        settleBatch.flush();
        if (isExpired(slot)) {
            return null;
        }
        LiveMessage original = state.live().get(keys.id(slot));
        if (original == null) {
            return keys.id(slot);
        }
        boolean isLeaving = keys.expiresAtMillis(slot) == MessageKey.WHILE_QUEUED
                && (mayHaveLeft.test(original) || expiresBeforeDelivery(original));
        return isLeaving || mayOutlive(message, original) ? null : original.id();
    }

    /** An expired message stays in the queue until it reaches the head, or until its retry is due. */
    private boolean expiresBeforeDelivery(LiveMessage original) {
        long dueAtMillis = state.requeues(original.id()).dueAtMillis();
        return original.expiresAtMillis() <= Math.max(clock.currentTimeMillis(), dueAtMillis);
    }

    /** Whether a restart, or the publisher's own transaction, may remove the original but would spare the message. */
    private boolean mayOutlive(Message message, LiveMessage original) {
        // A transaction can also ack a delivery of an earlier leader.
        boolean mayBeHeld = state.live().isUnacked(original.id()) || readySet.isRedelivered(original);
        return (message.isPersistent() && !original.isPersistent()) || (message.isPossibleRetry() && mayBeHeld);
    }

    boolean hasWindow() {
        return settings != null && settings.hasWindow();
    }

    /**
     * Returns the key to add for a message that is being enqueued, or null if it has none. A known key passes to the
     * new message, and keeps its deadline.
     */
    @Nullable
    MessageKey newKey(Message message) {
        Digest digest = digestOf(message);
        if (digest == null) {
            return null;
        }
        Deduplication current = Objects.requireNonNull(settings);
        int slot = state.keys().find(digest.high, digest.low);
        long deadline = slot == KeyWindow.NOT_FOUND || isExpired(slot)
                ? deadline(digest, current)
                : state.keys().expiresAtMillis(slot);
        int wanted = unexpiredCount() + 1;
        int windowSize = Math.min(wanted, current.maxKeys());
        if (wanted > windowSize && (digest.ttlMillis != Deduplication.UNSET || !current.hasWindow())) {
            memory.recordEarlyEvictions(wanted - windowSize);
        }
        startCleanupTimer();
        return new MessageKey(digest.high, digest.low, deadline, windowSize);
    }

    /** Adds the key of a message that has entered the queue without a publish. */
    void addKeyOf(MessageId id) {
        LiveMessage entry = settings == null ? null : state.live().get(id);
        MessageKey key = entry == null || entry.message() == null ? null : newKey(entry.message());
        if (key != null) {
            log.append(new QueueEvent.KeyAdded(id, key));
        }
    }

    private long deadline(Digest digest, Deduplication current) {
        if (!current.hasWindow()) {
            return MessageKey.WHILE_QUEUED;
        }
        long deadline = clock.currentTimeMillis() + digest.ttlMillis;
        return digest.ttlMillis == Deduplication.UNSET || deadline < digest.ttlMillis ? LiveMessage.NEVER : deadline;
    }

    private boolean isExpired(int slot) {
        long deadline = state.keys().expiresAtMillis(slot);
        return deadline == MessageKey.WHILE_QUEUED
                ? !state.live().contains(state.keys().id(slot))
                : deadline <= clock.currentTimeMillis();
    }

    /** Returns the number of keys from the oldest unexpired one on. */
    private int unexpiredCount() {
        KeyWindow keys = state.keys();
        int expired = 0;
        while (expired < keys.size() && isExpired(keys.slotAt(expired))) {
            expired++;
        }
        return keys.size() - expired;
    }

    @SuppressWarnings("ReferenceEquality") // copies of a message share the array
    private @Nullable Digest digestOf(Message message) {
        Deduplication current = settings;
        if (current == null) {
            return null;
        }
        if (message.header() != cachedProperties) {
            cachedDigest = computeDigest(MessageProperties.of(message), current);
            cachedProperties = message.header();
        }
        return cachedDigest;
    }

    private @Nullable Digest computeDigest(MessageProperties properties, Deduplication current) {
        byte[] key = encodeKey(properties, current.header());
        if (key.length == 0) {
            return null;
        }
        if (sha256 == null) {
            sha256 = Digests.sha256();
        }
        sha256.update(salt);
        ByteBuffer digest = ByteBuffer.wrap(sha256.digest(key));
        Map<String, @Nullable Object> headers = properties.headers();
        long ownTtl = Deduplication.parseTtl(headers.get(PolicyKey.CACHE_TTL.key()));
        return new Digest(
                digest.getLong(),
                digest.getLong(),
                ownTtl == Deduplication.UNSET ? current.ttlMillis() : ownTtl,
                headers.containsKey(DEATH_HEADER));
    }

    /** Returns no bytes for a missing or empty key, which many unrelated messages would share. */
    private static byte[] encodeKey(MessageProperties properties, String header) {
        if (header.equals(Deduplication.MESSAGE_ID)) {
            return properties.has(Property.MESSAGE_ID) ? properties.bytes(Property.MESSAGE_ID) : new byte[0];
        }
        Object value = properties.headers().get(header);
        if (value == null || "".equals(value) || (value instanceof byte[] bytes && bytes.length == 0)) {
            return new byte[0];
        }
        return FieldTableCodec.encode(
                Map.of("", FieldTableCodec.isInteger(value) ? (Object) ((Number) value).longValue() : value));
    }

    /** Frees the expired keys of a queue that receives no publishes. */
    private void scheduleCleanup() {
        KeyWindow keys = state.keys();
        if (keys.size() > 0 && keys.expiresAtMillis(keys.slotAt(0)) != LiveMessage.NEVER) {
            startCleanupTimer();
        }
    }

    private void startCleanupTimer() {
        if (cleanupTimer == null) {
            cleanupTimer = executor.schedule(this::cleanUp, CLEANUP_INTERVAL_NANOS);
        }
    }

    private void cleanUp() {
        cleanupTimer = null;
        cachedProperties = null;
        int unexpired = unexpiredCount();
        if (unexpired < state.keys().size()) {
            log.append(new QueueEvent.KeysTrimmed(unexpired));
        }
        scheduleCleanup();
    }

    void close() {
        if (cleanupTimer != null) {
            cleanupTimer.cancel();
        }
    }
}
