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
 * Sends proposals to the Raft leader, and retries until this node has applied them:
 *
 * <pre>
 * queued --(previous entry is applied)--> sent --(applied locally)--> completed
 *                                         |  ^--(refused, lost or no leader: retry after a delay)
 *                                         '--(deadline)--> failed, outcome unknown
 * </pre>
 *
 * <p>Retries are safe, because the state machine deduplicates proposals by number. The Ratis client is bypassed: its
 * ordered calls fail together, its blocking calls hold a thread each, and its retry cache is missing from snapshots.
 * Runs on the metadata worker thread, but {@link #propose} and {@link #onApplied} are thread-safe.
 */
final class RaftProposer {
    /** Maximum number of proposals in flight. Lower than the number of results kept per node for deduplication. */
    static final int MAX_IN_FLIGHT = 1024;

    /** Maximum number of queued proposals, enough for a whole definitions file. Further ones fail immediately. */
    static final int MAX_QUEUED = 100_000;

    /** No more proposals are added to an entry once it reaches this size. */
    private static final int MAX_BATCH_BYTES = 32 << 10;

    private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();
    /** Maximum time that new proposals wait for the previous log entry, which may be lost with a failed leader. */
    private static final long MAX_HOLD_NANOS = Duration.ofMillis(50).toNanos();
    /** Time after which a request without a response is resent. */
    private static final long ATTEMPT_TIMEOUT_NANOS = Duration.ofSeconds(4).toNanos();

    private final NodeName node;
    private final NodeIdentity identity;
    private final RaftOperations raft;
    private final long timeoutNanos;
    private final BiConsumer<List<ClusterCommand>, LogPosition> catchUp;
    private final Queue<PendingProposal> queued = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedCount = new AtomicInteger();
    private final ConcurrentSkipListMap<Long, PendingProposal> inFlight = new ConcurrentSkipListMap<>();
    /** The proposals in the most recently sent entry. */
    private List<PendingProposal> lastSent = List.of();

    private long holdUntil;
    private long lastNumber;
    private volatile boolean isClosed;

    /** @param catchUp makes this node apply a committed entry without waiting for the Raft leader's next heartbeat */
    RaftProposer(
            NodeName node,
            NodeIdentity identity,
            RaftOperations raft,
            Duration timeout,
            BiConsumer<List<ClusterCommand>, LogPosition> catchUp) {
        this.node = node;
        this.identity = identity;
        this.raft = raft;
        this.timeoutNanos = timeout.toNanos();
        this.catchUp = catchUp;
    }

    /** A proposal that has not completed. Fields are owned by the worker unless noted otherwise. */
    private static final class PendingProposal {
        final ClusterCommand command;
        final String author;
        final CompletableFuture<Outcome> result = new CompletableFuture<>();
        final long deadline;
        byte[] bytes = {};
        /** When to resend this proposal. Also written by the thread that receives the Raft reply. */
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

    /** Sends the proposals that are due. Returns the nanoseconds until the next call, or null if none is pending. */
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
            // Read the map only once, because the apply thread may remove the last entry at any time.
            Map.Entry<Long, PendingProposal> oldest = inFlight.firstEntry();
            long floor = oldest == null ? number : oldest.getKey();
            ProposalId id = new ProposalId(node, identity.storeId(), identity.boot(), number, floor);
            encodeAndTrack(next, id);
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

    /** Whether to delay sending while a log entry is in flight, so that new proposals are batched into the next. */
    private boolean shouldHoldBack(long now) {
        return holdUntil - now > 0 && lastSent.stream().anyMatch(proposal -> !proposal.result.isDone());
    }

    /** Whether proposals are queued for the next entry. */
    boolean hasQueued() {
        return !queued.isEmpty();
    }

    /** Makes the next call of {@link #step} resend all in-flight proposals. */
    void resend(long now) {
        inFlight.values().forEach(proposal -> proposal.nextAttempt = now);
    }

    private void encodeAndTrack(PendingProposal pending, ProposalId id) {
        byte[] bytes;
        try {
            bytes = CommandCodec.encodeAndVerify(new Proposal(id, pending.command));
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
        inFlight.put(id.number(), pending);
    }

    /** Packs the proposals into few log entries and sends them, as the cost per entry dominates. */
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
                    .whenComplete((reply, failure) -> onReply(batch, reply, now));
        }
    }

    private void onReply(List<PendingProposal> batch, @Nullable RaftClientReply reply, long sentAt) {
        boolean isCommitted = reply != null && reply.isSuccess();
        // After a successful reply, stop retrying. The proposal completes when this node applies its entry.
        batch.forEach(pending -> pending.nextAttempt = isCommitted ? pending.deadline : sentAt + RETRY_NANOS);
        List<ClusterCommand> unapplied = batch.stream()
                .filter(pending -> !pending.result.isDone())
                .map(pending -> pending.command)
                .toList();
        if (reply != null && isCommitted && !unapplied.isEmpty() && !raft.isLeader()) {
            catchUp.accept(
                    unapplied,
                    LogPosition.decode(reply.getMessage().getContent().asReadOnlyByteBuffer()));
        }
    }

    /**
     * Returns the user who made a proposal, or null if it came from another process. Returns the internal user if the
     * proposal has timed out. Must be called before {@link #onApplied}.
     */
    @Nullable
    String author(ProposalId id) {
        if (!isLocalProcess(id.node(), id.boot(), id.storeId())) {
            return null;
        }
        PendingProposal pending = inFlight.get(id.number());
        return pending == null ? Definitions.INTERNAL_AUTHOR : pending.author;
    }

    /** Completes a proposal that has been applied locally. Returns whether a local caller was waiting for it. */
    boolean onApplied(ProposalId id, Outcome outcome) {
        if (isLocalProcess(id.node(), id.boot(), id.storeId())) {
            PendingProposal pending = inFlight.remove(id.number());
            if (pending != null) {
                pending.result.complete(outcome);
                return true;
            }
        }
        return false;
    }

    /** Called when a metadata snapshot is installed. Completes the proposals whose results it contains. */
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

    /** Fails all incomplete proposals. Called after the worker thread has stopped. */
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
