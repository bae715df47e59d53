package io.leveret.node.cluster.replication.core;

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
 * Follows the leader of one queue, until this node leads it or stops. See docs/internals/replication.md, "Adopt and
 * truncate" and the sections after it.
 *
 * <pre>
 * alone ──leader known──► Hello sent ──Adopt──► in session: truncates, then takes events
 *   ▲                                ──CutBegin──► in session: takes events; is compared by ranges, then backfilled
 *   │                                ──Survey──► shows its ids; brings the messages that are wanted ──CutBegin──►
 *   └──── higher epoch · connection lost ◄── in session
 * </pre>
 *
 * It ignores every epoch below the highest that it has heard of, and undoes events only when the leader says so.
 *
 * <p>Owned by the queue's executor. Call {@link #flush()} once after each batch of inputs: it answers the leader.
 * Bounds: it shows one range of ids at a time, and brings at most {@link MergeBack#WANTED_MAX} messages at once.
 */
public final class MirrorCore {
    private static final MessageId NOTHING = MessageId.ZERO;

    private static final int TICKS_TO_WAIT_MAX = 64;

    private final int self;
    private final long boot;
    private final long generation;
    private final ReplicaState state;
    private final LiveMessages live;
    private final ReplicaOutput output;
    private final ProtocolRules rules;
    private final Consumer<LiveMessage> released;

    private long hello;

    /** After {@link ReplicaMessage.Ended}: how many records must be on disk before the next Hello. Otherwise -1. */
    private long helloAfterRecords = -1;
    /** How many Hellos were sent since the last session, and how many ticks remain until the next Hello. */
    private int unheard;

    private int ticksToWait = 1;
    private long epoch;
    private int leader = ReplicaSet.NOBODY;
    private boolean isConnected;
    private @Nullable SessionId session;
    private boolean isStreaming;
    private MessageId committed = MessageId.ZERO;

    /** The count of appended records with the one that began the session. */
    private long sessionRecords;

    private long controls;
    /** For each control message of the session that is not on disk: the count of appended records with it. */
    private final ArrayDeque<Long> controlRecords = new ArrayDeque<>();

    private long durableControls;
    private MessageId compareFrom = NOTHING;
    private MessageId compareTo = NOTHING;

    private MessageId answeredEnd = NOTHING;
    private MessageId answeredDurable = NOTHING;
    private long answeredControls = -1;
    private long answeredDurableControls = -1;

    /**
     * @param self the number of this node
     * @param boot of this node's process
     * @param generation of this replica
     * @param hello the number of the last Hello of this replica in this boot; 0 in a new boot
     */
    public MirrorCore(int self, long boot, long generation, long hello, ReplicaState state, ReplicaOutput output) {
        this(self, boot, generation, hello, state, output, ProtocolRules.ALL);
    }

    MirrorCore(
            int self,
            long boot,
            long generation,
            long hello,
            ReplicaState state,
            ReplicaOutput output,
            ProtocolRules rules) {
        this.self = self;
        this.boot = boot;
        this.generation = generation;
        this.hello = hello;
        this.state = state;
        this.live = state.queue().live();
        this.output = output;
        this.rules = rules;
        this.released = output::released;
    }

    /** The highest epoch that this mirror has heard of. */
    public long epoch() {
        return epoch;
    }

    /** The node that this mirror follows, or {@link ReplicaSet#NOBODY}. */
    public int leader() {
        return leader;
    }

    /** The number of the last Hello. After a leadership in the same boot the next core continues from it. */
    public long hello() {
        return hello;
    }

    /** Whether the leader's events reach this replica. */
    public boolean isStreaming() {
        return isStreaming;
    }

    // ---- metadata, connections, time

    /**
     * Takes newer metadata of the queue. This node must have a replica in it, with this boot and generation, and must
     * not lead.
     */
    public void placement(ReplicaSet next) {
        if (next.epoch() < epoch && rules.has(ProtocolRule.EPOCHS_ARE_FENCED)) {
            return;
        }
        state.left.placement(next);
        if (next.epoch() != epoch || next.leader() != leader) {
            epoch = next.epoch();
            leader = next.leader() == self ? ReplicaSet.NOBODY : next.leader();
            isConnected = false;
            endSession();
        }
        if (next.isInSync(self)) {
            state.dedupe().forgetFormer();
        }
    }

    /** There is a new connection to this node. */
    public void connected(int node) {
        if (node == leader) {
            isConnected = true;
            unheard = 0;
            ticksToWait = 1;
            endSession();
            sayHello();
        }
    }

    public void disconnected(int node) {
        if (node == leader) {
            isConnected = false;
            endSession();
        }
    }

    /**
     * Sends an unanswered Hello again, after ever longer pauses. Call it regularly. Only the answer to the last Hello
     * counts, so the mirror must at some time wait longer than an answer takes.
     */
    public void tick() {
        if (session == null && helloAfterRecords < 0 && --ticksToWait <= 0) {
            ticksToWait = Math.min(TICKS_TO_WAIT_MAX, 1 << unheard);
            sayHello();
        }
    }

    private void endSession() {
        session = null;
        isStreaming = false;
    }

    private void sayHello() {
        helloAfterRecords = -1;
        if (!isConnected || leader == ReplicaSet.NOBODY) {
            return;
        }
        hello++;
        unheard = Math.min(unheard + 1, 30);
        output.send(
                leader,
                new ReplicaMessage.Hello(
                        epoch,
                        new SessionId(boot, generation, hello),
                        state.ends().copy(),
                        state.baseEnd(),
                        state.tailIds()));
    }

    // ---- messages of the leader

    /** Takes a message of the node that leads, or has led. */
    public void received(int node, ReplicaMessage.ToMirror message) {
        if (message.epoch() < epoch && rules.has(ProtocolRule.EPOCHS_ARE_FENCED)) {
            return;
        }
        if (message instanceof ReplicaMessage.Adopt adopt) {
            if (isMine(node, adopt)) {
                adopt(adopt);
            }
        } else if (message instanceof ReplicaMessage.CutBegin cut) {
            if (isMine(node, cut)) {
                beginCut(cut);
            }
        } else if (message instanceof ReplicaMessage.Survey survey) {
            if (isMine(node, survey)) {
                begin(survey.session());
                compareFrom = MessageId.ZERO;
                compareTo = survey.end();
                showNext();
            }
        } else if (node == leader && message.session().equals(session)) {
            inSession(message);
        }
    }

    /** Whether it answers the last Hello. */
    private boolean isMine(int node, ReplicaMessage.ToMirror message) {
        SessionId id = message.session();
        if (!rules.has(ProtocolRule.HELLO_IS_NUMBERED)) {
            return node == leader;
        }
        return node == leader
                && message.epoch() == epoch
                && id.boot() == boot
                && id.generation() == generation
                && id.hello() == hello;
    }

    private void begin(SessionId id) {
        unheard = 0;
        ticksToWait = 1;
        session = id;
        isStreaming = false;
        controls = 0;
        durableControls = 0;
        controlRecords.clear();
        answeredControls = -1;
    }

    private void adopt(ReplicaMessage.Adopt adopt) {
        begin(adopt.session());
        isStreaming = true;
        if (rules.has(ProtocolRule.MEMBER_IS_TRUNCATED)) {
            MessageId end = state.end();
            if (end.compareTo(adopt.point()) > 0) {
                state.truncate(adopt.point(), released);
            }
            if (rules.has(ProtocolRule.TRUNCATION_IS_JOURNALLED)) {
                state.journal(new ReplicaRecord.Truncated(adopt.point()), state.end(), output);
            }
        }
        sessionRecords = state.appendedCount();
        advance(adopt.committed());
    }

    private void beginCut(ReplicaMessage.CutBegin cut) {
        begin(cut.session());
        isStreaming = true;
        ReplicaRecord.CutBegun record = new ReplicaRecord.CutBegun(cut.end(), cut.ends(), cut.dedupe());
        MessageId endBefore = state.end();
        state.beginCut(record, released);
        state.transientDuplicates(cut.transientDuplicates().copy());
        state.journal(record, endBefore, output);
        sessionRecords = state.appendedCount();
        committed = NOTHING;
        compareFrom = MessageId.ZERO;
        compareTo = cut.end().epoch() == cut.epoch() ? cut.end() : new MessageId(cut.epoch(), 0);
        showNext();
    }

    private void inSession(ReplicaMessage.ToMirror message) {
        if (message instanceof ReplicaMessage.Events events) {
            take(events);
        } else if (message instanceof ReplicaMessage.Compared compared) {
            compared(compared);
        } else if (message instanceof ReplicaMessage.Backfill backfill) {
            backfill(backfill);
        } else if (message instanceof ReplicaMessage.Drop drop) {
            // They are settled. A transient one was unknown to a restart as long as it was here.
            cut(new MessageId(0, 1), MessageId.ZERO, drop.ids(), drop.ids().minus(state.transientDuplicates()));
            control();
        } else if (message instanceof ReplicaMessage.MergeRequest want) {
            bring(want);
        } else if (message instanceof ReplicaMessage.Ended) {
            endSession();
            // Otherwise the leader would send its next window before the disk has taken the last one.
            helloAfterRecords = state.appendedCount();
        }
    }

    private void take(ReplicaMessage.Events message) {
        if (!isStreaming) {
            return;
        }
        for (Event event : message.events()) {
            MessageId endBefore = state.end();
            if (event.id().compareTo(endBefore) > 0) {
                if (!isNext(endBefore, event.id())) {
                    // The link has lost an event, which it must not do. A new session avoids the gap.
                    endSession();
                    return;
                }
                state.apply(event);
                state.journal(event, endBefore, output);
            }
        }
        advance(message.committed());
    }

    private static boolean isNext(MessageId end, MessageId id) {
        return id.index() == (id.epoch() == end.epoch() ? end.index() + 1 : 1);
    }

    private void advance(MessageId leaderCommitted) {
        if (leaderCommitted.compareTo(committed) > 0) {
            committed = leaderCommitted;
        }
        if (committed.compareTo(state.baseEnd()) > 0) {
            MessageId end = state.end();
            state.commit(committed.compareTo(end) < 0 ? committed : end, released, event -> {});
        }
    }

    // ---- comparison and backfill

    /** Sends the leader the live and known ids of the next range. */
    private void showNext() {
        if (session == null || compareFrom.compareTo(compareTo) > 0) {
            return;
        }
        MessageId to = compareTo;
        IdRangeSet mine = state.liveIds(compareFrom, to);
        if (mine.runCount() > ReplicaDiff.RUNS_MAX) {
            mine = mine.part(0, ReplicaDiff.RUNS_MAX);
            to = mine.last();
        }
        // An id that is known only because of a duplicate was never settled: the duplicate is the message.
        IdRangeSet known = state.known().within(compareFrom, to);
        known.removeAll(state.transientDuplicates());
        known.removeAll(state.dedupe().copies());
        if (known.runCount() > ReplicaDiff.RUNS_MAX) {
            known = known.part(0, ReplicaDiff.RUNS_MAX);
            to = known.last();
            mine = mine.within(compareFrom, to);
        }
        output.send(leader, new ReplicaMessage.Held(epoch, session, compareFrom, to, mine, known));
    }

    private void compared(ReplicaMessage.Compared compared) {
        cut(compared.from(), compared.to(), compared.drop(), compared.known());
        control();
        compareFrom = after(compared.to());
        showNext();
    }

    private void cut(MessageId from, MessageId to, IdRangeSet drop, IdRangeSet known) {
        ReplicaRecord.Cut cut = new ReplicaRecord.Cut(from, to, drop, known);
        state.cut(cut, released);
        // The journal must not name ids as known that a restart forgets.
        IdRangeSet lasting = known.minus(state.forgottenByRestart(from, to));
        state.journal(new ReplicaRecord.Cut(from, to, drop, lasting), state.end(), output);
    }

    private void backfill(ReplicaMessage.Backfill backfill) {
        for (MessageCopy each : backfill.copies()) {
            if (state.backfill(each)) {
                state.journal(new ReplicaRecord.Backfilled(each), state.end(), output);
            }
        }
        control();
    }

    private void control() {
        controls++;
        controlRecords.add(state.appendedCount());
    }

    private static MessageId after(MessageId id) {
        return id.index() == Long.MAX_VALUE
                ? new MessageId(id.epoch() + 1, 0)
                : new MessageId(id.epoch(), id.index() + 1);
    }

    // ---- merge-back

    private void bring(ReplicaMessage.MergeRequest want) {
        if (want.ids().isEmpty()) {
            compareFrom = after(want.to());
            showNext();
            return;
        }
        List<LiveMessage> wanted = new ArrayList<>();
        MessageId last = want.ids().last();
        MessageId next = want.ids().first();
        long bytes = 0;
        boolean isFull = false;
        while (!isFull) {
            LiveMessage held = live.next(new MessageId(next.epoch(), next.index() - 1));
            if (held == null || held.id().compareTo(last) > 0) {
                break;
            }
            if (want.ids().contains(held.id())) {
                wanted.add(held);
                bytes += held.bytes();
                isFull = wanted.size() >= MergeBack.WANTED_MAX || bytes >= MergeBack.WANTED_BYTES_MAX;
            }
            next = after(held.id());
        }
        MessageId coveredTo = isFull ? wanted.get(wanted.size() - 1).id() : last;
        IdRangeSet covered = want.ids().within(want.ids().first(), coveredTo);
        output.readForMerge(want.session(), covered, wanted);
    }

    /** Takes the result of {@link ReplicaOutput#readForMerge}: the messages that could be read. */
    public void bodiesRead(SessionId readFor, IdRangeSet covered, List<MessageCopy> copies) {
        if (readFor.equals(session)) {
            output.send(leader, new ReplicaMessage.MergeResponse(epoch, readFor, covered, copies));
        }
    }

    /** The copy of a message that is in memory, for another replica. */
    public static MessageCopy copy(LiveMessage entry, Message message) {
        return MessageCopy.of(entry, message);
    }

    // ---- answers

    /** Answers the leader, if anything has changed since the last answer. */
    public void flush() {
        if (helloAfterRecords >= 0 && state.durableCount() >= helloAfterRecords) {
            sayHello();
        }
        if (session == null || !isStreaming) {
            return;
        }
        boolean isBegun =
                state.durableCount() >= sessionRecords || !rules.has(ProtocolRule.DISK_ANSWER_NEEDS_SESSION_ON_DISK);
        Long first = controlRecords.peekFirst();
        while (first != null && first <= state.durableCount()) {
            controlRecords.removeFirst();
            durableControls++;
            first = controlRecords.peekFirst();
        }
        MessageId end = state.end();
        MessageId durable = isBegun ? state.durableEnd() : NOTHING;
        boolean isNew = controls != answeredControls
                || durableControls != answeredDurableControls
                || !end.equals(answeredEnd)
                || !durable.equals(answeredDurable);
        if (isNew) {
            answeredEnd = end;
            answeredDurable = durable;
            answeredControls = controls;
            answeredDurableControls = durableControls;
            output.send(
                    leader, new ReplicaMessage.ReplicationAck(epoch, session, end, durable, controls, durableControls));
        }
    }
}
