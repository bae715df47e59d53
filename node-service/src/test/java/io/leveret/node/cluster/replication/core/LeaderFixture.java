package io.leveret.node.cluster.replication.core;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueFixtures;
import io.leveret.node.cluster.replication.core.ReplicaMessage.SessionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A leader on node 1 that records its outputs. The test plays the mirrors, the journal, the metadata and the origins.
 */
final class LeaderFixture implements LeaderOutput, MetadataProposals {
    static final ChannelKey CHANNEL = new ChannelKey(9, 1, 1);
    static final long DEADLINE = 1000;

    final ReplicaState state;
    /** All outputs as text, except messages to mirrors. */
    final List<String> log = new ArrayList<>();

    final List<ReplicaMessage> sent = new ArrayList<>();
    final List<List<LiveMessage>> reads = new ArrayList<>();
    final LeaderCore core;
    final Set<Long> deletedQueues = new HashSet<>();
    ReplicaSet placement;
    private final List<Runnable> pendingReads = new ArrayList<>();
    private long appended;

    LeaderFixture(LeaderSettings settings, ProtocolRules rules, Integer... inSync) {
        this(settings, rules, List.of(), inSync);
    }

    /**
     * A leader that takes over a replica.
     *
     * @param inherited the events of earlier epochs that the replica has
     */
    LeaderFixture(
            LeaderSettings settings, ProtocolRules rules, List<ReplicaRecord.Event> inherited, Integer... inSync) {
        this(settings, rules, inherited, 5, inSync);
    }

    private LeaderFixture(
            LeaderSettings settings,
            ProtocolRules rules,
            List<ReplicaRecord.Event> inherited,
            long epoch,
            Integer... inSync) {
        state = new ReplicaState(true, rules);
        inherited.forEach(state::apply);
        placement = new ReplicaSet(
                1,
                epoch,
                1,
                1,
                true,
                0,
                IntStream.rangeClosed(1, List.of(inSync).contains(4) ? 4 : 3)
                        .mapToObj(node -> new ReplicaSet.Replica(
                                node, 1, true, 1, node == 1 || List.of(inSync).contains(node), false))
                        .toList(),
                Map.of(1, 1L, 2, 1L, 3, 1L, 9, 1L),
                ReplicaSet.Departed.NONE);
        core = new LeaderCore(state, placement, settings, this, this, rules);
        core.start();
        core.onMessage(new OriginMessage.Open(CHANNEL, epoch, 1));
    }

    /** The leader of a new queue without mirrors. */
    static LeaderFixture first() {
        return new LeaderFixture(settings(1), ProtocolRules.ALL, List.of(), 1L, new Integer[0]);
    }

    static LeaderSettings manualSync() {
        return new LeaderSettings(1, false, false, 2, 1 << 20, 4 << 20, DEADLINE);
    }

    static LeaderSettings settings(int inSyncMin) {
        return new LeaderSettings(inSyncMin, false, true, 2, 1 << 20, 4 << 20, DEADLINE);
    }

    List<String> taken() {
        List<String> all = List.copyOf(log);
        log.clear();
        return all;
    }

    void settle(long number, IdRangeSet ids) {
        core.onMessage(new OriginMessage.Settle(CHANNEL, 5, 1, number, ids));
    }

    void publish(long number, boolean isPersistent) {
        Message message = new Message("x", "q", new byte[2], new byte[10], isPersistent);
        core.onMessage(new OriginMessage.Publish(CHANNEL, 5, 1, number, 1, 0, message, false));
    }

    MessageId settle(long index) {
        return core.append(new QueueEvent.Settled(IdRangeSet.range(5, index, index), QueueEvent.Reason.ACKED));
    }

    void fsync() {
        state.markDurable(appended);
        core.advance();
    }

    void hello(int node, long number, MessageId baseEnd) {
        EpochEndIndexes ends = new EpochEndIndexes();
        if (baseEnd.index() > 0) {
            ends.set(baseEnd.epoch(), baseEnd.index());
        }
        core.onMessage(node, new ReplicaMessage.Hello(5, session(number), ends, baseEnd, new IdRangeSet()));
    }

    static SessionId session(long hello) {
        return new SessionId(1, 1, hello);
    }

    void answer(int node, long hello, long received, long durable, long controls, long durableControls) {
        core.onMessage(
                node,
                new ReplicaMessage.ReplicationAck(
                        5,
                        session(hello),
                        new MessageId(received == 0 ? 0 : 5, received),
                        new MessageId(durable == 0 ? 0 : 5, durable),
                        controls,
                        durableControls));
        core.advance();
    }

    /** The mirror reports that it holds nothing. */
    void heldNothing(int node, long hello, MessageId to) {
        core.onMessage(
                node,
                new ReplicaMessage.Held(5, session(hello), MessageId.ZERO, to, new IdRangeSet(), new IdRangeSet()));
        core.advance();
    }

    void apply(ReplicaSet next) {
        placement = next;
        core.updatePlacement(next);
        core.advance();
    }

    @Override
    public void append(ReplicaRecord record) {
        appended++;
    }

    @Override
    public void onReleased(LiveMessage entry) {
        log.add("released " + entry.id());
    }

    @Override
    public void send(int node, ReplicaMessage message) {
        sent.add(message);
    }

    @Override
    public void sendEvent(ReplicaRecord.Event event, List<MirrorSession> sessions) {
        sessions.forEach(each -> log.add(each.node() + " gets " + event.id()));
    }

    @Override
    public void onCommitted(List<MirrorSession> sessions) {}

    @Override
    public void readForBackfill(MirrorSession session, List<LiveMessage> wanted) {
        reads.add(wanted);
        pendingReads.add(() -> core.onBodiesRead(
                session,
                wanted.stream()
                        .map(entry -> MessageCopy.of(entry, Objects.requireNonNull(entry.message())))
                        .toList()));
    }

    /** Completes the pending backfill reads, and those that they start. Returns their number. */
    int completeReads() {
        int count = 0;
        for (; !pendingReads.isEmpty(); count++) {
            pendingReads.remove(0).run();
        }
        return count;
    }

    @Override
    public void settle(IdRangeSet ids, MessageOutcome outcome) {
        IdRangeSet held = state.queue().live().ids();
        IdRangeSetBuilder gone = new IdRangeSetBuilder();
        for (int run = 0; run < ids.rangeCount(); run++) {
            for (long index = ids.firstIndex(run); index <= ids.lastIndex(run); index++) {
                if (held.contains(new MessageId(ids.epoch(run), index))) {
                    gone.add(ids.epoch(run), index);
                }
            }
        }
        if (!gone.isEmpty()) {
            core.append(new QueueEvent.Settled(gone.build(), QueueEvent.Reason.ACKED));
        }
    }

    @Override
    public @Nullable MessageId accept(Message message, @Nullable PublishId publishId, long floor, boolean isResent) {
        return core.append(QueueFixtures.published(message, publishId, floor, isResent));
    }

    @Override
    public boolean isDeleted(long otherIncarnation) {
        return deletedQueues.contains(otherIncarnation);
    }

    @Override
    public void onMerged(MessageId id) {}

    @Override
    public void sendResult(ChannelKey channel, long from, long to, PublishOutcome outcome) {
        log.add((outcome.isConfirmed() ? "ack " : "nack ") + from + ".." + to);
    }

    @Override
    public void sendNotLeader(ChannelKey channel, long epoch, long session) {
        log.add("not leader " + session);
    }

    @Override
    public void proposeOpen(long epoch) {
        log.add("open " + epoch);
    }

    @Override
    public void proposeJoin(MirrorSession session, long epoch, long version) {
        log.add("join " + session.node());
    }

    @Override
    public void proposeShrink(int node, long epoch) {
        log.add("shrink " + node);
    }

    @Override
    public void proposeRelease(long epoch, long version, boolean isConfirming) {
        log.add(isConfirming ? "release" : "release without confirms");
    }

    @Override
    public void proposeMove(int node, long epoch, long version) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void proposeMergeDone(int node, long epoch, long version) {
        log.add("merged " + node);
    }
}
