package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.core.LiveMessages;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records the publishes that a queue has accepted, so that resends can be detected. See docs/internals/replication.md,
 * "Copies of a publish". Part of the replicated state.
 *
 * <pre>
 * channels    per channel: the highest number, and number → id for the publishes that may still be resent
 * freeze      entries from before this epoch are retained, because an abandoned replica may have a duplicate
 * resent      publish id → message id for resent publishes, because another replica may have a duplicate
 * duplicates  ids that are known only because the same publish is here under another id; no consumer settled them
 * </pre>
 *
 * A duplicate's id is never reported as settled, or two replicas would drop each other's copy. A dead letter is
 * recorded under its source queue instead of a channel. Dead letters arrive in any order, and their entries are removed
 * when the source reports them as settled.
 *
 * <p>An entry is only valid while the replica has or has consumed its message: see
 * {@link ReplicaState#hasOrConsumed}. The tables hold the unconfirmed publishes of all channels, those retained by a
 * freeze, and up to {@link #MAX_RESENT_ENTRIES} resent publishes, of which the oldest are evicted first.
 */
public final class DedupeTables {
    /** Maximum number of resent publishes tracked (about 1 MB). Exceeding it may cause duplicates, but no loss. */
    static final int MAX_RESENT_ENTRIES = 100_000;

    /** Recorded instead of a message id for a resent publish that a leader dropped for its deduplication key. */
    static final MessageId DROPPED_FOR_KEY = MessageId.ZERO;

    private final Map<ChannelKey, DedupeChannel> channels = new HashMap<>();
    private ResentPublishes resent = new ResentPublishes();
    private IdRangeSet duplicateIds = new IdRangeSet();
    private long frozenEpoch;
    /** Caches the last lookup, because a channel's publishes arrive in batches. */
    private @Nullable DedupeChannel cachedChannel;
    /** This mirror's tables from before it copied the leader's for resynchronisation. Kept until it is in sync. */
    private @Nullable DedupeTables previousTables;

    DedupeTables copy() {
        DedupeTables other = new DedupeTables();
        channels.forEach((key, channel) -> other.channels.put(key, channel.copy()));
        other.resent = resent.copy();
        other.duplicateIds = duplicateIds.copy();
        other.frozenEpoch = frozenEpoch;
        return other;
    }

    IdRangeSet duplicateIds() {
        return duplicateIds;
    }

    /** Returns the ids of the duplicates, and clears them. */
    IdRangeSet takeDuplicateIds() {
        IdRangeSet ids = duplicateIds;
        duplicateIds = new IdRangeSet();
        return ids;
    }

    long frozenEpoch() {
        return frozenEpoch;
    }

    /** Keeps a mirror's old tables alongside the leader's, in case the mirror is promoted before it is in sync. */
    void retainPrevious(DedupeTables oldTables, Predicate<MessageId> isLive) {
        DedupeTables retained = new DedupeTables();
        if (oldTables.previousTables != null) {
            retained.addLiveEntries(oldTables.previousTables, isLive, isLive);
        }
        retained.addLiveEntries(oldTables, isLive, isLive);
        previousTables = retained.channels.isEmpty() && retained.resent.isEmpty() ? null : retained;
    }

    /** Discards the mirror's old tables once it is in sync, since the leader's tables then cover all its messages. */
    void discardPrevious() {
        previousTables = null;
    }

    /**
     * Finds the messages that a partly synchronised mirror has queued under one id, while its former leader had
     * accepted the same publish under another. Returns the mirror's ids, which the caller must settle.
     */
    IdRangeSet findDuplicates(Function<PublishId, @Nullable MessageId> findOriginal, LiveMessages live) {
        IdRangeSet duplicates = new IdRangeSet();
        if (previousTables != null) {
            previousTables.forEachPublish(live.ids(), (publishId, id) -> {
                MessageId original = findOriginal.apply(publishId);
                if (original != null && !original.equals(id)) {
                    duplicates.add(id);
                }
            });
        }
        return duplicates;
    }

    /** Merges a mirror's old tables back in when it is promoted to leader before it was in sync. */
    void restorePrevious(Predicate<MessageId> isValid, Predicate<MessageId> isLive) {
        if (previousTables != null) {
            addLiveEntries(previousTables, isLive, isValid);
            previousTables = null;
        }
    }

    /**
     * Copies the entries of queued messages that have no valid entry in these tables. Settled messages are skipped,
     * because they may have been settled only as duplicates of a message that this replica lacks.
     */
    private void addLiveEntries(DedupeTables other, Predicate<MessageId> isLive, Predicate<MessageId> isValid) {
        for (DedupeChannel table : other.channels.values()) {
            table.forEach((number, id) -> {
                PublishId publishId = new PublishId(table.key.node(), table.key.boot(), table.key.channel(), number);
                MessageId existing = acceptedId(publishId);
                if (isLive.test(id) && (existing == null || !isValid.test(existing))) {
                    DedupeChannel channel = getOrCreateChannel(publishId);
                    channel.put(number, id.epoch(), id.index());
                    channel.highestNumber = Math.max(channel.highestNumber, number);
                }
            });
        }
        other.resent.forEach((publishId, id) -> {
            MessageId existing = resent.get(publishId);
            if (isLive.test(id) && (existing == null || !isValid.test(existing))) {
                recordResent(publishId, id);
            }
        });
    }

    void freeze(long epoch) {
        frozenEpoch = epoch;
    }

    /** The state that {@link #thaw} clears, saved so that {@link #undoThaw} can restore it. */
    record FreezeState(long epoch, ResentPublishes resent, IdRangeSet duplicateIds) {}

    /** Stops retaining old entries, once no replica is left to merge. Returns the state for {@link #undoThaw}. */
    FreezeState thaw() {
        FreezeState state = new FreezeState(frozenEpoch, resent, duplicateIds);
        frozenEpoch = 0;
        duplicateIds = new IdRangeSet();
        resent = new ResentPublishes();
        return state;
    }

    void undoThaw(FreezeState state) {
        frozenEpoch = state.epoch();
        resent = state.resent();
        duplicateIds = state.duplicateIds();
    }

    /** Removes the closed channels that were kept for a pending merge. Called when {@link #thaw} is committed. */
    void removeClosedChannels() {
        if (frozenEpoch == 0) {
            channels.values().removeIf(channel -> channel.isClosed);
            cachedChannel = null;
        }
    }

    /**
     * During recovery, adds a publish from a {@link ReplicaRecord.SettledTransients}, unless it is already recorded
     * under an id in {@code knownIds}. An entry with any other id is left over from an attempt that was rolled back.
     */
    void addRecovered(PublishId publishId, MessageId id, boolean isResent, IdRangeSet knownIds) {
        if (isResent) {
            recordResent(publishId, id);
        }
        addMerged(publishId, id, knownIds::contains);
        DedupeChannel channel = getOrCreateChannel(publishId);
        channel.highestNumber = Math.max(channel.highestNumber, publishId.number());
    }

    @Nullable
    DedupeChannel channel(int node, long boot, long channel) {
        DedupeChannel table = cachedChannel;
        if (table != null && table.key.channel() == channel && table.key.node() == node && table.key.boot() == boot) {
            return table;
        }
        table = channels.get(new ChannelKey(node, boot, channel));
        if (table != null) {
            cachedChannel = table;
        }
        return table;
    }

    @Nullable
    DedupeChannel channel(ChannelKey key) {
        return channel(key.node(), key.boot(), key.channel());
    }

    private DedupeChannel getOrCreateChannel(PublishId publishId) {
        DedupeChannel table = channel(publishId.node(), publishId.boot(), publishId.channel());
        if (table == null) {
            table = new DedupeChannel(ChannelKey.of(publishId));
            channels.put(table.key, table);
            cachedChannel = table;
        }
        return table;
    }

    /** Records a publish. Returns the channel's previous highest number, or -1 for a new channel, for use in undo. */
    long accept(PublishId publishId, long epoch, long index) {
        DedupeChannel channel = getOrCreateChannel(publishId);
        long previousHighest = channel.count() == 0 && channel.highestNumber == 0 ? -1 : channel.highestNumber;
        channel.putUnconfirmed(publishId.number(), epoch, index);
        channel.highestNumber = Math.max(previousHighest, publishId.number());
        return previousHighest;
    }

    /** Undoes {@link #accept}, given its return value. */
    void undoAccept(PublishId publishId, long previousHighest) {
        DedupeChannel channel = channel(publishId.node(), publishId.boot(), publishId.channel());
        if (channel == null) {
            return;
        }
        channel.remove(publishId.number());
        channel.highestNumber = Math.max(0, previousHighest);
        if (previousHighest < 0 && channel.count() == 0) {
            channels.remove(channel.key);
            cachedChannel = null;
        }
    }

    /** Records a merged message's publish id. Returns false if it already has a valid entry. */
    boolean addMerged(PublishId publishId, MessageId id, Predicate<MessageId> isValid) {
        DedupeChannel channel = getOrCreateChannel(publishId);
        MessageId existing = channel.get(publishId.number());
        if (existing != null && isValid.test(existing)) {
            return false;
        }
        channel.put(publishId.number(), id.epoch(), id.index());
        return true;
    }

    void removeMerged(PublishId publishId) {
        DedupeChannel channel = channel(publishId.node(), publishId.boot(), publishId.channel());
        if (channel != null) {
            channel.remove(publishId.number());
            if (channel.count() == 0 && channel.highestNumber == 0) {
                channels.remove(channel.key);
                cachedChannel = null;
            }
        }
    }

    /** Returns the message id under which the publish was accepted, or null. */
    @Nullable
    MessageId acceptedId(PublishId publishId) {
        DedupeChannel channel = channel(publishId.node(), publishId.boot(), publishId.channel());
        return channel == null ? null : channel.get(publishId.number());
    }

    @Nullable
    MessageId resentId(PublishId publishId) {
        return resent.get(publishId);
    }

    /** Visits the publishes of the given messages. Scans all tables, so it must not be used on a hot path. */
    void forEachPublish(IdRangeSet ids, BiConsumer<PublishId, MessageId> visitor) {
        for (DedupeChannel table : channels.values()) {
            table.forEach((number, id) -> {
                if (ids.contains(id)) {
                    visitor.accept(new PublishId(table.key.node(), table.key.boot(), table.key.channel(), number), id);
                }
            });
        }
        resent.forEach((publishId, id) -> {
            if (ids.contains(id) && !id.equals(acceptedId(publishId))) {
                visitor.accept(publishId, id);
            }
        });
    }

    boolean hasResent() {
        return !resent.isEmpty();
    }

    int resentCount() {
        return resent.size();
    }

    /** Records a resent publish, and returns the previously recorded id or null. */
    @Nullable
    MessageId recordResent(PublishId publishId, MessageId id) {
        MessageId previousId = resent.put(publishId, id);
        if (resent.size() > MAX_RESENT_ENTRIES) {
            resent.removeOldest();
        }
        return previousId;
    }

    /** Undoes {@link #recordResent}, given its return value. */
    void undoRecordResent(PublishId publishId, @Nullable MessageId previousId) {
        if (previousId == null) {
            resent.remove(publishId);
        } else {
            resent.put(publishId, previousId);
        }
    }

    /** Removes the channel's entries below {@code floor}, its lowest unconfirmed publish number. Called on commit. */
    void trim(PublishId publishId, long floor) {
        DedupeChannel channel = channel(publishId.node(), publishId.boot(), publishId.channel());
        if (channel != null) {
            channel.trim(floor, frozenEpoch);
        }
    }

    /**
     * Called when the closing of a channel is committed. {@code isLost} means that the publisher's node restarted, so
     * another leader may also have accepted the channel's last publishes.
     */
    void closeChannel(ChannelKey key, boolean isLost) {
        DedupeChannel channel = channels.get(key);
        if (channel == null) {
            return;
        }
        if (isLost) {
            channel.forEach((number, id) -> {
                PublishId publishId = new PublishId(key.node(), key.boot(), key.channel(), number);
                if (resent.get(publishId) == null) {
                    recordResent(publishId, id);
                }
            });
        }
        channel.trim(Long.MAX_VALUE, frozenEpoch);
        channel.isClosed = true;
        if (frozenEpoch == 0) {
            channels.remove(key);
            cachedChannel = null;
        }
    }

    /** Removes the entries of dead letters settled in their source queue: those given, and all below {@code floor}. */
    void removeDeadLetters(long source, MessageId floor, IdRangeSet deadLetters) {
        cachedChannel = null;
        channels.values().removeIf(channel -> {
            ChannelKey key = channel.key;
            if (key.node() != PublishId.DEAD_LETTER_NODE || key.boot() != source) {
                return false;
            }
            long epoch = key.channel();
            channel.retainIf(
                    number -> (epoch > floor.epoch() || (epoch == floor.epoch() && number >= floor.index()))
                            && !deadLetters.contains(epoch, number),
                    frozenEpoch);
            return channel.count() == 0;
        });
    }

    /** Returns the number of recorded dead letters from a source queue. */
    int deadLetterCount(long source) {
        int count = 0;
        for (DedupeChannel table : channels.values()) {
            count += table.key.node() == PublishId.DEAD_LETTER_NODE && table.key.boot() == source ? table.count() : 0;
        }
        return count;
    }

    /** Returns the incarnations of the source queues that have recorded dead letters. */
    Set<Long> deadLetterSources() {
        Set<Long> sources = new TreeSet<>();
        channels.keySet().forEach(key -> {
            if (key.node() == PublishId.DEAD_LETTER_NODE) {
                sources.add(key.boot());
            }
        });
        return sources;
    }

    int channelCount() {
        return channels.size();
    }

    /** Visits the channels that are not closed. */
    void forEachOpenChannel(Consumer<ChannelKey> visitor) {
        channels.values().forEach(channel -> {
            if (!channel.isClosed) {
                visitor.accept(channel.key);
            }
        });
    }

    void write(RecordWriter out) {
        out.putByte(previousTables == null ? 0 : 1);
        if (previousTables != null) {
            previousTables.write(out);
        }
        out.putVarint(frozenEpoch);
        out.putVarint(channels.size());
        channels.values().forEach(channel -> channel.write(out));
        writeResent(out, resent);
        out.putRanges(duplicateIds);
    }

    static void writeResent(RecordWriter out, ResentPublishes resent) {
        out.putVarint(resent.size());
        resent.forEach((publishId, id) -> {
            writePublishId(out, publishId);
            out.putId(id);
        });
    }

    static ResentPublishes readResent(RecordReader in) {
        ResentPublishes resent = new ResentPublishes();
        int count = in.getCount();
        for (int i = 0; i < count; i++) {
            PublishId publishId = readPublishId(in);
            resent.put(publishId, in.getId());
        }
        return resent;
    }

    static DedupeTables read(RecordReader in) {
        return read(in, 0);
    }

    /** Reads the tables. {@code depth} is the nesting level of {@link #previousTables}, which must not exceed 1. */
    private static DedupeTables read(RecordReader in, int depth) {
        DedupeTables tables = new DedupeTables();
        if (in.getFlag()) {
            if (depth > 0) {
                throw new CodecException("former tables within former tables");
            }
            tables.previousTables = read(in, depth + 1);
        }
        tables.frozenEpoch = in.getVarint();
        int count = in.getCount();
        for (int i = 0; i < count; i++) {
            DedupeChannel channel = DedupeChannel.read(in);
            tables.channels.put(channel.key, channel);
        }
        tables.resent = readResent(in);
        tables.duplicateIds = in.getRanges();
        return tables;
    }

    static void writePublishId(RecordWriter out, PublishId publishId) {
        out.putVarint(publishId.node());
        out.putVarint(publishId.boot());
        out.putVarint(publishId.channel());
        out.putVarint(publishId.number());
    }

    static PublishId readPublishId(RecordReader in) {
        return new PublishId(in.getInt(), in.getVarint(), in.getVarint(), in.getVarint());
    }
}
