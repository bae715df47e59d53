package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which publishes a queue has accepted, to recognise copies: see docs/internals/replication.md, "Copies of a
 * publish". Part of the replicated state.
 *
 * <pre>
 * channels  for each channel the highest number, and number → id of the publishes that its origin may send again
 * freeze    entries with an id older than this epoch stay, because an abandoned replica may have a duplicate
 * resent    origin → id of the publishes that came more than once, because another replica may have a duplicate
 * copies    ids that are known only because another copy of their publish is here: nobody settled them
 * </pre>
 *
 * A dead letter is recorded by its source in place of a channel. Dead letters come in any order, and are forgotten when
 * their source says so.
 *
 * <p>An entry counts only while the replica knows its id; the caller must check that. Bounds: the unanswered publishes
 * of all origins; during a freeze also those of its beginning; {@link #MAX_RESENT_ENTRIES} resent publishes, of which the
 * oldest go first.
 */
public final class DedupeTables {
    /** Some 15 MB at most. Beyond it a merge may bring a duplicate, but nothing is lost. */
    static final int MAX_RESENT_ENTRIES = 100_000;

    private final Map<ChannelKey, DedupeChannel> channels = new HashMap<>();
    private Map<PublishId, MessageId> resent = new LinkedHashMap<>();
    private IdRangeSet duplicateIds = new IdRangeSet();
    private long frozenEpoch;
    /** The channel that was asked for last. The publishes of a channel come in batches. */
    private @Nullable DedupeChannel cachedChannel;
    /** The replica's own tables from before its cut, until it is in sync. */
    private @Nullable DedupeTables previousTables;

    DedupeTables copy() {
        DedupeTables other = new DedupeTables();
        channels.forEach((key, channel) -> other.channels.put(key, channel.copy()));
        other.resent.putAll(resent);
        other.duplicateIds = duplicateIds.copy();
        other.frozenEpoch = frozenEpoch;
        return other;
    }

    IdRangeSet duplicateIds() {
        return duplicateIds;
    }

    long frozenEpoch() {
        return frozenEpoch;
    }

    /**
     * Keeps the replica's own tables beside those that it takes over from its leader. It needs them if it must lead
     * before its messages are compared.
     */
    void retainPrevious(DedupeTables oldTables, Predicate<MessageId> isLive) {
        DedupeTables retained = new DedupeTables();
        if (oldTables.previousTables != null) {
            retained.addLiveEntries(oldTables.previousTables, isLive, isLive);
        }
        retained.addLiveEntries(oldTables, isLive, isLive);
        previousTables = retained.channels.isEmpty() && retained.resent.isEmpty() ? null : retained;
    }

    /** This replica is in sync. The leader's tables are right for all its messages. */
    void discardPrevious() {
        previousTables = null;
    }

    /**
     * Finds messages that this replica has twice, because it was cut and is not in sync yet: live under its own id, and
     * known under the leader's.
     *
     * @return its own ids, which are to be settled
     */
    IdRangeSet findDuplicates(IdRangeSet knownIds, Predicate<MessageId> isLive) {
        IdRangeSet duplicates = new IdRangeSet();
        if (previousTables != null) {
            for (DedupeChannel channel : previousTables.channels.values()) {
                channel.forEach((number, id) -> {
                    MessageId existingId = acceptedId(
                            new PublishId(channel.key.node(), channel.key.boot(), channel.key.channel(), number));
                    if (existingId != null
                            && !existingId.equals(id)
                            && knownIds.contains(existingId)
                            && isLive.test(id)) {
                        duplicates.add(id);
                    }
                });
            }
        }
        return duplicates;
    }

    /** This replica leads before it was in sync. Its own earlier tables count again. */
    void restorePrevious(IdRangeSet knownIds, Predicate<MessageId> isLive) {
        if (previousTables != null) {
            addLiveEntries(previousTables, isLive, knownIds::contains);
            previousTables = null;
        }
    }

    /**
     * Adds the entries of live messages that have no entry here that counts. Settled messages are left out: they may be
     * settled only because the leader has another copy, which may be missing here.
     */
    private void addLiveEntries(DedupeTables other, Predicate<MessageId> isLive, Predicate<MessageId> isValid) {
        for (DedupeChannel each : other.channels.values()) {
            each.forEach((number, id) -> {
                PublishId publishId = new PublishId(each.key.node(), each.key.boot(), each.key.channel(), number);
                MessageId existingId = acceptedId(publishId);
                if (isLive.test(id) && (existingId == null || !isValid.test(existingId))) {
                    DedupeChannel channel = getOrCreateChannel(publishId);
                    channel.put(number, id.epoch(), id.index());
                    channel.highestNumber = Math.max(channel.highestNumber, number);
                }
            });
        }
        other.resent.forEach((publishId, id) -> {
            MessageId existingId = resent.get(publishId);
            if (isLive.test(id) && (existingId == null || !isValid.test(existingId))) {
                recordResent(publishId, id);
            }
        });
    }

    void freeze(long epoch) {
        frozenEpoch = epoch;
    }

    /** The state of a freeze, to undo its end. */
    record FreezeState(long epoch, Map<PublishId, MessageId> resent, IdRangeSet duplicateIds) {}

    /**
     * Ends the freeze: no abandoned replica can bring a message any more.
     *
     * @return what {@link #undoThaw} needs to undo this
     */
    FreezeState thaw() {
        FreezeState freezeState = new FreezeState(frozenEpoch, resent, duplicateIds);
        frozenEpoch = 0;
        duplicateIds = new IdRangeSet();
        resent = new LinkedHashMap<>();
        return freezeState;
    }

    void undoThaw(FreezeState freezeState) {
        frozenEpoch = freezeState.epoch();
        resent = freezeState.resent();
        duplicateIds = freezeState.duplicateIds();
    }

    /** The end of a freeze is committed. Closed channels that were kept for it go. */
    void removeClosedChannels() {
        if (frozenEpoch == 0) {
            channels.values().removeIf(channel -> channel.isClosed);
            cachedChannel = null;
        }
    }

    /**
     * Recovery: adds a publish that only a {@link ReplicaRecord.SettledTransients} names, unless there is an entry for
     * it whose id is known. Any other entry is of an earlier copy, which was undone.
     */
    void addRecovered(PublishId publishId, MessageId id, boolean isResent, IdRangeSet knownIds) {
        if (isResent) {
            recordResent(publishId, id);
        }
        addMerged(publishId, id, knownIds);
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

    /**
     * Records an accepted publish.
     *
     * @return the highest number before, for {@link #undoAccept}; -1 if the channel is new
     */
    long accept(PublishId publishId, long epoch, long index) {
        DedupeChannel channel = getOrCreateChannel(publishId);
        long previousHighest = channel.count() == 0 && channel.highestNumber == 0 ? -1 : channel.highestNumber;
        channel.put(publishId.number(), epoch, index);
        channel.highestNumber = Math.max(previousHighest, publishId.number());
        return previousHighest;
    }

    /** Removes an accepted publish. @param previousHighest what {@link #accept} returned */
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

    /**
     * Records the origin of a merged message, unless there is an entry for it whose id is known.
     *
     * @return whether it was added
     */
    boolean addMerged(PublishId publishId, MessageId id, IdRangeSet knownIds) {
        DedupeChannel channel = getOrCreateChannel(publishId);
        MessageId existingId = channel.get(publishId.number());
        if (existingId != null && knownIds.contains(existingId)) {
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

    /** The id under which the publish was accepted, or null. */
    @Nullable
    MessageId acceptedId(PublishId publishId) {
        DedupeChannel channel = channel(publishId.node(), publishId.boot(), publishId.channel());
        return channel == null ? null : channel.get(publishId.number());
    }

    @Nullable
    MessageId resentId(PublishId publishId) {
        return resent.get(publishId);
    }

    /** Finds the publishes of these messages. This searches all tables, so it is for rare cases. */
    void forEachPublish(IdRangeSet ids, BiConsumer<PublishId, MessageId> visitor) {
        for (DedupeChannel channel : channels.values()) {
            channel.forEach((number, id) -> {
                if (ids.contains(id)) {
                    visitor.accept(
                            new PublishId(channel.key.node(), channel.key.boot(), channel.key.channel(), number), id);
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

    /** @return what was noted for the origin before, or null */
    @Nullable
    MessageId recordResent(PublishId publishId, MessageId id) {
        MessageId previousId = resent.put(publishId, id);
        if (resent.size() > MAX_RESENT_ENTRIES) {
            Iterator<PublishId> oldest = resent.keySet().iterator();
            oldest.next();
            oldest.remove();
        }
        return previousId;
    }

    /** Undoes {@link #recordResent}. @param previousId what it returned */
    void undoRecordResent(PublishId publishId, @Nullable MessageId previousId) {
        if (previousId == null) {
            resent.remove(publishId);
        } else {
            resent.put(publishId, previousId);
        }
    }

    /** The publish that carried this floor is committed. Older entries of the channel go. */
    void trim(PublishId publishId, long floor) {
        DedupeChannel channel = channel(publishId.node(), publishId.boot(), publishId.channel());
        if (channel != null) {
            channel.trim(floor, frozenEpoch);
        }
    }

    /**
     * The end of a channel is committed.
     *
     * @param isLost whether its node restarted: its last publishes may have reached another leader, too, so that
     *     duplicates may exist
     */
    void closeChannel(ChannelKey key, boolean isLost) {
        DedupeChannel channel = channels.get(key);
        if (channel == null) {
            return;
        }
        if (isLost) {
            channel.forEach((number, id) -> {
                PublishId publishId = new PublishId(key.node(), key.boot(), key.channel(), number);
                if (!resent.containsKey(publishId)) {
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

    /** Dead letters have left their source for good: those named, and all older than the floor. That is committed. */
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

    /** How many dead letters of a queue are remembered. */
    int deadLetterCount(long source) {
        int count = 0;
        for (DedupeChannel channel : channels.values()) {
            count += channel.key.node() == PublishId.DEAD_LETTER_NODE && channel.key.boot() == source
                    ? channel.count()
                    : 0;
        }
        return count;
    }

    /** The incarnations of the queues whose dead letters are remembered. */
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

    /** Shows the channels that are not closed. */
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

    static void writeResent(RecordWriter out, Map<PublishId, MessageId> resent) {
        out.putVarint(resent.size());
        resent.forEach((publishId, id) -> {
            writePublishId(out, publishId);
            out.putId(id);
        });
    }

    static Map<PublishId, MessageId> readResent(RecordReader in) {
        Map<PublishId, MessageId> resent = new LinkedHashMap<>();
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

    /** Former tables have no former tables. */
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
