package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.DeadLetterSource;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the publishes of one channel to one queue until they are answered, and sends them again to a new leader. It
 * does so also when the leader is on this node, because the leadership can move away. See
 * docs/internals/replication.md, "Publish and confirm" and "Copies of a publish".
 *
 * <pre>
 * no session ──leader known──► Open, all unanswered in order ──► session: each new publish is sent at once
 *     ▲                                                             │
 *     └── another leader, epoch or connection · NotLeader ──────────┘
 * publish, settle ──► answered by the queue · deadline passed: nack · queue deleted: ack
 * closed  ──► when all is answered: Close, itself answered, then finished
 * </pre>
 *
 * Owned by the channel's executor. Bound: the channel's window, which counts what is unanswered. Time is given by the
 * caller.
 */
public final class OriginCore {
    private static final int INITIAL_CAPACITY = 1;
    /** About a century. */
    private static final long NO_DEADLINE = Long.MAX_VALUE / 3;
    /** How long a closed channel tries to tell the leader so: a minute. */
    private static final long CLOSE_TIMEOUT_NANOS = 60_000_000_000L;

    private final ChannelKey channel;
    private final OriginOutput output;
    private final ProtocolRules rules;
    private final long deadlineNanos;
    private final @Nullable DeadLetterSource source;

    /**
     * A ring of the unanswered publishes, oldest first. The content is a message, or the ids that a transaction acked.
     * An answered entry has no content, and leaves the ring when it is the oldest.
     */
    private long[] numbers = new long[INITIAL_CAPACITY];

    private @Nullable Object[] payloads = new Object[INITIAL_CAPACITY];
    /** The epoch in which it was sent first; 0: it was not sent. */
    private long[] firstSentEpochs = new long[INITIAL_CAPACITY];

    private long[] deadlines = new long[INITIAL_CAPACITY];
    private int head;
    private int count;
    private int pendingCount;
    private long lastNumber;

    private int leader = ReplicaSet.NO_NODE;
    private long epoch;
    private long connection;
    private long session;
    private boolean isOpen;
    private boolean isClosing;
    private boolean isCloseSent;
    private boolean isFinished;
    private boolean isDeleted;
    private boolean hasCloseDeadline;
    private long closeDeadline;

    /** @param deadlineNanos how long a publish may wait for its answer */
    public OriginCore(ChannelKey channel, long deadlineNanos, OriginOutput output) {
        this(channel, deadlineNanos, output, ProtocolRules.ALL);
    }

    /** For the dead letters of a queue. They have no deadline. */
    public OriginCore(ChannelKey channel, DeadLetterSource source, OriginOutput output) {
        this(channel, NO_DEADLINE, output, ProtocolRules.ALL, source);
    }

    OriginCore(ChannelKey channel, long deadlineNanos, OriginOutput output, ProtocolRules rules) {
        this(channel, deadlineNanos, output, rules, null);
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

    /** How many publishes are not answered yet. */
    public int pendingCount() {
        return pendingCount;
    }

    /** Adds a publish. Its number must be higher than all before. */
    public void publish(long number, Message message, long nowNanos) {
        publish(number, message, false, nowNanos);
    }

    /** Adds a publish. @param isResent whether it was published before under another number, perhaps by another channel */
    public void publish(long number, Message message, boolean isResent, long nowNanos) {
        add(number, message, isResent, nowNanos);
    }

    /** Adds the acks of a transaction, by message id. Their number is one like those of publishes. */
    public void settle(long number, IdRangeSet ids, long nowNanos) {
        add(number, ids, false, nowNanos);
    }

    private void add(long number, Object payload, boolean wasSent, long nowNanos) {
        if (number <= lastNumber) {
            throw new IllegalStateException("publish " + number + " after " + lastNumber);
        }
        lastNumber = number;
        if (isDeleted) {
            output.onResult(number, true);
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
        if (isOpen) {
            send(slot);
        }
    }

    /**
     * Where the queue is led now.
     *
     * @param leaderNode {@link ReplicaSet#NO_NODE} while it cannot be reached
     * @param connectionNumber names the connection to that node; another number is another connection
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
        isOpen = false;
        openSession();
    }

    /** Opens a new session with the same leader, if it refused the last one. Call it some time after a NotLeader. */
    public void retry() {
        if (!isOpen) {
            openSession();
        }
    }

    /** What a leader on this node would have taken with it. */
    private void dropSent() {
        while (count > 0 && firstSentEpochs[head] != 0) {
            payloads[head] = null;
            removeCompleted();
        }
    }

    private void openSession() {
        if (leader == ReplicaSet.NO_NODE || isFinished || isDeleted) {
            return;
        }
        isOpen = true;
        isCloseSent = false;
        session++;
        output.send(
                leader,
                source == null
                        ? new OriginMessage.Open(channel, epoch, session)
                        : new OriginMessage.Open(channel, epoch, session, source.incarnation(), source.epoch()));
        if (rules.isEnabled(ProtocolRule.RESEND_IN_ORDER)) {
            resend();
        } else {
            for (int i = count - 1; i >= 0 && isOpen; i--) {
                send(slot(i));
            }
        }
        closeIfEmpty();
    }

    /**
     * Sends all unanswered publishes in their order. A leader on this node may answer at once, which changes the ring.
     * So each place is looked up anew.
     */
    private void resend() {
        int i = 0;
        while (isOpen && i < count) {
            long number = numbers[slot(i)];
            send(slot(i));
            i = lowerBound(number + 1);
        }
    }

    private void send(int slot) {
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
                            channel, epoch, session, numbers[slot], numbers[head], reportedEpoch, message));
        } else if (payload instanceof IdRangeSet ids) {
            output.send(leader, new OriginMessage.Settle(channel, epoch, session, numbers[slot], ids));
        }
    }

    /** Takes an answer, or the refusal of a session. After a refusal call {@link #retry} in a while. */
    public void onMessage(OriginMessage.ToOrigin message) {
        if (message instanceof OriginMessage.PublishResult response) {
            completeRange(response.from(), response.to(), response.isConfirmed());
        } else if (message instanceof OriginMessage.NotLeader notLeader) {
            if (notLeader.session() == session && notLeader.epoch() == epoch) {
                isOpen = false;
            }
        }
    }

    /** Whether a session is open. If not, the next one begins with {@link #retry} or another leader. */
    public boolean isOpen() {
        return isOpen;
    }

    private void completeRange(long from, long to, boolean isConfirmed) {
        for (int i = lowerBound(from); i < count; i++) {
            int slot = slot(i);
            if (numbers[slot] > to) {
                break;
            }
            settle(slot, isConfirmed);
        }
        if (isClosing && isCloseSent && from <= lastNumber + 1 && to > lastNumber) {
            finish();
            return;
        }
        removeCompleted();
    }

    private void settle(int slot, boolean isConfirmed) {
        if (payloads[slot] != null) {
            payloads[slot] = null;
            pendingCount--;
            output.onResult(numbers[slot], isConfirmed);
        }
    }

    private void removeCompleted() {
        while (count > 0 && payloads[head] == null) {
            head = (head + 1) & (numbers.length - 1);
            count--;
        }
        closeIfEmpty();
    }

    /** Refuses publishes that have waited longer than the deadline. Call it regularly. */
    public void tick(long nowNanos) {
        while (count > 0 && deadlines[head] - nowNanos <= 0) {
            settle(head, false);
            head = (head + 1) & (numbers.length - 1);
            count--;
        }
        if (isClosing && count == 0 && !hasCloseDeadline) {
            hasCloseDeadline = true;
            closeDeadline = nowNanos + Math.min(deadlineNanos, CLOSE_TIMEOUT_NANOS);
        }
        // The leader need not be told: it forgets the channel when this node restarts.
        if (hasCloseDeadline && closeDeadline - nowNanos <= 0) {
            finish();
            return;
        }
        removeCompleted();
    }

    /** The queue was deleted. Its publishes are confirmed, as if their messages had been consumed. */
    public void onQueueDeleted() {
        isDeleted = true;
        isOpen = false;
        for (int i = 0; i < count; i++) {
            settle(slot(i), true);
        }
        count = 0;
        if (isClosing) {
            finish();
        }
    }

    /**
     * Tells the target that dead letters have left their source for good. A target that is not reached remembers them
     * until a later floor passes them.
     */
    public void sendDeadLettersSettled(MessageId floor, IdRangeSet deadLetters) {
        if (isOpen && source != null) {
            output.send(
                    leader,
                    new OriginMessage.DeadLettersSettled(
                            channel, epoch, session, source.incarnation(), floor, deadLetters));
        }
    }

    /** Forgets what is unanswered, because somebody else publishes it again. No answers follow. */
    public void discardPending() {
        Arrays.fill(payloads, null);
        pendingCount = 0;
        removeCompleted();
    }

    /**
     * The channel publishes no more. Unanswered dead letters are dropped here: the next leader of their source sends
     * them again.
     */
    public void close() {
        isClosing = true;
        if (source != null) {
            discardPending();
        }
        closeIfEmpty();
    }

    private void closeIfEmpty() {
        if (!isClosing || count > 0 || isFinished) {
            return;
        }
        if (lastNumber == 0) {
            finish();
        } else if (isOpen && !isCloseSent) {
            isCloseSent = true;
            output.send(leader, new OriginMessage.Close(channel, epoch, session, lastNumber + 1));
        }
    }

    private void finish() {
        if (!isFinished) {
            isFinished = true;
            isOpen = false;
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
        long[] newFirstSentEpochs = new long[2 * count];
        long[] newDeadlines = new long[2 * count];
        copyRing(numbers, newNumbers, headLength);
        copyRing(payloads, newPayloads, headLength);
        copyRing(firstSentEpochs, newFirstSentEpochs, headLength);
        copyRing(deadlines, newDeadlines, headLength);
        numbers = newNumbers;
        payloads = newPayloads;
        firstSentEpochs = newFirstSentEpochs;
        deadlines = newDeadlines;
        head = 0;
    }

    @SuppressWarnings("SuspiciousSystemArraycopy") // both arguments are always arrays of the same type
    private void copyRing(Object ring, Object target, int headLength) {
        System.arraycopy(ring, head, target, 0, headLength);
        System.arraycopy(ring, 0, target, headLength, head);
    }
}
