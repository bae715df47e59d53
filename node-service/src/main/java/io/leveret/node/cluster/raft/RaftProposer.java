package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsUnavailableException;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterImage.ClientResults;
import io.leveret.node.cluster.metadata.CommandCodec;
import io.leveret.node.cluster.metadata.CommandCodec.Proposal;
import io.leveret.node.cluster.metadata.LogPosition;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.cluster.metadata.ProposalId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Sends proposals to the Raft leader until this node has applied them:
 *
 * <pre>
 * waiting --(the last entry is applied)-----> sent --(applied here)--> answered
 *                                             |  ^--(refused, lost, no leader: again after a pause)
 *                                             '--(deadline)--> failed, outcome unknown
 * </pre>
 *
 * <p>A repeated proposal does no harm, because the image recognises its number. Steps run on the worker of the store,
 * {@link #propose} and {@link #applied} on any thread.
 */
final class RaftProposer {
    /**
     * Maximum number of sent proposals without an answer. It is below the number of results that the image keeps per
     * client.
     */
    static final int UNDER_WAY_MAX = 1024;

    /** Maximum number of waiting proposals, enough for a whole definitions file. Further ones fail at once. */
    static final int WAITING_MAX = 100_000;

    /** An entry of this size takes no further proposal. */
    private static final int GROUP_BYTES = 32 << 10;

    private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();
    /** An entry that takes longer, for example because its leader has gone, holds back no other. */
    private static final long HOLD_NANOS = Duration.ofMillis(50).toNanos();
    /** Time after which a request without an answer is sent again. */
    private static final long ATTEMPT_NANOS = Duration.ofSeconds(4).toNanos();

    private final NodeName node;
    private final NodeIdentity identity;
    private final RaftOperations raft;
    private final long deadlineNanos;
    private final BiConsumer<ClusterCommand, LogPosition> catchUp;
    private final Queue<PendingProposal> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waitingCount = new AtomicInteger();
    private final ConcurrentSkipListMap<Long, PendingProposal> underWay = new ConcurrentSkipListMap<>();
    /** The proposals of the last entry that was sent. */
    private List<PendingProposal> lastSent = List.of();

    private long holdUntil;
    private long lastNumber;
    private volatile boolean isClosed;

    /** @param catchUp makes this node learn of commits at once, not with the next heartbeat of the Raft leader */
    RaftProposer(
            NodeName node,
            NodeIdentity identity,
            RaftOperations raft,
            Duration deadline,
            BiConsumer<ClusterCommand, LogPosition> catchUp) {
        this.node = node;
        this.identity = identity;
        this.raft = raft;
        this.deadlineNanos = deadline.toNanos();
        this.catchUp = catchUp;
    }

    /** A proposal without an answer. Fields without a comment belong to the worker. */
    private static final class PendingProposal {
        final ClusterCommand command;
        final String author;
        final CompletableFuture<Outcome> answer = new CompletableFuture<>();
        final long deadline;
        byte[] bytes = {};
        /** Written by the thread that receives the reply of an attempt. */
        volatile long nextAttempt;

        PendingProposal(ClusterCommand command, String author, long deadline) {
            this.command = command;
            this.author = author;
            this.deadline = deadline;
        }
    }

    CompletableFuture<Outcome> propose(ClusterCommand command, String author, long now) {
        PendingProposal pending = new PendingProposal(command, author, now + deadlineNanos);
        if (waitingCount.incrementAndGet() > WAITING_MAX) {
            waitingCount.decrementAndGet();
            pending.answer.completeExceptionally(
                    new DefinitionsUnavailableException("too many metadata changes are pending"));
        } else {
            waiting.add(pending);
            if (isClosed) {
                refuseWaiting();
            }
        }
        return pending.answer;
    }

    /**
     * Sends the proposals that may be sent. @return nanoseconds until the next step may have work, or null when none
     * waits
     */
    @Nullable
    Long step(long now) {
        if (holdsBack(now)) {
            return holdUntil - now;
        }
        while (underWay.size() < UNDER_WAY_MAX) {
            PendingProposal next = waiting.poll();
            if (next == null) {
                break;
            }
            waitingCount.decrementAndGet();
            long number = ++lastNumber;
            // One look at the map: the thread that applies the log may remove the last entry at any moment.
            Map.Entry<Long, PendingProposal> oldest = underWay.firstEntry();
            long floor = oldest == null ? number : oldest.getKey();
            ProposalId op = new ProposalId(node, identity.storeId(), identity.boot(), number, floor);
            begin(next, op);
        }
        List<PendingProposal> due = new ArrayList<>();
        underWay.forEach((number, pending) -> {
            if (pending.deadline - now <= 0) {
                underWay.remove(number);
                pending.answer.completeExceptionally(
                        new DefinitionsUnavailableException("the metadata change timed out; it may still take effect"));
            } else if (pending.nextAttempt - now <= 0) {
                due.add(pending);
            }
        });
        attemptInGroups(due, now);
        return underWay.isEmpty() && waiting.isEmpty() ? null : RETRY_NANOS;
    }

    /**
     * Group commit: what comes while an entry is under way waits for it, and shares the next one. A lone proposal never waits.
     */
    private boolean holdsBack(long now) {
        return holdUntil - now > 0 && lastSent.stream().anyMatch(each -> !each.answer.isDone());
    }

    /** Whether a step has proposals to send, once an entry is applied. */
    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** The next step sends all proposals without an answer again. */
    void resend(long now) {
        underWay.values().forEach(each -> each.nextAttempt = now);
    }

    private void begin(PendingProposal pending, ProposalId op) {
        byte[] bytes;
        try {
            bytes = CommandCodec.encodeReadable(new Proposal(op, pending.command));
        } catch (CodecException e) {
            pending.answer.complete(
                    Outcome.refused(RefusalKind.PRECONDITION_FAILED, "the change cannot be stored: " + e.getMessage()));
            return;
        }
        if (bytes.length > RaftTuning.COMMAND_BYTES_MAX / 2) {
            pending.answer.completeExceptionally(new IllegalArgumentException("a change of " + bytes.length
                    + " bytes is too large; the limit is " + RaftTuning.COMMAND_BYTES_MAX / 2));
            return;
        }
        pending.bytes = bytes;
        pending.nextAttempt = pending.deadline - deadlineNanos;
        underWay.put(op.number(), pending);
    }

    /** Proposals that wait together share an entry, which costs much more than a command in it. */
    private void attemptInGroups(List<PendingProposal> due, long now) {
        int from = 0;
        int bytes = 0;
        for (int i = 0; i < due.size(); i++) {
            bytes += due.get(i).bytes.length;
            if (bytes >= GROUP_BYTES || i == due.size() - 1) {
                attempt(due.subList(from, i + 1), now);
                from = i + 1;
                bytes = 0;
            }
        }
    }

    private void attempt(List<PendingProposal> group, long now) {
        RaftPeerId leader = raft.leader();
        group.forEach(each -> each.nextAttempt = now + (leader == null ? RETRY_NANOS : ATTEMPT_NANOS));
        if (leader != null) {
            lastSent = group;
            holdUntil = now + HOLD_NANOS;
            raft.write(CommandCodec.group(group.stream().map(each -> each.bytes).toList()), leader)
                    .whenComplete((reply, failure) -> group.forEach(each -> answered(each, reply, now)));
        }
    }

    private void answered(PendingProposal pending, @Nullable RaftClientReply reply, long sentAt) {
        boolean isAgreed = reply != null && reply.isSuccess();
        // A successful reply needs no action, because the answer comes from this node's own log.
        pending.nextAttempt = isAgreed ? pending.deadline : sentAt + RETRY_NANOS;
        if (reply != null && isAgreed && !pending.answer.isDone() && !raft.isLeader()) {
            catchUp.accept(
                    pending.command,
                    LogPosition.read(reply.getMessage().getContent().asReadOnlyByteBuffer()));
        }
    }

    /**
     * Who wanted a proposal of this process; null for one of another process. Ask before {@link #applied}. After the
     * deadline the author is forgotten.
     */
    @Nullable
    String author(ProposalId op) {
        if (!isOurs(op.node(), op.boot(), op.storeId())) {
            return null;
        }
        PendingProposal pending = underWay.get(op.number());
        return pending == null ? Definitions.BY_ITSELF : pending.author;
    }

    /** A proposal took effect on this node. Returns whether somebody waited for it here. */
    boolean applied(ProposalId op, Outcome outcome) {
        if (isOurs(op.node(), op.boot(), op.storeId())) {
            PendingProposal pending = underWay.remove(op.number());
            if (pending != null) {
                pending.answer.complete(outcome);
                return true;
            }
        }
        return false;
    }

    /** A whole image was installed. The proposals whose results it contains were applied. */
    void reloaded(ClusterImage image) {
        ClientResults results = image.results.get(node);
        if (results != null && isOurs(node, results.boot(), results.storeId())) {
            underWay.forEach((number, pending) -> {
                Outcome outcome = results.byNumber().get(number);
                if (outcome != null && underWay.remove(number, pending)) {
                    pending.answer.complete(outcome);
                }
            });
        }
    }

    private boolean isOurs(NodeName name, long boot, UUID storeId) {
        return name.equals(node) && boot == identity.boot() && storeId.equals(identity.storeId());
    }

    /** Fails all proposals without an answer. Called after the last step. */
    void close() {
        isClosed = true;
        underWay.values().forEach(RaftProposer::refuse);
        underWay.clear();
        refuseWaiting();
    }

    private void refuseWaiting() {
        for (PendingProposal pending = waiting.poll(); pending != null; pending = waiting.poll()) {
            waitingCount.decrementAndGet();
            refuse(pending);
        }
    }

    private static void refuse(PendingProposal pending) {
        pending.answer.completeExceptionally(new DefinitionsUnavailableException("this node is stopping"));
    }
}
