package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.PublishOutcome;
import java.util.Arrays;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Retains the publishes of one channel to one queue until they are confirmed or nacked, and resends them to a new
 * leader. This also applies when the leader is local, because the leadership may move. See
 * docs/internals/replication.md, "Publish and confirm" and "Copies of a publish".
 *
 * <pre>
 * no session ──leader known──► Open, resend pending in order ──► session: new publishes are sent immediately
 *     ▲                                                             │
 *     └── another leader, epoch or connection · NotLeader ──────────┘
 * publish, settle ──► result from the queue · deadline passed: nack · queue deleted: ack
 * ACTIVE ──close──► CLOSING ──nothing pending──► CLOSE_SENT (again in each session) ──result · deadline──► FINISHED
 * </pre>
 *
 * Owned by the channel's executor. Time is supplied by the caller. Memory is bounded by the channel's limit on
 * unconfirmed publishes.
 */
public final class OriginCore {
    private static final int INITIAL_CAPACITY = 1;
    /** A timeout of about a century, which never expires but does not overflow when added to a timestamp. */
    private static final long NO_DEADLINE = Long.MAX_VALUE / 3;
    /** How long a closed channel keeps trying to notify the leader: one minute. */
    private static final long CLOSE_TIMEOUT_NANOS = 60_000_000_000L;

    private final ChannelKey channel;
    private final OriginOutput output;
    private final ProtocolRules rules;
    private final long deadlineNanos;
    private final @Nullable DeadLetterSource source;

    /**
     * Ring buffer of the pending publishes, oldest first. The payload is a message, or the ids acked by a transaction.
     * A completed entry has a null payload, and is removed when it reaches the head.
     */
    private long[] numbers = new long[INITIAL_CAPACITY];

    private @Nullable Object[] payloads = new Object[INITIAL_CAPACITY];
    /** The epoch in which each entry was first sent, or 0 if it has not been sent. */
    private long[] firstSentEpochs = new long[INITIAL_CAPACITY];

    private long[] deadlines = new long[INITIAL_CAPACITY];
    private int head;
    private int count;
    private int pendingCount;
    private long lastNumber;
    /** Dead letters up to this number were sent before the last refusal was known. */
    private long lastNumberAtRefusal;

    private int leader = ReplicaSet.NO_NODE;
    private long epoch;
    private long connection;
    private long session;
    private SessionState state = SessionState.NONE;
    private ChannelState channelState = ChannelState.ACTIVE;
    private OptionalLong closeDeadline = OptionalLong.empty();

    private enum SessionState {
        NONE,
        OPEN,
        QUEUE_DELETED
    }

    private enum ChannelState {
        ACTIVE,
        CLOSING,
        CLOSE_SENT,
        FINISHED
    }

    /** @param deadlineNanos how long a publish may wait for its confirm */
    public OriginCore(ChannelKey channel, long deadlineNanos, OriginOutput output) {
        this(channel, deadlineNanos, output, ProtocolRules.ALL, null);
    }

    /** Creates an instance that publishes a queue's dead letters. These never time out. */
    public OriginCore(ChannelKey channel, DeadLetterSource source, OriginOutput output) {
        this(channel, NO_DEADLINE, output, ProtocolRules.ALL, source);
    }

    OriginCore(
            ChannelKey channel,
            long deadlineNanos,
            OriginOutput output,
            ProtocolRules rules,
            @Nullable DeadLetterSource source) {
        this.source = source;
        this.channel = channel;
        this.deadlineNanos = deadlineNanos;
        this.output = output;
        this.rules = rules;
    }

    /** Returns the number of publishes that have not been confirmed or nacked yet. */
    public int pendingCount() {
        return pendingCount;
    }

    /**
     * Adds a publish, whose number must be higher than all previous ones. {@code isResent} is true if the message was
     * sent before under another number or channel. {@code mayLinger} applies only if it can be sent immediately.
     */
    public void publish(long number, Message message, boolean isResent, boolean mayLinger, long nowNanos) {
        add(number, message, isResent, mayLinger, nowNanos);
    }

    /** Adds a transaction's consumer acks, by message id. They are numbered and confirmed like a publish. */
    public void settle(long number, IdRangeSet ids, long nowNanos) {
        add(number, ids, false, false, nowNanos);
    }

    private void add(long number, Object payload, boolean wasSent, boolean mayLinger, long nowNanos) {
        if (number <= lastNumber) {
            throw new IllegalStateException("publish " + number + " after " + lastNumber);
        }
        lastNumber = number;
        if (state == SessionState.QUEUE_DELETED) {
            output.onResult(number, PublishOutcome.CONFIRMED);
            return;
        }
        if (count == numbers.length) {
            grow();
        }
        int slot = slot(count++);
        numbers[slot] = number;
        payloads[slot] = payload;
        firstSentEpochs[slot] = wasSent ? OriginMessage.Publish.BEFORE_ALL_EPOCHS : 0;
        deadlines[slot] = nowNanos + deadlineNanos;
        pendingCount++;
        if (isOpen()) {
            send(slot, mayLinger);
        }
    }

    /**
     * Switches to the queue's current leader. {@code leaderNode} is {@link ReplicaSet#NO_NODE} while the leader is
     * unreachable, and {@code connectionNumber} changes on every reconnect.
     */
    public void updateLeader(int leaderNode, long leaderEpoch, long connectionNumber) {
        if (leaderNode == leader && leaderEpoch == epoch && connectionNumber == connection) {
            return;
        }
        if (!rules.isEnabled(ProtocolRule.OWN_PUBLISHES_ARE_KEPT) && leader == channel.node()) {
            dropSent();
        }
        leader = leaderNode;
        epoch = leaderEpoch;
        connection = connectionNumber;
        endSession();
        openSession();
    }

    private void endSession() {
        state = isOpen() ? SessionState.NONE : state;
    }

    /** Drops the publishes that were sent to a local leader. Only used by tests, to prove that this is unsafe. */
    private void dropSent() {
        while (count > 0 && firstSentEpochs[head] != 0) {
            payloads[head] = null;
            removeCompleted();
        }
    }

    /** Opens a session unless there is one. Call some time after a NotLeader response. */
    public void openSession() {
        if (leader == ReplicaSet.NO_NODE || state != SessionState.NONE || channelState == ChannelState.FINISHED) {
            return;
        }
        if (count > 0 && numbers[head] <= lastNumberAtRefusal) {
            // A resend would overtake the refused dead letter, so the source must repeat them all.
            completeRange(0, lastNumber, PublishOutcome.UNAVAILABLE);
        }
        state = SessionState.OPEN;
        channelState = channelState == ChannelState.CLOSE_SENT ? ChannelState.CLOSING : channelState;
        session++;
        output.send(
                leader,
                source == null
                        ? new OriginMessage.Open(channel, epoch, session)
                        : new OriginMessage.Open(channel, epoch, session, source.incarnation(), source.epoch()));
        if (rules.isEnabled(ProtocolRule.RESEND_IN_ORDER)) {
            resend();
        } else {
            for (int i = count - 1; i >= 0 && isOpen(); i--) {
                send(slot(i), false);
            }
        }
        closeIfEmpty();
    }

    /** Resends pending publishes in order. A local leader may respond re-entrantly, so the index is recomputed. */
    private void resend() {
        long number = 0;
        for (int i = 0; isOpen() && i < count; i = lowerBound(number + 1)) {
            number = numbers[slot(i)];
            send(slot(i), false);
        }
    }

    private void send(int slot, boolean mayLinger) {
        Object payload = payloads[slot];
        long firstEpoch = firstSentEpochs[slot];
        if (firstEpoch == 0) {
            firstSentEpochs[slot] = epoch;
        }
        if (payload instanceof Message message) {
            long reportedEpoch = rules.isEnabled(ProtocolRule.RESEND_IS_FLAGGED) ? firstEpoch : 0;
            output.send(
                    leader,
                    new OriginMessage.Publish(
                            channel, epoch, session, numbers[slot], numbers[head], reportedEpoch, message, mayLinger));
        } else if (payload instanceof IdRangeSet ids) {
            output.send(leader, new OriginMessage.Settle(channel, epoch, session, numbers[slot], ids));
        }
    }

    /** Handles a confirm, a nack or a session rejection. After a rejection, call {@link #openSession}. */
    public void onMessage(OriginMessage.ToOrigin message) {
        if (message instanceof OriginMessage.PublishResult response) {
            if (source != null && !response.outcome().isConfirmed()) {
                lastNumberAtRefusal = lastNumber;
            }
            completeRange(response.from(), response.to(), response.outcome());
        } else if (message instanceof OriginMessage.NotLeader notLeader
                && notLeader.session() == session
                && notLeader.epoch() == epoch) {
            endSession();
        }
    }

    /** Returns whether a session is open. If not, {@link #openSession} or a leader change opens the next one. */
    public boolean isOpen() {
        return state == SessionState.OPEN;
    }

    private void completeRange(long from, long to, PublishOutcome outcome) {
        for (int i = lowerBound(from); i < count && numbers[slot(i)] <= to; i++) {
            settle(slot(i), outcome);
        }
        if (channelState == ChannelState.CLOSE_SENT && from <= lastNumber + 1 && to > lastNumber) {
            finish();
        }
        removeCompleted();
    }

    private void settle(int slot, PublishOutcome outcome) {
        if (payloads[slot] != null) {
            payloads[slot] = null;
            pendingCount--;
            output.onResult(numbers[slot], outcome);
        }
    }

    private void removeCompleted() {
        while (count > 0 && payloads[head] == null) {
            head = (head + 1) & (numbers.length - 1);
            count--;
        }
        closeIfEmpty();
    }

    /** Nacks the publishes that are past their deadline. Call regularly. */
    public void tick(long nowNanos) {
        while (count > 0 && deadlines[head] - nowNanos <= 0) {
            settle(head, PublishOutcome.UNAVAILABLE);
            head = (head + 1) & (numbers.length - 1);
            count--;
        }
        if (channelState != ChannelState.ACTIVE && count == 0 && closeDeadline.isEmpty()) {
            closeDeadline = OptionalLong.of(nowNanos + Math.min(deadlineNanos, CLOSE_TIMEOUT_NANOS));
        }
        // Give up notifying the leader of the close. The leader removes the channel anyway when this node restarts.
        if (closeDeadline.isPresent() && closeDeadline.getAsLong() - nowNanos <= 0) {
            finish();
        }
        removeCompleted();
    }

    /** Called when the queue is deleted. Confirms all pending publishes, as if they had been consumed. */
    public void onQueueDeleted() {
        state = SessionState.QUEUE_DELETED;
        for (int i = 0; i < count; i++) {
            settle(slot(i), PublishOutcome.CONFIRMED);
        }
        count = 0;
        if (channelState != ChannelState.ACTIVE) {
            finish();
        }
    }

    /**
     * Notifies the target queue that dead letters have been settled in their source queue. If it is unreachable, it
     * keeps their deduplication entries until a later notification covers them.
     */
    public void sendDeadLettersSettled(MessageId floor, IdRangeSet deadLetters) {
        if (isOpen() && source != null) {
            output.send(
                    leader,
                    new OriginMessage.DeadLettersSettled(
                            channel, epoch, session, source.incarnation(), floor, deadLetters));
        }
    }

    /** Discards the pending publishes without reporting results, because they will be republished elsewhere. */
    public void discardPending() {
        Arrays.fill(payloads, null);
        pendingCount = 0;
        removeCompleted();
    }

    /** Closes the channel. Pending dead letters are discarded, as the source queue's next leader resends them. */
    public void close() {
        channelState = channelState == ChannelState.ACTIVE ? ChannelState.CLOSING : channelState;
        if (source != null) {
            discardPending();
        }
        closeIfEmpty();
    }

    private void closeIfEmpty() {
        boolean isDue = channelState == ChannelState.CLOSING && count == 0;
        if (isDue && lastNumber == 0) {
            finish();
        } else if (isDue && isOpen()) {
            channelState = ChannelState.CLOSE_SENT;
            output.send(leader, new OriginMessage.Close(channel, epoch, session, lastNumber + 1));
        }
    }

    private void finish() {
        if (channelState != ChannelState.FINISHED) {
            channelState = ChannelState.FINISHED;
            endSession();
            output.onFinished();
        }
    }

    private int lowerBound(long number) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (numbers[slot(middle)] < number) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int slot(int i) {
        return (head + i) & (numbers.length - 1);
    }

    private void grow() {
        int headLength = numbers.length - head;
        long[] newNumbers = new long[2 * count];
        @Nullable Object[] newPayloads = new Object[2 * count];
        long[] newEpochs = new long[2 * count];
        long[] newDeadlines = new long[2 * count];
        copyRing(numbers, newNumbers, headLength);
        copyRing(payloads, newPayloads, headLength);
        copyRing(firstSentEpochs, newEpochs, headLength);
        copyRing(deadlines, newDeadlines, headLength);
        numbers = newNumbers;
        payloads = newPayloads;
        firstSentEpochs = newEpochs;
        deadlines = newDeadlines;
        head = 0;
    }

    @SuppressWarnings("SuspiciousSystemArraycopy") // both arguments are always arrays of the same type
    private void copyRing(Object ring, Object target, int headLength) {
        System.arraycopy(ring, head, target, 0, headLength);
        System.arraycopy(ring, 0, target, headLength, head);
    }
}
