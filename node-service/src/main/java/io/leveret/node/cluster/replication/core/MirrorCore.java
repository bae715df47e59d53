package io.leveret.node.cluster.replication.core;

import io.leveret.model.Backoff;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.cluster.replication.core.ReplicaMessage.SessionId;
import io.leveret.node.cluster.replication.core.ReplicaRecord.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The mirror's side of the replication protocol for one queue. See docs/internals/replication.md, "Adopt and truncate"
 * and the sections after it.
 *
 * <pre>
 * no session ──leader known──► Hello sent ──Adopt──► in session: truncates, then applies events
 *   ▲                                     ──CutBegin──► in session: applies events; is compared, then backfilled
 *   │                                     ──Survey──► reports its ids, sends the requested messages ──CutBegin──►
 *   └──── higher epoch · connection lost ◄── in session
 * </pre>
 *
 * The mirror ignores epochs below the highest one it has seen, and undoes events only on the leader's instruction.
 *
 * <p>Owned by the queue's executor. Call {@link #flush()} once after each batch of inputs to send the ack. Compares one
 * id range at a time, and sends about {@link MergeBack#MAX_BATCH_BYTES} per merge response.
 */
public final class MirrorCore {
    private static final MessageId ZERO_ID = MessageId.ZERO;

    private static final Backoff HELLO_BACKOFF_TICKS = new Backoff(1, 64);

    private final int localNode;
    private final long boot;
    private final long generation;
    private final ReplicaState state;
    private final LiveMessages live;
    private final ReplicaOutput output;
    private final ProtocolRules rules;
    private final Consumer<LiveMessage> onReleased;

    private long helloNumber;

    /** Number of records that must be on disk before reconnecting after the leader ended the session, or -1. */
    private long recordsBeforeNextHello = -1;
    /** The number of Hello messages sent without a response, and the ticks remaining until the next retry. */
    private long helloAttempts;

    private int ticksUntilHello = 1;
    private long epoch;
    private int leader = ReplicaSet.NO_NODE;
    private boolean isConnected;
    private @Nullable SessionId session;
    private boolean isStreaming;
    private MessageId committed = MessageId.ZERO;

    /** The journal record count at the start of the session. Nothing is acked as durable until these are on disk. */
    private long sessionStartRecords;

    private long controls;
    /** For each Compared, Backfill or Drop message not yet on disk, the journal record count after applying it. */
    private final ArrayDeque<Long> controlRecords = new ArrayDeque<>(1);

    private long durableControls;
    private MessageId compareFrom = ZERO_ID;
    private MessageId compareTo = ZERO_ID;
    /** Whether the last cut has ranges left to compare, which may hold messages that the leader never had. */
    private boolean isCutIncomplete;

    private MessageId ackedEnd = ZERO_ID;
    private MessageId ackedDurable = ZERO_ID;
    private long ackedControls = -1;
    private long ackedDurableControls = -1;

    /** @param helloNumber sequence number of this replica's last Hello message since the node started, or 0 */
    public MirrorCore(
            int localNode, long boot, long generation, long helloNumber, ReplicaState state, ReplicaOutput output) {
        this(localNode, boot, generation, helloNumber, state, output, ProtocolRules.ALL);
    }

    MirrorCore(
            int localNode,
            long boot,
            long generation,
            long helloNumber,
            ReplicaState state,
            ReplicaOutput output,
            ProtocolRules rules) {
        this.localNode = localNode;
        this.boot = boot;
        this.generation = generation;
        this.helloNumber = helloNumber;
        this.state = state;
        this.live = state.queue().live();
        this.output = output;
        this.rules = rules;
        this.onReleased = output::onReleased;
    }

    /** Returns the highest epoch that this mirror has seen. */
    public long epoch() {
        return epoch;
    }

    /** Returns the leader's node number, or {@link ReplicaSet#NO_NODE}. */
    public int leader() {
        return leader;
    }

    /** Returns the sequence number of the last Hello message, so that a later instance can continue the sequence. */
    public long lastHelloNumber() {
        return helloNumber;
    }

    /** Returns whether the leader is streaming events to this replica. */
    public boolean isStreaming() {
        return isStreaming;
    }

    // ---- metadata, connections, time

    /** Applies a newer placement, which must list this replica as a mirror on the current node process. */
    public void updatePlacement(ReplicaSet newPlacement) {
        if (newPlacement.epoch() < epoch && rules.isEnabled(ProtocolRule.EPOCHS_ARE_FENCED)) {
            return;
        }
        state.autoResyncMirrors.update(newPlacement);
        if (newPlacement.epoch() != epoch || newPlacement.leader() != leader) {
            epoch = newPlacement.epoch();
            leader = newPlacement.leader() == localNode ? ReplicaSet.NO_NODE : newPlacement.leader();
            isConnected = false;
            endSession();
        }
        // Metadata may lag behind the leader, and still list this replica as in sync after a cut has begun.
        if (newPlacement.isInSync(localNode) && !isCutIncomplete) {
            state.dedupe().discardPrevious();
        }
    }

    /** Called when a new link to the given node opens. */
    public void onConnected(int node) {
        if (node == leader) {
            isConnected = true;
            helloAttempts = 0;
            ticksUntilHello = 1;
            endSession();
            sendHello();
        }
    }

    public void onDisconnected(int node) {
        if (node == leader) {
            isConnected = false;
            endSession();
        }
    }

    /**
     * Resends the Hello message with exponential backoff until the leader responds. Call regularly. Only a response to
     * the latest Hello is accepted, so the delay must eventually exceed the leader's response time.
     */
    public void tick() {
        if (session == null && recordsBeforeNextHello < 0 && --ticksUntilHello <= 0) {
            ticksUntilHello = (int) HELLO_BACKOFF_TICKS.delay(helloAttempts);
            sendHello();
        }
    }

    private void endSession() {
        session = null;
        isStreaming = false;
    }

    private void sendHello() {
        recordsBeforeNextHello = -1;
        if (!isConnected || leader == ReplicaSet.NO_NODE) {
            return;
        }
        helloNumber++;
        helloAttempts++;
        output.send(
                leader,
                new ReplicaMessage.Hello(
                        epoch,
                        new SessionId(boot, generation, helloNumber),
                        state.epochEnds().copy(),
                        state.baseEnd(),
                        state.tailIds()));
    }

    // ---- messages from the leader

    /** Handles a message from the current or a former leader. */
    public void onMessage(int node, ReplicaMessage.ToMirror message) {
        if (message.epoch() < epoch && rules.isEnabled(ProtocolRule.EPOCHS_ARE_FENCED)) {
            return;
        }
        if (message instanceof ReplicaMessage.Adopt adopt) {
            if (matchesLastHello(node, adopt)) {
                handleAdopt(adopt);
            }
        } else if (message instanceof ReplicaMessage.CutBegin cut) {
            if (matchesLastHello(node, cut)) {
                handleCutBegin(cut);
            }
        } else if (message instanceof ReplicaMessage.Survey survey) {
            if (matchesLastHello(node, survey)) {
                startSession(survey.session());
                // The leader flags only its own copies of merged messages, and this replica may lead next.
                live.markRedelivered(live.ids());
                compareFrom = MessageId.ZERO;
                compareTo = survey.end();
                reportNextRange();
            }
        } else if (node == leader && message.session().equals(session)) {
            handleSessionMessage(message);
        }
    }

    private boolean matchesLastHello(int node, ReplicaMessage.ToMirror message) {
        SessionId id = message.session();
        if (!rules.isEnabled(ProtocolRule.HELLO_IS_NUMBERED)) {
            return node == leader;
        }
        return node == leader
                && message.epoch() == epoch
                && id.boot() == boot
                && id.generation() == generation
                && id.helloNumber() == helloNumber;
    }

    private void startSession(SessionId id) {
        helloAttempts = 0;
        ticksUntilHello = 1;
        session = id;
        isStreaming = false;
        controls = 0;
        durableControls = 0;
        controlRecords.clear();
        ackedControls = -1;
    }

    private void handleAdopt(ReplicaMessage.Adopt adopt) {
        startSession(adopt.session());
        isStreaming = true;
        if (rules.isEnabled(ProtocolRule.MEMBER_IS_TRUNCATED)) {
            MessageId end = state.end();
            if (end.compareTo(adopt.truncationPoint()) > 0) {
                state.truncate(adopt.truncationPoint(), onReleased);
            }
            if (rules.isEnabled(ProtocolRule.TRUNCATION_IS_JOURNALLED)) {
                state.writeToJournal(new ReplicaRecord.Truncated(adopt.truncationPoint()), state.end(), output);
            }
        }
        sessionStartRecords = state.appendedCount();
        advanceCommit(adopt.committed());
    }

    private void handleCutBegin(ReplicaMessage.CutBegin cut) {
        startSession(cut.session());
        isStreaming = true;
        ReplicaRecord.CutBegun record =
                new ReplicaRecord.CutBegun(cut.end(), cut.epochEnds(), cut.dedupeTables(), cut.auxiliary());
        MessageId previousEnd = state.end();
        state.startCut(record, onReleased);
        isCutIncomplete = true;
        state.setTransientDuplicates(cut.transientDuplicates().copy());
        state.writeToJournal(record, previousEnd, output);
        sessionStartRecords = state.appendedCount();
        committed = ZERO_ID;
        compareFrom = MessageId.ZERO;
        compareTo = cut.end().epoch() == cut.epoch() ? cut.end() : new MessageId(cut.epoch(), 0);
        reportNextRange();
    }

    private void handleSessionMessage(ReplicaMessage.ToMirror message) {
        if (message instanceof ReplicaMessage.Events events) {
            handleEvents(events);
        } else if (message instanceof ReplicaMessage.Compared compared) {
            handleCompared(compared);
        } else if (message instanceof ReplicaMessage.Backfill backfill) {
            handleBackfill(backfill);
        } else if (message instanceof ReplicaMessage.Drop drop) {
            // Journal the dropped ids as settled, since the ids of transient messages are not in the journal yet.
            applyCut(new MessageId(0, 1), MessageId.ZERO, drop.ids(), drop.ids().minus(state.transientDuplicates()));
            countControlMessage();
        } else if (message instanceof ReplicaMessage.MergeRequest request) {
            handleMergeRequest(request);
        } else if (message instanceof ReplicaMessage.Ended) {
            endSession();
            // Reconnect only after the fsync, or the leader would send more events than the disk can keep up with.
            recordsBeforeNextHello = state.appendedCount();
        }
    }

    private void handleEvents(ReplicaMessage.Events message) {
        if (!isStreaming) {
            return;
        }
        for (Event event : message.events()) {
            MessageId previousEnd = state.end();
            if (event.id().compareTo(previousEnd) > 0) {
                if (!isConsecutive(previousEnd, event.id())) {
                    // The link has lost an event, which should never happen. A new session avoids the gap.
                    endSession();
                    return;
                }
                state.apply(event);
                state.writeToJournal(event, previousEnd, output);
            }
        }
        advanceCommit(message.committed());
    }

    private static boolean isConsecutive(MessageId end, MessageId id) {
        return id.index() == (id.epoch() == end.epoch() ? end.index() + 1 : 1);
    }

    private void advanceCommit(MessageId leaderCommitted) {
        if (leaderCommitted.compareTo(committed) > 0) {
            committed = leaderCommitted;
        }
        if (committed.compareTo(state.baseEnd()) > 0) {
            MessageId end = state.end();
            state.commit(committed.compareTo(end) < 0 ? committed : end, onReleased, event -> {});
        }
    }

    // ---- comparison and backfill

    /** Reports to the leader which messages in the next id range this mirror has queued or has settled. */
    private void reportNextRange() {
        if (session == null || compareFrom.compareTo(compareTo) > 0) {
            return;
        }
        MessageId to = compareTo;
        IdRangeSet liveIds = live.ids(compareFrom, to, ReplicaDiff.MAX_ID_RANGES);
        if (liveIds.rangeCount() > ReplicaDiff.MAX_ID_RANGES) {
            liveIds = liveIds.slice(0, ReplicaDiff.MAX_ID_RANGES);
            to = liveIds.last();
        }
        // Omit the ids of duplicates. They would look settled, although the message may be queued under another id.
        IdRangeSet known = state.knownIds().within(compareFrom, to);
        known.removeAll(state.transientDuplicates());
        known.removeAll(state.dedupe().duplicateIds());
        if (known.rangeCount() > ReplicaDiff.MAX_ID_RANGES) {
            known = known.slice(0, ReplicaDiff.MAX_ID_RANGES);
            to = known.last();
            liveIds = liveIds.within(compareFrom, to);
        }
        output.send(leader, new ReplicaMessage.Held(epoch, session, compareFrom, to, liveIds, known));
    }

    private void handleCompared(ReplicaMessage.Compared compared) {
        applyCut(compared.from(), compared.to(), compared.idsToDrop(), compared.known());
        countControlMessage();
        compareFrom = successor(compared.to());
        isCutIncomplete = compareFrom.compareTo(compareTo) <= 0;
        reportNextRange();
    }

    private void applyCut(MessageId from, MessageId to, IdRangeSet idsToDrop, IdRangeSet known) {
        ReplicaRecord.Cut cut = new ReplicaRecord.Cut(from, to, idsToDrop, known);
        state.applyCut(cut, onReleased);
        // Do not journal the ids of queued transient messages, or they would look settled after a restart.
        IdRangeSet durableKnownIds = known.minus(state.idsLostOnRestart(from, to));
        state.writeToJournal(new ReplicaRecord.Cut(from, to, idsToDrop, durableKnownIds), state.end(), output);
    }

    private void handleBackfill(ReplicaMessage.Backfill backfill) {
        for (MessageCopy copy : backfill.copies()) {
            if (state.backfill(copy)) {
                state.writeToJournal(new ReplicaRecord.Backfilled(copy), state.end(), output);
            }
        }
        countControlMessage();
    }

    private void countControlMessage() {
        controls++;
        controlRecords.add(state.appendedCount());
    }

    private static MessageId successor(MessageId id) {
        return id.index() == Long.MAX_VALUE
                ? new MessageId(id.epoch() + 1, 0)
                : new MessageId(id.epoch(), id.index() + 1);
    }

    // ---- merge-back

    private void handleMergeRequest(ReplicaMessage.MergeRequest request) {
        if (request.ids().isEmpty()) {
            compareFrom = successor(request.to());
            reportNextRange();
            return;
        }
        List<LiveMessage> selected = new ArrayList<>();
        MessageId last = request.ids().last();
        MessageId nextId = request.ids().first();
        long bytes = 0;
        boolean isFull = false;
        while (!isFull) {
            LiveMessage entry = live.next(new MessageId(nextId.epoch(), nextId.index() - 1));
            if (entry == null || entry.id().compareTo(last) > 0) {
                break;
            }
            if (request.ids().contains(entry.id())) {
                selected.add(entry);
                bytes += entry.bytes() + MergeBack.MESSAGE_OVERHEAD_BYTES;
                isFull = bytes >= MergeBack.MAX_BATCH_BYTES;
            }
            nextId = successor(entry.id());
        }
        MessageId coveredUpTo = isFull ? selected.get(selected.size() - 1).id() : last;
        IdRangeSet coveredIds = request.ids().within(request.ids().first(), coveredUpTo);
        output.readForMerge(request.session(), coveredIds, selected);
    }

    /** Called with the result of {@link ReplicaOutput#readForMerge}: the messages that could be read. */
    public void onBodiesRead(SessionId readSession, IdRangeSet coveredIds, List<MessageCopy> copies) {
        if (readSession.equals(session)) {
            output.send(leader, new ReplicaMessage.MergeResponse(epoch, readSession, coveredIds, copies));
        }
    }

    /** Creates a copy of an in-memory message for another replica. */
    public static MessageCopy copyOf(LiveMessage entry, Message message) {
        return MessageCopy.of(entry, message);
    }

    // ---- acks

    /** Sends an ack to the leader if anything has changed since the last one. */
    public void flush() {
        if (recordsBeforeNextHello >= 0 && state.durableCount() >= recordsBeforeNextHello) {
            sendHello();
        }
        if (session == null || !isStreaming) {
            return;
        }
        boolean isStartDurable = state.durableCount() >= sessionStartRecords
                || !rules.isEnabled(ProtocolRule.DURABLE_ACK_NEEDS_SESSION_ON_DISK);
        Long oldestCount = controlRecords.peekFirst();
        while (oldestCount != null && oldestCount <= state.durableCount()) {
            controlRecords.removeFirst();
            durableControls++;
            oldestCount = controlRecords.peekFirst();
        }
        MessageId end = state.end();
        MessageId durable = isStartDurable ? state.durableEnd() : ZERO_ID;
        boolean hasChanged = controls != ackedControls
                || durableControls != ackedDurableControls
                || !end.equals(ackedEnd)
                || !durable.equals(ackedDurable);
        if (hasChanged) {
            ackedEnd = end;
            ackedDurable = durable;
            ackedControls = controls;
            ackedDurableControls = durableControls;
            output.send(
                    leader, new ReplicaMessage.ReplicationAck(epoch, session, end, durable, controls, durableControls));
        }
    }
}
