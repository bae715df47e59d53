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
 * {@code epochEnds} and {@code dedupeTables} may lack the last transient messages. That does no harm: a restarted replica is not a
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
    static final int COMMIT_RECORD_INTERVAL = 1024;

    private final QueueState queue = new QueueState();
    private final LiveMessages live = queue.live();
    private final boolean isDurable;
    private final ProtocolRules rules;
    private final IdRangeSet knownIds;
    private IdRangeSet transientDuplicates = new IdRangeSet();
    private final ArrayDeque<TailEvent> tail = new ArrayDeque<>();
    private final DurabilityTracker durabilityTracker = new DurabilityTracker();
    final AutoResyncMirrors autoResyncMirrors = new AutoResyncMirrors();
    private EpochEndIndexes epochEnds;
    private DedupeTables dedupeTables;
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
            EpochEndIndexes epochEnds,
            IdRangeSet knownIds,
            DedupeTables dedupeTables) {
        this.isDurable = isDurable;
        this.rules = rules;
        this.end = end;
        this.baseEnd = baseEnd;
        this.epochEnds = epochEnds;
        this.knownIds = knownIds;
        this.dedupeTables = dedupeTables;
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
    public void markDurable(long count) {
        durabilityTracker.markDurable(count);
    }

    /** How many records went to {@link ReplicaOutput#append}. */
    public long appendedCount() {
        return durabilityTracker.appendedCount();
    }

    ProtocolRules rules() {
        return rules;
    }

    public IdRangeSet knownIds() {
        return knownIds;
    }

    EpochEndIndexes epochEnds() {
        return epochEnds;
    }

    DedupeTables dedupeTables() {
        return dedupeTables;
    }

    /**
     * How many messages this replica knows that it lacks: the gaps that its last comparison left. Those that were published
     * after it lost its leader are not among them.
     */
    public long missingCount() {
        return epochEnds.ids().minus(knownIds).size();
    }

    /** The last event on this disk. */
    public MessageId durableEnd() {
        return durabilityTracker.durableEnd(end);
    }

    long durableCount() {
        return durabilityTracker.durableCount();
    }

    /** The last announcement of a planned move, or null. */
    ReplicaRecord.@Nullable MoveAnnounced lastMove() {
        return lastMove;
    }

    /** The events that are not known to be committed, oldest first. */
    public ArrayDeque<TailEvent> tail() {
        return tail;
    }

    public int tailSize() {
        return tail.size();
    }

    /** The ids of the events in the tail. */
    IdRangeSet tailIds() {
        IdRangeSet ids = new IdRangeSet();
        for (TailEvent event : tail) {
            ids.add(event.event.id());
        }
        return ids;
    }

    /** Shows the events of the tail after the point, oldest first. */
    void forEachAfter(MessageId after, Consumer<Event> visitor) {
        for (TailEvent event : tail) {
            if (event.event.id().compareTo(after) > 0) {
                visitor.accept(event.event);
            }
        }
    }

    /**
     * Appends a record that was just applied to the journal, unless a restart has no use for it.
     *
     * @param previousEnd the last event before the record was applied
     */
    public void writeToJournal(ReplicaRecord record, MessageId previousEnd, ReplicaOutput output) {
        if (!isDurable || !JournalRecordFilter.shouldJournal(record)) {
            return;
        }
        if (unrecordedCommits >= COMMIT_RECORD_INTERVAL) {
            unrecordedCommits = 0;
            append(new ReplicaRecord.Committed(baseEnd), previousEnd, output);
        }
        TailEvent last = tail.peekLast();
        if (last != null && !last.removed.isEmpty() && !last.isJournalled) {
            last.isJournalled = true;
            ReplicaRecord.SettledTransients transients =
                    JournalRecordFilter.collectSettledTransients(last, dedupeTables);
            if (transients != null) {
                append(transients, previousEnd, output);
            }
        }
        append(record, previousEnd, output);
    }

    private void append(ReplicaRecord record, MessageId previousEnd, ReplicaOutput output) {
        durabilityTracker.onAppended(previousEnd.epoch(), previousEnd.index());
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
            IdRangeSet purgedIds = IdRangeSet.range(MessageId.ZERO, id);
            purgedIds.removeAll(purged.excludedIds());
            markKnown(entry, purgedIds);
        } else if (event instanceof ReplicaRecord.Merged merged) {
            applyMerged(entry, merged);
        } else if (event instanceof ReplicaRecord.SettledElsewhere settled) {
            markKnown(entry, settled.ids());
        } else if (event instanceof ReplicaRecord.TransientDuplicates duplicates) {
            markKnown(entry, duplicates.ids());
            transientDuplicates.addAll(entry.newlyKnownIds == null ? new IdRangeSet() : entry.newlyKnownIds);
        } else if (event instanceof ReplicaRecord.Resent resent) {
            recordResent(entry, resent.publishId(), resent.acceptedId());
        } else if (event instanceof ReplicaRecord.Freeze freeze
                && rules.isEnabled(ProtocolRule.FREEZE_STOPS_TRIMMING)) {
            dedupeTables.restorePrevious(knownIds, live::contains);
            dedupeTables.freeze(freeze.lossyEpoch());
        } else if (event instanceof ReplicaRecord.Thaw) {
            entry.freezeState = dedupeTables.thaw();
        } else if (event instanceof ReplicaRecord.MoveAnnounced announcement) {
            lastMove = announcement;
        }
        knownIds.add(id.epoch(), id.index());
        epochEnds.set(id.epoch(), id.index());
        end = id;
        tail.add(entry);
    }

    private void applyQueued(TailEvent entry, MessageId id, QueueEvent event) {
        if (event instanceof QueueEvent.Published published) {
            live.add(LiveMessage.of(id, published));
            PublishId publishId = published.origin();
            if (publishId != null) {
                entry.previousHighestNumber = dedupeTables.accept(publishId, id.epoch(), id.index());
                if (published.isResent()) {
                    recordResent(entry, publishId, id);
                }
            }
            return;
        }
        queue.apply(event, id, entry::addRemoved);
        if (event instanceof QueueEvent.Settled settled) {
            markSettledAsKnown(entry, settled.ids());
            if (settled.why() == QueueEvent.Reason.DUPLICATE) {
                dedupeTables.duplicateIds().addAll(settled.ids());
            }
        }
    }

    private void markSettledAsKnown(TailEvent entry, IdRangeSet ids) {
        for (int range = 0; range < ids.rangeCount(); range++) {
            if (!knownIds.containsRange(ids.epoch(range), ids.firstIndex(range), ids.lastIndex(range))) {
                if (rules.isEnabled(ProtocolRule.SETTLED_MARKS_KNOWN)) {
                    markKnown(entry, ids);
                }
                return;
            }
        }
        if (!rules.isEnabled(ProtocolRule.DEDUPE_REMEMBERS_SETTLED)) {
            for (LiveMessage each : entry.removed) {
                Message message = each.message();
                if (message != null && message.origin() != null) {
                    dedupeTables.undoAccept(message.origin(), message.origin().number() - 1);
                }
            }
        }
    }

    private void applyMerged(TailEvent entry, ReplicaRecord.Merged merged) {
        MessageCopy copy = merged.copy();
        if (!merged.isFromActive() && knownIds.contains(copy.id()) && rules.isEnabled(ProtocolRule.MERGE_SKIPS_KNOWN)) {
            return;
        }
        entry.isMessageAdded = live.add(copy.toEntry(true));
        markKnown(entry, IdRangeSet.of(copy.id()));
        PublishId publishId = copy.publishId();
        entry.isPublishIdAdded = publishId != null && dedupeTables.addMerged(publishId, copy.id(), knownIds);
    }

    private void markKnown(TailEvent entry, IdRangeSet ids) {
        IdRangeSet newIds = ids.minus(knownIds);
        if (!newIds.isEmpty()) {
            knownIds.addAll(newIds);
            entry.newlyKnownIds = newIds;
        }
    }

    private void recordResent(TailEvent entry, PublishId publishId, MessageId acceptedId) {
        if (rules.isEnabled(ProtocolRule.RESENT_IS_REMEMBERED)) {
            entry.previousResentId = dedupeTables.recordResent(publishId, acceptedId);
            entry.hasResent = true;
        }
    }

    /**
     * Everything up to the point is committed.
     *
     * @param onReleased gets each message that cannot come back by a truncation any more
     * @param onCommitted gets each event that became base
     */
    void commit(MessageId upTo, Consumer<LiveMessage> onReleased, Consumer<Event> onCommitted) {
        TailEvent first = tail.peekFirst();
        while (first != null && first.event.id().compareTo(upTo) <= 0) {
            tail.removeFirst();
            baseEnd = first.event.id();
            unrecordedCommits++;
            finishCommit(first, onReleased);
            onCommitted.accept(first.event);
            first = tail.peekFirst();
        }
        if (tail.isEmpty()) {
            baseEnd = end;
        }
    }

    private void finishCommit(TailEvent entry, Consumer<LiveMessage> onReleased) {
        for (LiveMessage message : entry.removed) {
            onReleased.accept(message);
        }
        entry.trimDedupeTables(dedupeTables);
        if (entry.event instanceof ReplicaRecord.Thaw) {
            transientDuplicates.removeRange(MessageId.ZERO, entry.event.id());
        }
    }

    /**
     * The dedupe tables for a replica that is cut. They are without what the tail makes a replica forget: the tail
     * becomes base there, so that the replica never hears of its commit.
     */
    DedupeTables dedupeTablesForCut() {
        DedupeTables copy = dedupeTables.copy();
        tail.forEach(event -> event.trimDedupeTables(copy));
        return copy;
    }

    /**
     * Undoes all events after the point, newest first.
     *
     * @param onReleased gets the messages that these events had published
     */
    public void truncate(MessageId lastRetained, Consumer<LiveMessage> onReleased) {
        TailEvent last = tail.peekLast();
        while (last != null && last.event.id().compareTo(lastRetained) > 0) {
            tail.removeLast();
            undo(last, onReleased);
            last = tail.peekLast();
        }
        epochEnds.truncate(lastRetained);
        end = epochEnds.last();
        if (baseEnd.compareTo(end) > 0) {
            baseEnd = end;
        }
    }

    private void undo(TailEvent entry, Consumer<LiveMessage> onReleased) {
        MessageId id = entry.event.id();
        lastMove = entry.event instanceof ReplicaRecord.MoveAnnounced ? null : lastMove;
        if (entry.event instanceof ReplicaRecord.Queued queued
                && queued.event() instanceof QueueEvent.Published published) {
            release(live.remove(id), onReleased);
            if (published.origin() != null && rules.isEnabled(ProtocolRule.DEDUPE_ROLLS_BACK)) {
                dedupeTables.undoAccept(published.origin(), entry.previousHighestNumber);
            }
            undoResent(entry, published.origin());
        } else if (entry.event instanceof ReplicaRecord.Merged merged && entry.isMessageAdded) {
            release(live.remove(merged.copy().id()), onReleased);
            if (entry.isPublishIdAdded && merged.copy().publishId() != null) {
                dedupeTables.removeMerged(merged.copy().publishId());
            }
        } else if (entry.event instanceof ReplicaRecord.Resent resent) {
            undoResent(entry, resent.publishId());
        } else if (entry.freezeState != null) {
            dedupeTables.undoThaw(entry.freezeState);
        } else if (entry.event instanceof ReplicaRecord.Queued queued
                && queued.event() instanceof QueueEvent.Settled settled
                && settled.why() == QueueEvent.Reason.DUPLICATE) {
            dedupeTables.duplicateIds().removeAll(settled.ids());
        }
        if (rules.isEnabled(ProtocolRule.TRUNCATION_UNDOES_SETTLES)) {
            entry.removed.forEach(live::add);
        }
        if (entry.newlyKnownIds != null) {
            knownIds.removeAll(entry.newlyKnownIds);
            transientDuplicates.removeAll(entry.newlyKnownIds);
        }
        knownIds.remove(id);
    }

    private void undoResent(TailEvent entry, @Nullable PublishId publishId) {
        if (entry.hasResent && publishId != null) {
            dedupeTables.undoRecordResent(publishId, entry.previousResentId);
        }
    }

    private static void release(@Nullable LiveMessage entry, Consumer<LiveMessage> onReleased) {
        if (entry != null) {
            onReleased.accept(entry);
        }
    }

    /** Messages up to this id were found, and nothing of the events that published the last ones. */
    void advanceEnd(MessageId id) {
        epochEnds.set(id.epoch(), id.index());
        end = id;
        baseEnd = id;
    }

    // ---- cut, compare, backfill

    /** Everything that the replica holds becomes base. The next event is the one after the leader's end. */
    void startCut(ReplicaRecord.CutBegun cut, Consumer<LiveMessage> onReleased) {
        for (TailEvent event : tail) {
            event.removed.forEach(onReleased);
        }
        tail.clear();
        unrecordedCommits = 0;
        epochEnds = cut.epochEnds().copy();
        DedupeTables previousTables = dedupeTables;
        dedupeTables = cut.dedupeTables().copy();
        dedupeTables.retainPrevious(previousTables, live::contains);
        end = cut.end();
        baseEnd = end;
        lastMove = null;
    }

    /** Applies the result of comparing a range of ids with the leader. The range of a mere drop is empty. */
    void applyCut(ReplicaRecord.Cut cut, Consumer<LiveMessage> onReleased) {
        live.removeAll(cut.idsToDrop(), onReleased);
        if (cut.from().compareTo(cut.to()) <= 0) {
            knownIds.removeAll(IdRangeSet.range(cut.from(), cut.to()));
            knownIds.addAll(liveIds(cut.from(), cut.to()));
        }
        knownIds.addAll(cut.known());
    }

    /**
     * Adds a message that this replica lacked. If an event of the tail has settled the message already, the message is
     * kept with that event, which may be undone.
     *
     * @return false if the message is settled for good, and not needed
     */
    public boolean backfill(MessageCopy copy) {
        if (!knownIds.contains(copy.id()) || !rules.isEnabled(ProtocolRule.BACKFILL_SKIPS_KNOWN)) {
            knownIds.add(copy.id());
            return live.add(copy.toEntry(false));
        }
        LiveMessage entry = copy.toEntry(false);
        for (Iterator<TailEvent> newestFirst = tail.descendingIterator(); newestFirst.hasNext(); ) {
            if (newestFirst.next().attachBackfilled(entry)) {
                return true;
            }
        }
        return false;
    }

    /** The ids from..to that are live. */
    public IdRangeSet liveIds(MessageId from, MessageId to) {
        return live.ids(from, to);
    }

    /** Ids that are known only as long as this replica holds a transient duplicate of them. */
    IdRangeSet transientDuplicates() {
        return transientDuplicates;
    }

    /** The ids from..to that a restart forgets: live transient messages, and ids known only by duplicates of them. */
    IdRangeSet idsLostOnRestart(MessageId from, MessageId to) {
        IdRangeSet ids = transientDuplicates.within(from, to);
        if (live.persistentCount() < live.count()) {
            live.forEach(entry -> {
                boolean isInRange =
                        entry.id().compareTo(from) >= 0 && entry.id().compareTo(to) <= 0;
                if (isInRange && !entry.isPersistent()) {
                    ids.add(entry.id());
                }
            });
        }
        return ids;
    }

    /** Takes over the leader's ids that are known only by a transient duplicate. */
    void setTransientDuplicates(IdRangeSet leaderIds) {
        transientDuplicates = leaderIds;
    }
}
