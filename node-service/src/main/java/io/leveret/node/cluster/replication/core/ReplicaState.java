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
 * The state of one replica of a queue, whether leader or mirror. It is the result of applying {@link ReplicaRecord}s in
 * order. The terms are explained in docs/internals/replication.md, "The log and the state of a replica".
 *
 * <pre>
 * live     the messages in the queue
 * known    the ids that are live or settled; any other id is unknown
 * ends     the last applied event of each epoch
 * dedupe   the accepted publishes
 * tail     the events that are not known to be committed, newest last, with their undo information
 * base     the state without the tail, which is never undone
 *
 * apply ──► tail ──commit(id)──► base        tail ──truncate(id)──► undone, newest first
 * </pre>
 *
 * <b>A restart recovers a consistent earlier state, minus the transient messages.</b> The publish of a transient
 * message is not journalled, but later records that refer to it are (Settled, Purged, Cut, SettledElsewhere). After a
 * restart, a transient message is therefore unknown if it was live, and known if it was settled. {@code epochEnds} and
 * {@code dedupe} may lack the last transient messages. This is harmless: a restarted replica is not in sync, so
 * its messages are compared by id, and publishes that it lacks are accepted again in order. Journalling transient
 * publishes would double the bytes of a queue that asked for no persistence.
 *
 * <p>Every event's id counts as known, even if the event published no message, or each settlement would leave a gap in
 * the set. Events that only discard state (a floor, a channel close, a thaw) take effect when they are committed, and
 * need no undo.
 *
 * <p>Owned by the queue's executor. The tail is bounded because connections limit their unconfirmed publishes, and each
 * message is settled only once.
 */
public final class ReplicaState {
    /** Number of events between {@link ReplicaRecord.Committed} records. Limits the undo state kept by recovery. */
    static final int COMMIT_RECORD_INTERVAL = 1024;

    private final QueueState queue = new QueueState();
    private final LiveMessages live = queue.live();
    private final boolean isDurable;
    private final ProtocolRules rules;
    private final IdRangeSet knownIds;
    private IdRangeSet transientDuplicates = new IdRangeSet();
    private final ArrayDeque<TailEvent> tail = new ArrayDeque<>(1);
    private final DurabilityTracker durability = new DurabilityTracker();
    final AutoResyncMirrors autoResyncMirrors = new AutoResyncMirrors();
    private EpochEndIndexes epochEnds;
    private DedupeTables dedupe;
    private MessageId end;
    private MessageId baseEnd;
    /** Number of events committed since the last commit record was journalled. */
    private int unrecordedCommits;

    private ReplicaRecord.@Nullable MoveAnnounced lastMove;

    /** Creates an empty replica. Nothing is journalled for a non-durable queue. */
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

    /** Creates a state from a {@link ReplicaCheckpoint}, which then adds the messages and uncommitted events. */
    ReplicaState(
            boolean isDurable,
            ProtocolRules rules,
            MessageId end,
            MessageId baseEnd,
            EpochEndIndexes epochEnds,
            IdRangeSet knownIds,
            DedupeTables dedupe) {
        this.isDurable = isDurable;
        this.rules = rules;
        this.end = end;
        this.baseEnd = baseEnd;
        this.epochEnds = epochEnds;
        this.knownIds = knownIds;
        this.dedupe = dedupe;
    }

    /** Returns the broker's view of the queue's messages. */
    public QueueState queue() {
        return queue;
    }

    public boolean isDurable() {
        return isDurable;
    }

    /** Returns the last applied event. */
    public MessageId end() {
        return end;
    }

    /** Returns the last event that is known to be committed. */
    public MessageId baseEnd() {
        return baseEnd;
    }

    /** Marks the first {@code count} records passed to {@link ReplicaOutput#append} as on disk. */
    public void markDurable(long count) {
        durability.markDurable(count);
    }

    /** Returns the number of records passed to {@link ReplicaOutput#append}. */
    public long appendedCount() {
        return durability.appendedCount();
    }

    ProtocolRules rules() {
        return rules;
    }

    public IdRangeSet knownIds() {
        return knownIds;
    }

    /**
     * Returns whether this replica has the message or has consumed it, so that another copy of its publish is
     * redundant. An id that was settled as a duplicate does not count: a mirror that is promoted before it is in sync
     * can know that id, and still lack the copy that was kept.
     */
    boolean hasOrConsumed(@Nullable MessageId id) {
        if (id == null || id.equals(DedupeTables.DROPPED_FOR_KEY) || !knownIds.contains(id)) {
            return false;
        }
        boolean isDuplicate = dedupe.duplicateIds().contains(id) || transientDuplicates.contains(id);
        return !isDuplicate || live.contains(id) || !rules.isEnabled(ProtocolRule.DUPLICATE_IS_NO_ORIGINAL);
    }

    /** Returns the id under which this replica {@linkplain #hasOrConsumed has or has consumed} a publish, or null. */
    @Nullable
    MessageId originalId(PublishId publishId) {
        MessageId acceptedId = dedupe.acceptedId(publishId);
        if (hasOrConsumed(acceptedId)
                || (acceptedId != null && !rules.isEnabled(ProtocolRule.DEDUPE_COUNTS_KNOWN_ONLY))) {
            return acceptedId;
        }
        MessageId resentId = dedupe.resentId(publishId);
        return hasOrConsumed(resentId) ? resentId : null;
    }

    EpochEndIndexes epochEnds() {
        return epochEnds;
    }

    DedupeTables dedupe() {
        return dedupe;
    }

    /** Returns how many messages this replica lacked when it was last compared with its leader. */
    public long missingCount() {
        return epochEnds.ids().minus(knownIds).size();
    }

    /** Returns the last event that is on the local disk. */
    public MessageId durableEnd() {
        return durability.durableEnd(end);
    }

    long durableCount() {
        return durability.durableCount();
    }

    /** Returns the last announcement of a planned move, or null. */
    ReplicaRecord.@Nullable MoveAnnounced lastMove() {
        return lastMove;
    }

    /** Returns the events that are not known to be committed, oldest first. */
    public ArrayDeque<TailEvent> tail() {
        return tail;
    }

    public int tailSize() {
        return tail.size();
    }

    IdRangeSet tailIds() {
        IdRangeSet ids = new IdRangeSet();
        for (TailEvent entry : tail) {
            ids.add(entry.event.id());
        }
        return ids;
    }

    /** Visits the uncommitted events after the given id, oldest first. */
    void forEachAfter(MessageId after, Consumer<Event> visitor) {
        for (TailEvent entry : tail) {
            if (entry.event.id().compareTo(after) > 0) {
                visitor.accept(entry.event);
            }
        }
    }

    /** Journals a just-applied record if recovery needs it. {@code previousEnd} is the last event before the record. */
    public void writeToJournal(ReplicaRecord record, MessageId previousEnd, ReplicaOutput output) {
        if (!isDurable || !JournalRecordFilter.shouldJournal(record)) {
            return;
        }
        if (unrecordedCommits >= COMMIT_RECORD_INTERVAL) {
            unrecordedCommits = 0;
            append(new ReplicaRecord.Committed(baseEnd), previousEnd, output);
        }
        TailEvent last = tail.peekLast();
        if (last != null && !last.removed().isEmpty() && !last.isJournalled) {
            last.isJournalled = true;
            ReplicaRecord.SettledTransients transients = JournalRecordFilter.collectSettledTransients(last, dedupe);
            if (transients != null) {
                append(transients, previousEnd, output);
            }
        }
        append(record, previousEnd, output);
    }

    private void append(ReplicaRecord record, MessageId previousEnd, ReplicaOutput output) {
        durability.onAppended(previousEnd.epoch(), previousEnd.index());
        output.append(record);
    }

    /** Applies the next event. */
    public void apply(Event event) {
        MessageId id = event.id();
        TailEvent entry = new TailEvent(event);
        if (event instanceof ReplicaRecord.Queued queued) {
            applyQueued(entry, id, queued.event());
        } else if (event instanceof ReplicaRecord.Purged purged) {
            entry.retainPurged(live, purged.event().ids());
            queue.apply(purged.event(), id, removed -> {});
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
            transientDuplicates.addAll(live.filterPresent(duplicates.ids()));
        } else if (event instanceof ReplicaRecord.Resent resent) {
            recordResent(entry, resent.publishId(), resent.acceptedId());
        } else if (event instanceof ReplicaRecord.Freeze freeze
                && rules.isEnabled(ProtocolRule.FREEZE_STOPS_TRIMMING)) {
            applyFreeze(freeze);
        } else if (event instanceof ReplicaRecord.Thaw) {
            entry.freezeState = dedupe.thaw();
        } else if (event instanceof ReplicaRecord.MoveAnnounced move) {
            lastMove = move;
        }
        knownIds.add(id.epoch(), id.index());
        epochEnds.set(id.epoch(), id.index());
        end = id;
        tail.add(entry);
    }

    private void applyFreeze(ReplicaRecord.Freeze freeze) {
        // This replica may lack the copies that a former leader kept, so merges must classify these ids again.
        forgetDuplicates(dedupe.takeDuplicateIds());
        forgetDuplicates(transientDuplicates);
        transientDuplicates = new IdRangeSet();
        dedupe.restorePrevious(this::hasOrConsumed, live::contains);
        dedupe.freeze(freeze.lossyEpoch());
    }

    private void applyQueued(TailEvent entry, MessageId id, QueueEvent event) {
        if (event instanceof QueueEvent.Published published) {
            queue.add(published, id);
            PublishId publishId = published.origin();
            if (publishId != null) {
                entry.previousHighest = dedupe.accept(publishId, id.epoch(), id.index());
                if (published.isResent()) {
                    recordResent(entry, publishId, id);
                }
            }
            return;
        }
        queue.apply(event, id, entry::addRemoved);
        if (event instanceof QueueEvent.Settled settled) {
            markSettled(entry, settled.ids());
            if (settled.reason() == QueueEvent.Reason.DUPLICATE) {
                dedupe.duplicateIds().addAll(settled.ids());
            }
        }
    }

    private void markSettled(TailEvent entry, IdRangeSet ids) {
        for (int range = 0; range < ids.rangeCount(); range++) {
            if (!knownIds.containsRange(ids.epoch(range), ids.firstIndex(range), ids.lastIndex(range))) {
                if (rules.isEnabled(ProtocolRule.SETTLED_MARKS_KNOWN)) {
                    markKnown(entry, ids);
                }
                return;
            }
        }
        if (!rules.isEnabled(ProtocolRule.DEDUPE_REMEMBERS_SETTLED)) {
            entry.removed().forEach(removed -> {
                Message message = removed.message();
                if (message != null && message.publishId() != null) {
                    dedupe.undoAccept(message.publishId(), message.publishId().number() - 1);
                }
            });
        }
    }

    private void applyMerged(TailEvent entry, ReplicaRecord.Merged merged) {
        MessageCopy copy = merged.copy();
        if (!merged.isFromActive() && knownIds.contains(copy.id()) && rules.isEnabled(ProtocolRule.MERGE_SKIPS_KNOWN)) {
            return;
        }
        entry.isMessageAdded = live.add(copy.toEntry(true));
        queue.onMerged(copy.id());
        markKnown(entry, IdRangeSet.of(copy.id()));
        PublishId publishId = copy.publishId();
        entry.isPublishIdAdded = publishId != null && dedupe.addMerged(publishId, copy.id(), this::hasOrConsumed);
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
            entry.previousResentId = dedupe.recordResent(publishId, acceptedId);
            entry.hasResent = true;
        }
    }

    /**
     * Commits all events up to the given id, and passes each to {@code onCommitted}. Calls {@code onReleased} for each
     * removed message that a truncation can no longer restore.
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
        entry.removed().forEach(onReleased);
        entry.trimDedupe(dedupe);
        if (entry.event instanceof ReplicaRecord.Queued queued) {
            queue.onCommitted(queued.event());
        } else if (entry.event instanceof ReplicaRecord.Purged purged) {
            queue.onCommitted(purged.event());
        } else if (entry.event instanceof ReplicaRecord.Thaw) {
            transientDuplicates.removeRange(MessageId.ZERO, entry.event.id());
        }
    }

    /**
     * Returns a copy of the deduplication tables for a mirror that is starting to resynchronise. Removals that wait for
     * uncommitted events are applied to the copy, because that mirror never receives those events.
     */
    DedupeTables dedupeForCut() {
        DedupeTables copy = dedupe.copy();
        tail.forEach(event -> event.trimDedupe(copy));
        return copy;
    }

    /** Undoes all events after the given id, newest first, and releases the messages that they published. */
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
            undoKey(id);
            if (published.origin() != null && rules.isEnabled(ProtocolRule.DEDUPE_ROLLS_BACK)) {
                dedupe.undoAccept(published.origin(), entry.previousHighest);
            }
            undoResent(entry, published.origin());
        } else if (entry.event instanceof ReplicaRecord.Merged merged && entry.isMessageAdded) {
            release(live.remove(merged.copy().id()), onReleased);
            if (entry.isPublishIdAdded && merged.copy().publishId() != null) {
                dedupe.removeMerged(merged.copy().publishId());
            }
        } else if (entry.event instanceof ReplicaRecord.Queued queued
                && queued.event() instanceof QueueEvent.KeyAdded added) {
            undoKey(added.messageId());
        } else if (entry.event instanceof ReplicaRecord.Resent resent) {
            undoResent(entry, resent.publishId());
        } else if (entry.freezeState != null) {
            dedupe.undoThaw(entry.freezeState);
        } else if (entry.event instanceof ReplicaRecord.Queued queued
                && queued.event() instanceof QueueEvent.Settled settled
                && settled.reason() == QueueEvent.Reason.DUPLICATE) {
            dedupe.duplicateIds().removeAll(settled.ids());
        }
        if (rules.isEnabled(ProtocolRule.TRUNCATION_UNDOES_SETTLES)) {
            entry.removed().forEach(live::add);
        }
        if (entry.newlyKnownIds != null) {
            knownIds.removeAll(entry.newlyKnownIds);
            transientDuplicates.removeAll(entry.newlyKnownIds);
        }
        knownIds.remove(id);
    }

    private void undoKey(MessageId messageId) {
        if (rules.isEnabled(ProtocolRule.KEYS_ROLL_BACK)) {
            queue.keys().undoAdd(messageId);
        }
    }

    private void undoResent(TailEvent entry, @Nullable PublishId publishId) {
        if (entry.hasResent && publishId != null) {
            dedupe.undoRecordResent(publishId, entry.previousResentId);
        }
    }

    private static void release(@Nullable LiveMessage entry, Consumer<LiveMessage> onReleased) {
        if (entry != null) {
            onReleased.accept(entry);
        }
    }

    /** Advances the end of the log to cover salvaged messages whose publish events were lost. */
    void advanceEnd(MessageId id) {
        epochEnds.set(id.epoch(), id.index());
        end = id;
        baseEnd = id;
    }

    // ---- resynchronisation

    /** Starts a resynchronisation: makes all local events permanent, and continues from the leader's log position. */
    void startCut(ReplicaRecord.CutBegun cut, Consumer<LiveMessage> onReleased) {
        for (TailEvent event : tail) {
            event.removed().forEach(onReleased);
        }
        tail.clear();
        unrecordedCommits = 0;
        epochEnds = cut.epochEnds().copy();
        DedupeTables previous = dedupe;
        dedupe = cut.dedupeTables().copy();
        dedupe.retainPrevious(previous, live::contains);
        forgetDuplicates(previous.duplicateIds().minus(dedupe.duplicateIds()));
        queue.setAuxiliary(cut.auxiliary().copy());
        IdRangeSet.range(MessageId.ZERO, MessageId.LAST)
                .minus(epochEnds.ids())
                .forEachRange((fromEpoch, fromIndex, toEpoch, toIndex) -> queue.invalidateAcceptTimes(
                        live.ids(new MessageId(fromEpoch, fromIndex), new MessageId(toEpoch, toIndex))));
        end = cut.end();
        baseEnd = end;
        lastMove = null;
    }

    /** Makes ids unknown that are no longer listed as duplicates, or they would look consumed. Queued ones stay. */
    private void forgetDuplicates(IdRangeSet ids) {
        knownIds.removeAll(ids.minus(live.filterPresent(ids)));
    }

    /** Applies the result of comparing an id range with the leader. The range is empty if messages are only dropped. */
    void applyCut(ReplicaRecord.Cut cut, Consumer<LiveMessage> onReleased) {
        live.removeAll(cut.idsToDrop(), onReleased);
        if (cut.from().compareTo(cut.to()) <= 0) {
            knownIds.removeAll(IdRangeSet.range(cut.from(), cut.to()));
            knownIds.addAll(liveIds(cut.from(), cut.to()));
        }
        knownIds.addAll(cut.known());
    }

    /**
     * Adds a message that this replica lacked. If an uncommitted event has already settled it, the message is attached
     * to that event, in case it is undone.
     *
     * @return false if the message is permanently settled and therefore not needed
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

    /** Returns the ids of the queued messages in an inclusive range. */
    public IdRangeSet liveIds(MessageId from, MessageId to) {
        return live.ids(from, to);
    }

    /** Returns the ids under which other replicas have duplicates of this replica's transient messages. */
    IdRangeSet transientDuplicates() {
        return transientDuplicates;
    }

    /** Returns the ids in a range that a restart would lose: queued transient messages and their duplicates. */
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

    void setTransientDuplicates(IdRangeSet leaderIds) {
        forgetDuplicates(transientDuplicates.minus(leaderIds));
        transientDuplicates = leaderIds;
    }
}
