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
 * {@link #propose} and {@link #onApplied} on any thread.
 */
final class RaftProposer {
    /**
     * Maximum number of sent proposals without an answer. It is below the number of results that the image keeps per
     * client.
     */
    static final int MAX_IN_FLIGHT = 1024;

    /** Maximum number of waiting proposals, enough for a whole definitions file. Further ones fail at once. */
    static final int MAX_QUEUED = 100_000;

    /** An entry of this size takes no further proposal. */
    private static final int MAX_BATCH_BYTES = 32 << 10;

    private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();
    /** An entry that takes longer, for example because its leader has gone, holds back no other. */
    private static final long MAX_HOLD_NANOS = Duration.ofMillis(50).toNanos();
    /** Time after which a request without an answer is sent again. */
    private static final long ATTEMPT_TIMEOUT_NANOS = Duration.ofSeconds(4).toNanos();

    private final NodeName node;
    private final NodeIdentity identity;
    private final RaftOperations raft;
    private final long timeoutNanos;
    private final BiConsumer<ClusterCommand, LogPosition> catchUp;
    private final Queue<PendingProposal> queued = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedCount = new AtomicInteger();
    private final ConcurrentSkipListMap<Long, PendingProposal> inFlight = new ConcurrentSkipListMap<>();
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
            Duration timeout,
            BiConsumer<ClusterCommand, LogPosition> catchUp) {
        this.node = node;
        this.identity = identity;
        this.raft = raft;
        this.timeoutNanos = timeout.toNanos();
        this.catchUp = catchUp;
    }

    /** A proposal without an answer. Fields without a comment belong to the worker. */
    private static final class PendingProposal {
        final ClusterCommand command;
        final String author;
        final CompletableFuture<Outcome> result = new CompletableFuture<>();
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
        PendingProposal pending = new PendingProposal(command, author, now + timeoutNanos);
        if (queuedCount.incrementAndGet() > MAX_QUEUED) {
            queuedCount.decrementAndGet();
            pending.result.completeExceptionally(
                    new DefinitionsUnavailableException("too many metadata changes are pending"));
        } else {
            queued.add(pending);
            if (isClosed) {
                failQueued();
            }
        }
        return pending.result;
    }

    /**
     * Sends the proposals that may be sent. @return nanoseconds until the next step may have work, or null when none
     * waits
     */
    @Nullable
    Long step(long now) {
        if (shouldHoldBack(now)) {
            return holdUntil - now;
        }
        while (inFlight.size() < MAX_IN_FLIGHT) {
            PendingProposal next = queued.poll();
            if (next == null) {
                break;
            }
            queuedCount.decrementAndGet();
            long number = ++lastNumber;
            // One look at the map: the thread that applies the log may remove the last entry at any moment.
            Map.Entry<Long, PendingProposal> oldest = inFlight.firstEntry();
            long floor = oldest == null ? number : oldest.getKey();
            ProposalId proposalId = new ProposalId(node, identity.storeId(), identity.boot(), number, floor);
            encodeAndTrack(next, proposalId);
        }
        List<PendingProposal> due = new ArrayList<>();
        inFlight.forEach((number, pending) -> {
            if (pending.deadline - now <= 0) {
                inFlight.remove(number);
                pending.result.completeExceptionally(
                        new DefinitionsUnavailableException("the metadata change timed out; it may still take effect"));
            } else if (pending.nextAttempt - now <= 0) {
                due.add(pending);
            }
        });
        sendInBatches(due, now);
        return inFlight.isEmpty() && queued.isEmpty() ? null : RETRY_NANOS;
    }

    /**
     * Group commit: what comes while an entry is under way waits for it, and shares the next one. A lone proposal never waits.
     */
    private boolean shouldHoldBack(long now) {
        return holdUntil - now > 0 && lastSent.stream().anyMatch(proposal -> !proposal.result.isDone());
    }

    /** Whether a step has proposals to send, once an entry is applied. */
    boolean hasQueued() {
        return !queued.isEmpty();
    }

    /** The next step sends all proposals without an answer again. */
    void resend(long now) {
        inFlight.values().forEach(proposal -> proposal.nextAttempt = now);
    }

    private void encodeAndTrack(PendingProposal pending, ProposalId proposalId) {
        byte[] bytes;
        try {
            bytes = CommandCodec.encodeAndVerify(new Proposal(proposalId, pending.command));
        } catch (CodecException e) {
            pending.result.complete(
                    Outcome.refused(RefusalKind.PRECONDITION_FAILED, "the change cannot be stored: " + e.getMessage()));
            return;
        }
        if (bytes.length > RaftTuning.MAX_COMMAND_BYTES / 2) {
            pending.result.completeExceptionally(new IllegalArgumentException("a change of " + bytes.length
                    + " bytes is too large; the limit is " + RaftTuning.MAX_COMMAND_BYTES / 2));
            return;
        }
        pending.bytes = bytes;
        pending.nextAttempt = pending.deadline - timeoutNanos;
        inFlight.put(proposalId.number(), pending);
    }

    /** Proposals that wait together share an entry, which costs much more than a command in it. */
    private void sendInBatches(List<PendingProposal> due, long now) {
        int from = 0;
        int bytes = 0;
        for (int i = 0; i < due.size(); i++) {
            bytes += due.get(i).bytes.length;
            if (bytes >= MAX_BATCH_BYTES || i == due.size() - 1) {
                sendBatch(due.subList(from, i + 1), now);
                from = i + 1;
                bytes = 0;
            }
        }
    }

    private void sendBatch(List<PendingProposal> batch, long now) {
        RaftPeerId leader = raft.leader();
        batch.forEach(proposal -> proposal.nextAttempt = now + (leader == null ? RETRY_NANOS : ATTEMPT_TIMEOUT_NANOS));
        if (leader != null) {
            lastSent = batch;
            holdUntil = now + MAX_HOLD_NANOS;
            raft.write(
                            CommandCodec.group(batch.stream()
                                    .map(proposal -> proposal.bytes)
                                    .toList()),
                            leader)
                    .whenComplete((reply, failure) -> batch.forEach(proposal -> onReply(proposal, reply, now)));
        }
    }

    private void onReply(PendingProposal pending, @Nullable RaftClientReply reply, long sentAt) {
        boolean isCommitted = reply != null && reply.isSuccess();
        // A successful reply needs no action, because the answer comes from this node's own log.
        pending.nextAttempt = isCommitted ? pending.deadline : sentAt + RETRY_NANOS;
        if (reply != null && isCommitted && !pending.result.isDone() && !raft.isLeader()) {
            catchUp.accept(
                    pending.command,
                    LogPosition.decode(reply.getMessage().getContent().asReadOnlyByteBuffer()));
        }
    }

    /**
     * Who wanted a proposal of this process; null for one of another process. Ask before {@link #onApplied}. After the
     * deadline the author is forgotten.
     */
    @Nullable
    String author(ProposalId proposalId) {
        if (!isLocalProcess(proposalId.node(), proposalId.boot(), proposalId.storeId())) {
            return null;
        }
        PendingProposal pending = inFlight.get(proposalId.number());
        return pending == null ? Definitions.INTERNAL_AUTHOR : pending.author;
    }

    /** A proposal took effect on this node. Returns whether somebody waited for it here. */
    boolean onApplied(ProposalId proposalId, Outcome outcome) {
        if (isLocalProcess(proposalId.node(), proposalId.boot(), proposalId.storeId())) {
            PendingProposal pending = inFlight.remove(proposalId.number());
            if (pending != null) {
                pending.result.complete(outcome);
                return true;
            }
        }
        return false;
    }

    /** A whole image was installed. The proposals whose results it contains were applied. */
    void onImageReloaded(ClusterImage image) {
        ClientResults results = image.results.get(node);
        if (results != null && isLocalProcess(node, results.boot(), results.storeId())) {
            inFlight.forEach((number, pending) -> {
                Outcome outcome = results.byNumber().get(number);
                if (outcome != null && inFlight.remove(number, pending)) {
                    pending.result.complete(outcome);
                }
            });
        }
    }

    private boolean isLocalProcess(NodeName name, long boot, UUID storeId) {
        return name.equals(node) && boot == identity.boot() && storeId.equals(identity.storeId());
    }

    /** Fails all proposals without an answer. Called after the last step. */
    void close() {
        isClosed = true;
        inFlight.values().forEach(RaftProposer::failAsStopping);
        inFlight.clear();
        failQueued();
    }

    private void failQueued() {
        for (PendingProposal pending = queued.poll(); pending != null; pending = queued.poll()) {
            queuedCount.decrementAndGet();
            failAsStopping(pending);
        }
    }

    private static void failAsStopping(PendingProposal pending) {
        pending.result.completeExceptionally(new DefinitionsUnavailableException("this node is stopping"));
    }
}
