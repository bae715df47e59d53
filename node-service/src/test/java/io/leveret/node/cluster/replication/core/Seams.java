package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.core.LiveMessage;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Gives tests access to the state of a replica, and creates cores with rules turned off. */
public final class Seams {
    private final ProtocolRules rules;

    /**
     * Turns off one rule.
     *
     * @param missing the name of a {@link ProtocolRule}; null leaves all on
     */
    public Seams(@Nullable String missing) {
        rules = missing == null ? ProtocolRules.ALL : allExcept(ProtocolRule.valueOf(missing));
    }

    /** Turns off several rules at once, because some are a second barrier for each other. */
    public Seams(List<String> missing) {
        ProtocolRule[] all = missing.stream().map(ProtocolRule::valueOf).toArray(ProtocolRule[]::new);
        rules = all.length == 0 ? ProtocolRules.ALL : new ProtocolRules(EnumSet.of(all[0], all));
    }

    static ProtocolRules allExcept(ProtocolRule rule) {
        return new ProtocolRules(EnumSet.of(rule));
    }

    /** Whether no rule is turned off. */
    public boolean isWhole() {
        return rules == ProtocolRules.ALL;
    }

    public static List<String> rules() {
        return java.util.Arrays.stream(ProtocolRule.values()).map(Enum::name).toList();
    }

    public ReplicaState state(boolean isDurable) {
        return new ReplicaState(isDurable, rules);
    }

    public LeaderCore leader(
            ReplicaState state,
            ReplicaSet placement,
            LeaderSettings settings,
            LeaderOutput output,
            MetadataProposals metadata) {
        return new LeaderCore(state, placement, settings, output, metadata, rules);
    }

    public MirrorCore mirror(int self, ReplicaMessage.SessionId last, ReplicaState state, ReplicaOutput output) {
        return new MirrorCore(self, last.boot(), last.generation(), last.helloNumber(), state, output, rules);
    }

    public OriginCore origin(ChannelKey channel, long deadlineNanos, OriginOutput output) {
        return new OriginCore(channel, deadlineNanos, output, rules, null);
    }

    public OriginCore origin(ChannelKey channel, DeadLetterSource source, OriginOutput output) {
        return new OriginCore(channel, Long.MAX_VALUE / 4, output, rules, source);
    }

    public static void startMove(PlannedMove move) {
        move.start(0, false);
    }

    public static void advanceMove(PlannedMove move, boolean hasSuccessor) {
        move.advance(0, hasSuccessor);
    }

    /** The number of dead letters of a source that a target remembers. */
    public static int deadLettersKnown(ReplicaState state, long source) {
        return state.dedupe().deadLetterCount(source);
    }

    public static boolean has(ReplicaState state, MessageId event) {
        return state.epochEnds().contains(event);
    }

    public static boolean knows(ReplicaState state, MessageId message) {
        return state.knownIds().contains(message);
    }

    public static IdRangeSet transientDuplicates(ReplicaState state) {
        return state.transientDuplicates();
    }

    public static IdRangeSet duplicates(ReplicaState state) {
        return state.dedupe().duplicateIds();
    }

    public static boolean wasDroppedForKey(ReplicaState state, PublishId publishId) {
        return DedupeTables.DROPPED_FOR_KEY.equals(state.dedupe().resentId(publishId));
    }

    /** Whether the leader holds a message that a mirror is to drop after its merge. */
    public static boolean holdsDeferredDrop(LeaderCore leader, ReplicaState state) {
        for (MirrorSession session : leader.sessions()) {
            IdRangeSet ids = session.deferredDropIds;
            if (!ids.isEmpty() && !state.queue().live().filterPresent(ids).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    public static MessageCopy copy(LiveMessage entry, io.leveret.node.broker.message.Message m) {
        return MessageCopy.of(entry, m);
    }

    /** The ids that are live or settled. */
    public static IdRangeSet known(ReplicaState state) {
        return state.knownIds().copy();
    }

    /** The checkpoint that the journal stores when it removes old records. */
    public static byte[] checkpoint(ReplicaState state) {
        RecordWriter out = new RecordWriter(1024);
        ReplicaCheckpoint.of(state).write(out::putBuffer);
        return out.toByteArray();
    }

    /**
     * The state of a replica after a restart.
     *
     * @param checkpoint null if there is none
     * @param covered how many of the records the checkpoint covers
     * @param records the journal's records; a corrupt one is empty
     */
    public ReplicaState recover(byte @Nullable [] checkpoint, int covered, List<byte[]> records) {
        ReplicaState state = replay(checkpoint, covered, records);
        ReplicaRecovery.finish(state);
        return state;
    }

    private ReplicaState replay(byte @Nullable [] checkpoint, int covered, List<byte[]> records) {
        ReplicaState state = state(true);
        if (checkpoint != null) {
            ReplicaCheckpoint.Restored restored = new ReplicaCheckpoint.Restored(new RecordReader(checkpoint));
            for (int at = 0; at < covered; at++) {
                boolean isCorrupt = records.get(at).length == 0;
                MessageCopy copy = isCorrupt ? null : ReplicaRecordCodec.copyOf(decode(records.get(at)));
                if (copy != null) {
                    restored.supplyPosition(copy.id(), at + 1);
                }
            }
            state = restored.state();
        }
        for (int at = covered; at < records.size(); at++) {
            if (records.get(at).length > 0) {
                ReplicaRecovery.apply(state, decode(records.get(at)), at + 1);
            }
        }
        return state;
    }

    /**
     * Compares a replica with the state in its journal. A restart could find the replica in any of its states, so
     * the two must agree at every moment, except for what a restart loses.
     *
     * @param isLasting whether the journal must record whether an id is live or settled
     * @param isAnswered whether a publish is never resent. Its entry is removed at different times
     * @return the difference, or null
     */
    public @Nullable String differenceFromJournal(
            ReplicaState now,
            byte @Nullable [] checkpoint,
            int covered,
            List<byte[]> records,
            Predicate<MessageId> isLasting,
            Predicate<PublishId> isAnswered) {
        ReplicaState replayed = replay(checkpoint, covered, records);
        replayed.commit(now.baseEnd(), entry -> {}, event -> {});
        MessageId last = new MessageId(Long.MAX_VALUE, Long.MAX_VALUE);
        IdRangeSet forgotten = now.idsLostOnRestart(MessageId.ZERO, last);
        IdRangeSet live = now.liveIds(MessageId.ZERO, last).minus(forgotten);
        if (!live.equals(replayed.liveIds(MessageId.ZERO, last))) {
            return "live is " + live + ", by the journal " + replayed.liveIds(MessageId.ZERO, last);
        }
        IdRangeSet known = now.knownIds().minus(forgotten);
        for (IdRangeSet each :
                List.of(known.minus(replayed.knownIds()), replayed.knownIds().minus(known))) {
            IdRangeSet messages = only(each, isLasting);
            if (!messages.isEmpty()) {
                return "known is " + known + ", by the journal " + replayed.knownIds() + ": differs in " + messages;
            }
        }
        String[] lost = new String[1];
        now.dedupe()
                .forEachOpenChannel(key -> now.dedupe().channel(key).forEach((number, id) -> {
                    PublishId publish = new PublishId(key.node(), key.boot(), key.channel(), number);
                    boolean isNeeded = known.contains(id) && isLasting.test(id) && !isAnswered.test(publish);
                    MessageId found = replayed.dedupe().acceptedId(publish);
                    if (isNeeded && (found == null || !replayed.knownIds().contains(found))) {
                        lost[0] =
                                publish + " is " + id + ", and by the journal a copy of it is not recognised: " + found;
                    }
                }));
        return lost[0];
    }

    /** How many of the records that the replica has appended are on disk. */
    public static long durableCount(ReplicaState state) {
        return state.durableCount();
    }

    /**
     * Compares a replica that was replayed from the journal, perhaps from a checkpoint, with the result of applying all
     * its records. A checkpoint may contain more about transient messages.
     *
     * @param isLasting whether the journal must record whether an id is live or settled
     * @param isAnswered whether a publish is never resent. Its entry is removed at different times
     * @return the difference, or null
     */
    public @Nullable String differenceAfterRestart(
            ReplicaState found, List<byte[]> records, Predicate<MessageId> isLasting, Predicate<PublishId> isAnswered) {
        ReplicaState replayed = recover(null, 0, records);
        // Lost records that end with a purge leave no other trace.
        if (found.end().compareTo(replayed.end()) < 0) {
            return "ends at " + found.end() + ", by its records at " + replayed.end();
        }
        String is = messages(found);
        String should = messages(replayed);
        return is.equals(should)
                ? differenceFromJournal(found, null, 0, records, isLasting, isAnswered)
                : is + ", by its records " + should;
    }

    /** Whether these records lead to exactly the ids that the replica knows, also those that a purge covers. */
    public boolean knowsTheSame(ReplicaState found, List<byte[]> records) {
        return recover(null, 0, records).knownIds().equals(found.knownIds());
    }

    /** The messages with all that is the same on every replica. */
    public static String messages(ReplicaState state) {
        StringBuilder messages = new StringBuilder();
        state.queue()
                .live()
                .forEach(each -> messages.append(each.id())
                        .append(each.isPersistent() ? "p" : "t")
                        .append(each.priority())
                        .append(each.expiresAtMillis() == LiveMessage.NEVER ? "" : "until " + each.expiresAtMillis())
                        .append(' ')
                        .append(each.bodyBytes())
                        .append(' '));
        return messages.toString();
    }

    /**
     * Describes what two replicas at the same position must agree on: the state of each id, and of each publish that
     * may be resent.
     *
     * @param isAnswered whether a publish is never resent. Replicas remove its entry at different times
     */
    public static String account(ReplicaState state, Predicate<PublishId> isAnswered) {
        DedupeTables dedupe = state.dedupe();
        Map<String, String> channels = new TreeMap<>();
        dedupe.forEachOpenChannel(key -> {
            StringBuilder entries = new StringBuilder();
            dedupe.channel(key).forEach((number, id) -> {
                if (!isAnswered.test(new PublishId(key.node(), key.boot(), key.channel(), number))) {
                    entries.append(' ').append(number).append('=').append(id);
                }
            });
            // A merged message opens its channel again where the channel's end was committed sooner. That decides
            // nothing.
            if (dedupe.channel(key).highestNumber > 0 || !entries.isEmpty()) {
                channels.put(key.toString(), dedupe.channel(key).highestNumber + entries.toString());
            }
        });
        return "known " + state.knownIds() + " frozen " + dedupe.frozenEpoch() + " copies " + dedupe.duplicateIds()
                + " " + channels;
    }

    private static IdRangeSet only(IdRangeSet ids, Predicate<MessageId> isWanted) {
        IdRangeSet wanted = new IdRangeSet();
        ids.forEachRange((fromEpoch, fromIndex, toEpoch, toIndex) -> {
            for (long at = Math.max(1, fromIndex); fromEpoch == toEpoch && at <= toIndex; at++) {
                MessageId id = new MessageId(fromEpoch, at);
                if (isWanted.test(id)) {
                    wanted.add(id);
                }
            }
        });
        return wanted;
    }

    private static ReplicaRecord decode(byte[] record) {
        return ReplicaRecordCodec.decode(ByteBuffer.wrap(record));
    }

    public static byte[] encode(ReplicaMessage message) {
        RecordWriter out = new RecordWriter(128);
        ReplicaMessageCodec.encodeToBuffers(message).forEach(out::putBuffer);
        return out.toByteArray();
    }

    /** The bytes of a message on the link between nodes: first its own fields, then header and body. */
    public static byte[] encode(OriginMessage message) {
        ByteBuffer head = OriginMessageCodec.encodeHead(message);
        byte[] header = message instanceof OriginMessage.Publish publish
                ? publish.message().header()
                : new byte[0];
        byte[] body = message instanceof OriginMessage.Publish publish
                ? publish.message().body()
                : new byte[0];
        return ByteBuffer.allocate(head.remaining() + header.length + body.length)
                .put(head)
                .put(header)
                .put(body)
                .array();
    }

    public static String describe(ReplicaState state) {
        return "end " + state.end() + " base " + state.baseEnd() + " live "
                + state.queue().live().ids() + " known " + state.knownIds() + " ends " + state.epochEnds() + " tail "
                + state.tailIds() + " durable " + state.durableEnd();
    }

    /** Begins a freeze, or ends it with epoch 0. */
    public static void setFrozenEpoch(ReplicaState state, long epoch) {
        state.dedupe().freeze(epoch);
    }
}
