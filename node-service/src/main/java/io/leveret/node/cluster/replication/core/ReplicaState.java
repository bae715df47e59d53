package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueState;
import io.leveret.node.cluster.replication.core.ReplicaRecord.Event;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of one replica of a queue, the leader's or a mirror's. It is the result of {@link ReplicaRecord}s in their
 * order. The terms are explained in docs/internals/replication.md, "The log and the state of a replica".
 *
 * <pre>
 * live     the messages in the queue
 * known    the ids that are live or settled; any other id is unknown
 * ends     for each epoch the last event that was applied
 * dedupe   the publishes that were accepted
 * tail     the events that are not known to be committed, newest last, each with what undoes it
 * base     the state without the tail; it is never undone
 *
 * apply ──► tail ──commit(point)──► base        tail ──truncate(point)──► undone, newest first
 * </pre>
 *
 * <b>A restart finds the state of one earlier moment, without the transient messages.</b> The event that published a
 * transient message is not journalled. The records that name the message later are: Settled, Purged, Cut,
 * SettledElsewhere. So after a restart a transient message that was live is unknown, and one that was settled is known.
 * {@code ends} and {@code dedupe} may lack the last transient messages. That does no harm: a restarted replica is not a
 * member, so its messages are compared by id, and publishes that it does not hold are accepted again in their order.
 *
 * <p>The id of every event counts as known, also if the event published no message. Otherwise each settle would leave a
 * gap in the set. Events that only make the replica forget something (a floor, the end of a channel, a thaw) take
 * effect when they are committed, and need no undo.
 *
 * <p>Owned by the queue's executor. Bound of the tail: connections may have only so many publishes unanswered, and each
 * message is settled once.
 */
public final class ReplicaState {
    /**
     * The journal gets a {@link ReplicaRecord.Committed} after so many committed events. A restart keeps about so many
     * committed events in its tail. One small record for a thousand others costs next to nothing.
     */
    static final int COMMITS_PER_RECORD = 1024;

    private final QueueState queue = new QueueState();
    private final LiveMessages live = queue.live();
    private final boolean isDurable;
    private final ProtocolRules rules;
    private final IdRangeSet known;
    private IdRangeSet transientDuplicates = new IdRangeSet();
    private final ArrayDeque<TailEvent> tail = new ArrayDeque<>();
    private final DurabilityTracker disk = new DurabilityTracker();
    final AutoResyncMirrors left = new AutoResyncMirrors();
    private EpochEndIndexes ends;
    private DedupeTables dedupe;
    private MessageId end;
    private MessageId baseEnd;
    /** Events committed since the journal was told. */
    private int unrecordedCommits;

    private ReplicaRecord.@Nullable MoveAnnounced lastMove;

    /** An empty replica. @param isDurable whether the queue is durable; if not, nothing of it is journalled */
    public ReplicaState(boolean isDurable) {
        this(isDurable, ProtocolRules.ALL);
    }

    ReplicaState(boolean isDurable, ProtocolRules rules) {
        this(
                isDurable,
                rules,
                MessageId.ZERO,
                MessageId.ZERO,
                new EpochEndIndexes(),
                new IdRangeSet(),
                new DedupeTables());
    }

    /** A state that {@link ReplicaCheckpoint} reads back and then gives its messages and its tail. */
    ReplicaState(
            boolean isDurable,
            ProtocolRules rules,
            MessageId end,
            MessageId baseEnd,
            EpochEndIndexes ends,
            IdRangeSet known,
            DedupeTables dedupe) {
        this.isDurable = isDurable;
        this.rules = rules;
        this.end = end;
        this.baseEnd = baseEnd;
        this.ends = ends;
        this.known = known;
        this.dedupe = dedupe;
    }

    /** The messages of the queue, as the broker uses them. */
    public QueueState queue() {
        return queue;
    }

    public boolean isDurable() {
        return isDurable;
    }

    /** The last event that was applied. */
    public MessageId end() {
        return end;
    }

    /** The last event that is known to be committed. */
    public MessageId baseEnd() {
        return baseEnd;
    }

    /** The first {@code count} records that went to {@link ReplicaOutput#append} are on disk. */
    public void durable(long count) {
        disk.durable(count);
    }

    /** How many records went to {@link ReplicaOutput#append}. */
    public long appendedCount() {
        return disk.count();
    }

    ProtocolRules rules() {
        return rules;
    }

    public IdRangeSet known() {
        return known;
    }

    EpochEndIndexes ends() {
        return ends;
    }

    DedupeTables dedupe() {
        return dedupe;
    }

    /**
     * How many messages this replica knows that it lacks: the gaps that its last comparison left. Those that were published
     * after it lost its leader are not among them.
     */
    public long gaps() {
        return ends.ids().minus(known).size();
    }

    /** The last event on this disk. */
    public MessageId durableEnd() {
        return disk.end(end);
    }

    long durableCount() {
        return disk.durableCount();
    }

    /** The last announcement of a planned move, or null. */
    ReplicaRecord.@Nullable MoveAnnounced lastMove() {
        return lastMove;
    }

    /** The events that are not known to be committed, oldest first. */
    public ArrayDeque<TailEvent> tail() {
        return tail;
    }

    public int tailEvents() {
        return tail.size();
    }

    /** The ids of the events in the tail. */
    IdRangeSet tailIds() {
        IdRangeSet ids = new IdRangeSet();
        for (TailEvent each : tail) {
            ids.add(each.event.id());
        }
        return ids;
    }

    /** Shows the events of the tail after the point, oldest first. */
    void forEachAfter(MessageId point, Consumer<Event> visitor) {
        for (TailEvent each : tail) {
            if (each.event.id().compareTo(point) > 0) {
                visitor.accept(each.event);
            }
        }
    }

    /**
     * Appends a record that was just applied to the journal, unless a restart has no use for it.
     *
     * @param endBefore the last event before the record was applied
     */
    public void journal(ReplicaRecord record, MessageId endBefore, ReplicaOutput output) {
        if (!isDurable || !JournalRecordFilter.isLasting(record)) {
            return;
        }
        if (unrecordedCommits >= COMMITS_PER_RECORD) {
            unrecordedCommits = 0;
            append(new ReplicaRecord.Committed(baseEnd), endBefore, output);
        }
        TailEvent last = tail.peekLast();
        if (last != null && !last.removed.isEmpty() && !last.isJournalled) {
            last.isJournalled = true;
            ReplicaRecord.SettledTransients transients = JournalRecordFilter.settledTransients(last, dedupe);
            if (transients != null) {
                append(transients, endBefore, output);
            }
        }
        append(record, endBefore, output);
    }

    private void append(ReplicaRecord record, MessageId endBefore, ReplicaOutput output) {
        disk.appended(endBefore.epoch(), endBefore.index());
        output.append(record);
    }

    /** Applies the next event. */
    public void apply(Event event) {
        MessageId id = event.id();
        TailEvent entry = new TailEvent(event);
        if (event instanceof ReplicaRecord.Queued queued) {
            applyQueued(entry, id, queued.event());
        } else if (event instanceof ReplicaRecord.Purged purged) {
            queue.apply(purged.event(), id, entry::addRemoved);
            IdRangeSet lower = IdRangeSet.range(MessageId.ZERO, id);
            lower.removeAll(purged.kept());
            learn(entry, lower);
        } else if (event instanceof ReplicaRecord.Merged merged) {
            applyMerged(entry, merged);
        } else if (event instanceof ReplicaRecord.SettledElsewhere settled) {
            learn(entry, settled.ids());
        } else if (event instanceof ReplicaRecord.TransientDuplicates duplicates) {
            learn(entry, duplicates.ids());
            transientDuplicates.addAll(entry.learned == null ? new IdRangeSet() : entry.learned);
        } else if (event instanceof ReplicaRecord.Resent resent) {
            noteResent(entry, resent.origin(), resent.held());
        } else if (event instanceof ReplicaRecord.Freeze freeze && rules.has(ProtocolRule.FREEZE_STOPS_TRIMMING)) {
            dedupe.recallFormer(known, live::contains);
            dedupe.freeze(freeze.lossyEpoch());
        } else if (event instanceof ReplicaRecord.Thaw) {
            entry.frozen = dedupe.thaw();
        } else if (event instanceof ReplicaRecord.MoveAnnounced said) {
            lastMove = said;
        }
        known.add(id.epoch(), id.index());
        ends.set(id.epoch(), id.index());
        end = id;
        tail.add(entry);
    }

    private void applyQueued(TailEvent entry, MessageId id, QueueEvent event) {
        if (event instanceof QueueEvent.Published published) {
            live.add(LiveMessage.of(id, published));
            PublishId origin = published.origin();
            if (origin != null) {
                entry.highestBefore = dedupe.accept(origin, id.epoch(), id.index());
                if (published.isResent()) {
                    noteResent(entry, origin, id);
                }
            }
            return;
        }
        queue.apply(event, id, entry::addRemoved);
        if (event instanceof QueueEvent.Settled settled) {
            learnSettled(entry, settled.ids());
            if (settled.why() == QueueEvent.Reason.DUPLICATE) {
                dedupe.copies().addAll(settled.ids());
            }
        }
    }

    private void learnSettled(TailEvent entry, IdRangeSet ids) {
        for (int run = 0; run < ids.runCount(); run++) {
            if (!known.containsRange(ids.epoch(run), ids.firstIndex(run), ids.lastIndex(run))) {
                if (rules.has(ProtocolRule.SETTLED_MARKS_KNOWN)) {
                    learn(entry, ids);
                }
                return;
            }
        }
        if (!rules.has(ProtocolRule.DEDUPE_REMEMBERS_SETTLED)) {
            for (LiveMessage each : entry.removed) {
                Message message = each.message();
                if (message != null && message.origin() != null) {
                    dedupe.takeBack(message.origin(), message.origin().number() - 1);
                }
            }
        }
    }

    private void applyMerged(TailEvent entry, ReplicaRecord.Merged merged) {
        MessageCopy copy = merged.copy();
        if (!merged.isFromActive() && known.contains(copy.id()) && rules.has(ProtocolRule.MERGE_SKIPS_KNOWN)) {
            return;
        }
        entry.isMergedIn = live.add(copy.entry(true));
        learn(entry, IdRangeSet.of(copy.id()));
        PublishId origin = copy.origin();
        entry.isOriginAdded = origin != null && dedupe.addMerged(origin, copy.id(), known);
    }

    private void learn(TailEvent entry, IdRangeSet ids) {
        IdRangeSet fresh = ids.minus(known);
        if (!fresh.isEmpty()) {
            known.addAll(fresh);
            entry.learned = fresh;
        }
    }

    private void noteResent(TailEvent entry, PublishId origin, MessageId held) {
        if (rules.has(ProtocolRule.RESENT_IS_REMEMBERED)) {
            entry.resentBefore = dedupe.noteResent(origin, held);
            entry.hasResent = true;
        }
    }

    /**
     * Everything up to the point is committed.
     *
     * @param released gets each message that cannot come back by a truncation any more
     * @param committed gets each event that became base
     */
    void commit(MessageId point, Consumer<LiveMessage> released, Consumer<Event> committed) {
        TailEvent first = tail.peekFirst();
        while (first != null && first.event.id().compareTo(point) <= 0) {
            tail.removeFirst();
            baseEnd = first.event.id();
            unrecordedCommits++;
            settle(first, released);
            committed.accept(first.event);
            first = tail.peekFirst();
        }
        if (tail.isEmpty()) {
            baseEnd = end;
        }
    }

    private void settle(TailEvent entry, Consumer<LiveMessage> released) {
        for (LiveMessage each : entry.removed) {
            released.accept(each);
        }
        entry.forgetIn(dedupe);
        if (entry.event instanceof ReplicaRecord.Thaw) {
            transientDuplicates.removeRange(MessageId.ZERO, entry.event.id());
        }
    }

    /**
     * The dedupe tables for a replica that is cut. They are without what the tail makes a replica forget: the tail
     * becomes base there, so that the replica never hears of its commit.
     */
    DedupeTables dedupeForCut() {
        DedupeTables copy = dedupe.copy();
        tail.forEach(each -> each.forgetIn(copy));
        return copy;
    }

    /**
     * Undoes all events after the point, newest first.
     *
     * @param released gets the messages that these events had published
     */
    public void truncate(MessageId point, Consumer<LiveMessage> released) {
        TailEvent last = tail.peekLast();
        while (last != null && last.event.id().compareTo(point) > 0) {
            tail.removeLast();
            undo(last, released);
            last = tail.peekLast();
        }
        ends.truncate(point);
        end = ends.last();
        if (baseEnd.compareTo(end) > 0) {
            baseEnd = end;
        }
    }

    private void undo(TailEvent entry, Consumer<LiveMessage> released) {
        MessageId id = entry.event.id();
        lastMove = entry.event instanceof ReplicaRecord.MoveAnnounced ? null : lastMove;
        if (entry.event instanceof ReplicaRecord.Queued queued
                && queued.event() instanceof QueueEvent.Published published) {
            release(live.remove(id), released);
            if (published.origin() != null && rules.has(ProtocolRule.DEDUPE_ROLLS_BACK)) {
                dedupe.takeBack(published.origin(), entry.highestBefore);
            }
            undoResent(entry, published.origin());
        } else if (entry.event instanceof ReplicaRecord.Merged merged && entry.isMergedIn) {
            release(live.remove(merged.copy().id()), released);
            if (entry.isOriginAdded && merged.copy().origin() != null) {
                dedupe.removeMerged(merged.copy().origin());
            }
        } else if (entry.event instanceof ReplicaRecord.Resent resent) {
            undoResent(entry, resent.origin());
        } else if (entry.frozen != null) {
            dedupe.refreeze(entry.frozen);
        } else if (entry.event instanceof ReplicaRecord.Queued queued
                && queued.event() instanceof QueueEvent.Settled settled
                && settled.why() == QueueEvent.Reason.DUPLICATE) {
            dedupe.copies().removeAll(settled.ids());
        }
        if (rules.has(ProtocolRule.TRUNCATION_UNDOES_SETTLES)) {
            entry.removed.forEach(live::add);
        }
        if (entry.learned != null) {
            known.removeAll(entry.learned);
            transientDuplicates.removeAll(entry.learned);
        }
        known.remove(id);
    }

    private void undoResent(TailEvent entry, @Nullable PublishId origin) {
        if (entry.hasResent && origin != null) {
            dedupe.unnoteResent(origin, entry.resentBefore);
        }
    }

    private static void release(@Nullable LiveMessage entry, Consumer<LiveMessage> released) {
        if (entry != null) {
            released.accept(entry);
        }
    }

    /** Messages up to this id were found, and nothing of the events that published the last ones. */
    void raiseEnd(MessageId id) {
        ends.set(id.epoch(), id.index());
        end = id;
        baseEnd = id;
    }

    // ---- cut, compare, backfill

    /** Everything that the replica holds becomes base. The next event is the one after the leader's end. */
    void beginCut(ReplicaRecord.CutBegun cut, Consumer<LiveMessage> released) {
        for (TailEvent each : tail) {
            each.removed.forEach(released);
        }
        tail.clear();
        unrecordedCommits = 0;
        ends = cut.ends().copy();
        DedupeTables before = dedupe;
        dedupe = cut.dedupe().copy();
        dedupe.keepFormer(before, live::contains);
        end = cut.end();
        baseEnd = end;
        lastMove = null;
    }

    /** Applies the result of comparing a range of ids with the leader. The range of a mere drop is empty. */
    void cut(ReplicaRecord.Cut cut, Consumer<LiveMessage> released) {
        live.removeAll(cut.drop(), released);
        if (cut.from().compareTo(cut.to()) <= 0) {
            known.removeAll(IdRangeSet.range(cut.from(), cut.to()));
            known.addAll(liveIds(cut.from(), cut.to()));
        }
        known.addAll(cut.known());
    }

    /**
     * Adds a message that this replica lacked. If an event of the tail has settled the message already, the message is
     * kept with that event, which may be undone.
     *
     * @return false if the message is settled for good, and not needed
     */
    public boolean backfill(MessageCopy copy) {
        if (!known.contains(copy.id()) || !rules.has(ProtocolRule.BACKFILL_SKIPS_KNOWN)) {
            known.add(copy.id());
            return live.add(copy.entry(false));
        }
        LiveMessage entry = copy.entry(false);
        for (Iterator<TailEvent> newestFirst = tail.descendingIterator(); newestFirst.hasNext(); ) {
            if (newestFirst.next().keep(entry)) {
                return true;
            }
        }
        return false;
    }

    /** The ids from..to that are live. */
    public IdRangeSet liveIds(MessageId from, MessageId to) {
        return live.runs(from, to);
    }

    /** Ids that are known only as long as this replica holds a transient duplicate of them. */
    IdRangeSet transientDuplicates() {
        return transientDuplicates;
    }

    /** The ids from..to that a restart forgets: live transient messages, and ids known only by duplicates of them. */
    IdRangeSet forgottenByRestart(MessageId from, MessageId to) {
        IdRangeSet ids = transientDuplicates.within(from, to);
        if (live.persistentCount() < live.count()) {
            live.forEach(entry -> {
                boolean isInside = entry.id().compareTo(from) >= 0 && entry.id().compareTo(to) <= 0;
                if (isInside && !entry.isPersistent()) {
                    ids.add(entry.id());
                }
            });
        }
        return ids;
    }

    /** Takes over the leader's ids that are known only by a transient duplicate. */
    void transientDuplicates(IdRangeSet ofLeader) {
        transientDuplicates = ofLeader;
    }
}
