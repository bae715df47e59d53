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
 * of all origins; during a freeze also those of its beginning; {@link #RESENT_MAX} resent publishes, of which the
 * oldest go first.
 */
public final class DedupeTables {
    /** Some 15 MB at most. Beyond it a merge may bring a duplicate, but nothing is lost. */
    static final int RESENT_MAX = 100_000;

    private final Map<ChannelKey, DedupeChannel> channels = new HashMap<>();
    private Map<PublishId, MessageId> resent = new LinkedHashMap<>();
    private IdRangeSet copies = new IdRangeSet();
    private long frozenEpoch;
    /** The channel that was asked for last. The publishes of a channel come in batches. */
    private @Nullable DedupeChannel latest;
    /** The replica's own tables from before its cut, until it is in sync. */
    private @Nullable DedupeTables former;

    DedupeTables copy() {
        DedupeTables other = new DedupeTables();
        channels.forEach((key, channel) -> other.channels.put(key, channel.copy()));
        other.resent.putAll(resent);
        other.copies = copies.copy();
        other.frozenEpoch = frozenEpoch;
        return other;
    }

    IdRangeSet copies() {
        return copies;
    }

    long frozenEpoch() {
        return frozenEpoch;
    }

    /**
     * Keeps the replica's own tables beside those that it takes over from its leader. It needs them if it must lead
     * before its messages are compared.
     */
    void keepFormer(DedupeTables before, Predicate<MessageId> isLive) {
        DedupeTables kept = new DedupeTables();
        if (before.former != null) {
            kept.addLive(before.former, isLive, isLive);
        }
        kept.addLive(before, isLive, isLive);
        former = kept.channels.isEmpty() && kept.resent.isEmpty() ? null : kept;
    }

    /** This replica is in sync. The leader's tables are right for all its messages. */
    void forgetFormer() {
        former = null;
    }

    /**
     * Finds messages that this replica has twice, because it was cut and is not in sync yet: live under its own id, and
     * known under the leader's.
     *
     * @return its own ids, which are to be settled
     */
    IdRangeSet duplicates(IdRangeSet known, Predicate<MessageId> isLive) {
        IdRangeSet duplicates = new IdRangeSet();
        if (former != null) {
            for (DedupeChannel each : former.channels.values()) {
                each.forEach((number, id) -> {
                    MessageId here = held(new PublishId(each.key.node(), each.key.boot(), each.key.channel(), number));
                    if (here != null && !here.equals(id) && known.contains(here) && isLive.test(id)) {
                        duplicates.add(id);
                    }
                });
            }
        }
        return duplicates;
    }

    /** This replica leads before it was in sync. Its own earlier tables count again. */
    void recallFormer(IdRangeSet known, Predicate<MessageId> isLive) {
        if (former != null) {
            addLive(former, isLive, known::contains);
            former = null;
        }
    }

    /**
     * Adds the entries of live messages that have no entry here that counts. Settled messages are left out: they may be
     * settled only because the leader has another copy, which may be missing here.
     */
    private void addLive(DedupeTables other, Predicate<MessageId> isLive, Predicate<MessageId> counts) {
        for (DedupeChannel each : other.channels.values()) {
            each.forEach((number, id) -> {
                PublishId origin = new PublishId(each.key.node(), each.key.boot(), each.key.channel(), number);
                MessageId here = held(origin);
                if (isLive.test(id) && (here == null || !counts.test(here))) {
                    DedupeChannel channel = channelOf(origin);
                    channel.put(number, id.epoch(), id.index());
                    channel.highest = Math.max(channel.highest, number);
                }
            });
        }
        other.resent.forEach((origin, id) -> {
            MessageId here = resent.get(origin);
            if (isLive.test(id) && (here == null || !counts.test(here))) {
                noteResent(origin, id);
            }
        });
    }

    void freeze(long epoch) {
        frozenEpoch = epoch;
    }

    /** The state of a freeze, to undo its end. */
    record FreezeState(long epoch, Map<PublishId, MessageId> resent, IdRangeSet copies) {}

    /**
     * Ends the freeze: no abandoned replica can bring a message any more.
     *
     * @return what {@link #refreeze} needs to undo this
     */
    FreezeState thaw() {
        FreezeState before = new FreezeState(frozenEpoch, resent, copies);
        frozenEpoch = 0;
        copies = new IdRangeSet();
        resent = new LinkedHashMap<>();
        return before;
    }

    void refreeze(FreezeState before) {
        frozenEpoch = before.epoch();
        resent = before.resent();
        copies = before.copies();
    }

    /** The end of a freeze is committed. Closed channels that were kept for it go. */
    void dropClosed() {
        if (frozenEpoch == 0) {
            channels.values().removeIf(channel -> channel.isClosed);
            latest = null;
        }
    }

    /**
     * Recovery: adds a publish that only a {@link ReplicaRecord.SettledTransients} names, unless there is an entry for
     * it whose id is known. Any other entry is of an earlier copy, which was undone.
     */
    void remember(PublishId origin, MessageId id, boolean isResent, IdRangeSet known) {
        if (isResent) {
            noteResent(origin, id);
        }
        addMerged(origin, id, known);
        DedupeChannel channel = channelOf(origin);
        channel.highest = Math.max(channel.highest, origin.number());
    }

    @Nullable
    DedupeChannel channel(int node, long boot, long channel) {
        DedupeChannel found = latest;
        if (found != null && found.key.channel() == channel && found.key.node() == node && found.key.boot() == boot) {
            return found;
        }
        found = channels.get(new ChannelKey(node, boot, channel));
        if (found != null) {
            latest = found;
        }
        return found;
    }

    @Nullable
    DedupeChannel channel(ChannelKey key) {
        return channel(key.node(), key.boot(), key.channel());
    }

    private DedupeChannel channelOf(PublishId origin) {
        DedupeChannel found = channel(origin.node(), origin.boot(), origin.channel());
        if (found == null) {
            found = new DedupeChannel(ChannelKey.of(origin));
            channels.put(found.key, found);
            latest = found;
        }
        return found;
    }

    /**
     * Records an accepted publish.
     *
     * @return the highest number before, for {@link #takeBack}; -1 if the channel is new
     */
    long accept(PublishId origin, long epoch, long index) {
        DedupeChannel channel = channelOf(origin);
        long before = channel.count() == 0 && channel.highest == 0 ? -1 : channel.highest;
        channel.put(origin.number(), epoch, index);
        channel.highest = Math.max(before, origin.number());
        return before;
    }

    /** Removes an accepted publish. @param before what {@link #accept} returned */
    void takeBack(PublishId origin, long before) {
        DedupeChannel channel = channel(origin.node(), origin.boot(), origin.channel());
        if (channel == null) {
            return;
        }
        channel.remove(origin.number());
        channel.highest = Math.max(0, before);
        if (before < 0 && channel.count() == 0) {
            channels.remove(channel.key);
            latest = null;
        }
    }

    /**
     * Records the origin of a merged message, unless there is an entry for it whose id is known.
     *
     * @return whether it was added
     */
    boolean addMerged(PublishId origin, MessageId id, IdRangeSet known) {
        DedupeChannel channel = channelOf(origin);
        MessageId here = channel.get(origin.number());
        if (here != null && known.contains(here)) {
            return false;
        }
        channel.put(origin.number(), id.epoch(), id.index());
        return true;
    }

    void removeMerged(PublishId origin) {
        DedupeChannel channel = channel(origin.node(), origin.boot(), origin.channel());
        if (channel != null) {
            channel.remove(origin.number());
            if (channel.count() == 0 && channel.highest == 0) {
                channels.remove(channel.key);
                latest = null;
            }
        }
    }

    /** The id under which the publish was accepted, or null. */
    @Nullable
    MessageId held(PublishId origin) {
        DedupeChannel channel = channel(origin.node(), origin.boot(), origin.channel());
        return channel == null ? null : channel.get(origin.number());
    }

    @Nullable
    MessageId resent(PublishId origin) {
        return resent.get(origin);
    }

    /** Finds the publishes of these messages. This searches all tables, so it is for rare cases. */
    void forEachPublish(IdRangeSet ids, BiConsumer<PublishId, MessageId> visitor) {
        for (DedupeChannel each : channels.values()) {
            each.forEach((number, id) -> {
                if (ids.contains(id)) {
                    visitor.accept(new PublishId(each.key.node(), each.key.boot(), each.key.channel(), number), id);
                }
            });
        }
        resent.forEach((origin, id) -> {
            if (ids.contains(id) && !id.equals(held(origin))) {
                visitor.accept(origin, id);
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
    MessageId noteResent(PublishId origin, MessageId id) {
        MessageId before = resent.put(origin, id);
        if (resent.size() > RESENT_MAX) {
            Iterator<PublishId> oldest = resent.keySet().iterator();
            oldest.next();
            oldest.remove();
        }
        return before;
    }

    /** Undoes {@link #noteResent}. @param before what it returned */
    void unnoteResent(PublishId origin, @Nullable MessageId before) {
        if (before == null) {
            resent.remove(origin);
        } else {
            resent.put(origin, before);
        }
    }

    /** The publish that carried this floor is committed. Older entries of the channel go. */
    void trim(PublishId origin, long floor) {
        DedupeChannel channel = channel(origin.node(), origin.boot(), origin.channel());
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
    void close(ChannelKey key, boolean isLost) {
        DedupeChannel channel = channels.get(key);
        if (channel == null) {
            return;
        }
        if (isLost) {
            channel.forEach((number, id) -> {
                PublishId origin = new PublishId(key.node(), key.boot(), key.channel(), number);
                if (!resent.containsKey(origin)) {
                    noteResent(origin, id);
                }
            });
        }
        channel.trim(Long.MAX_VALUE, frozenEpoch);
        channel.isClosed = true;
        if (frozenEpoch == 0) {
            channels.remove(key);
            latest = null;
        }
    }

    /** Dead letters have left their source for good: those named, and all older than the floor. That is committed. */
    void forgetDeadLetters(long source, MessageId floor, IdRangeSet deadLetters) {
        latest = null;
        channels.values().removeIf(channel -> {
            ChannelKey key = channel.key;
            if (key.node() != PublishId.LETTER || key.boot() != source) {
                return false;
            }
            long epoch = key.channel();
            channel.keep(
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
            count += channel.key.node() == PublishId.LETTER && channel.key.boot() == source ? channel.count() : 0;
        }
        return count;
    }

    /** The incarnations of the queues whose dead letters are remembered. */
    Set<Long> deadLetterSources() {
        Set<Long> sources = new TreeSet<>();
        channels.keySet().forEach(key -> {
            if (key.node() == PublishId.LETTER) {
                sources.add(key.boot());
            }
        });
        return sources;
    }

    int channelCount() {
        return channels.size();
    }

    /** Shows the channels that are not closed. */
    void forEachOpen(Consumer<ChannelKey> visitor) {
        channels.values().forEach(channel -> {
            if (!channel.isClosed) {
                visitor.accept(channel.key);
            }
        });
    }

    void write(RecordWriter out) {
        out.putByte(former == null ? 0 : 1);
        if (former != null) {
            former.write(out);
        }
        out.putVar(frozenEpoch);
        out.putVar(channels.size());
        channels.values().forEach(channel -> channel.write(out));
        writeResent(out, resent);
        out.putRuns(copies);
    }

    static void writeResent(RecordWriter out, Map<PublishId, MessageId> resent) {
        out.putVar(resent.size());
        resent.forEach((origin, id) -> {
            writeOrigin(out, origin);
            out.putId(id);
        });
    }

    static Map<PublishId, MessageId> readResent(RecordReader in) {
        Map<PublishId, MessageId> resent = new LinkedHashMap<>();
        int count = in.getCount();
        for (int at = 0; at < count; at++) {
            PublishId origin = readOrigin(in);
            resent.put(origin, in.getId());
        }
        return resent;
    }

    static DedupeTables read(RecordReader in) {
        return read(in, 0);
    }

    /** Former tables have no former tables. */
    private static DedupeTables read(RecordReader in, int depth) {
        DedupeTables dedupe = new DedupeTables();
        if (in.getFlag()) {
            if (depth > 0) {
                throw new CodecException("former tables within former tables");
            }
            dedupe.former = read(in, depth + 1);
        }
        dedupe.frozenEpoch = in.getVar();
        int count = in.getCount();
        for (int at = 0; at < count; at++) {
            DedupeChannel channel = DedupeChannel.read(in);
            dedupe.channels.put(channel.key, channel);
        }
        dedupe.resent = readResent(in);
        dedupe.copies = in.getRuns();
        return dedupe;
    }

    static void writeOrigin(RecordWriter out, PublishId origin) {
        out.putVar(origin.node());
        out.putVar(origin.boot());
        out.putVar(origin.channel());
        out.putVar(origin.number());
    }

    static PublishId readOrigin(RecordReader in) {
        return new PublishId(in.getInt(), in.getVar(), in.getVar(), in.getVar());
    }
}
