package io.leveret.node.cluster.lease;

import static io.leveret.node.cluster.lease.LeaseGrantor.LEASE_NANOS;

import io.leveret.model.NodeName;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.broker.definitions.DefinitionsUnavailableException;
import io.leveret.node.cluster.lease.LeaseGrantor.Grant;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lease that allows this node to route messages. While it is valid, the node's definitions include every change that
 * any node has confirmed to a client.
 *
 * <p>A renewal requests the definitions version from the Raft voters. Any half of them overlaps every majority, so once
 * half have responded and this node has applied their versions, the lease is valid for {@link LeaseGrantor#LEASE_NANOS}
 * from the time of the request. Renewals bypass the Raft leader, so an election does not interrupt them.
 *
 * <p>Links share the event loops with clients, and a burst of connections can delay them by seconds. This class
 * therefore has its own thread, and hedges a slow renewal by repeating it over the Raft connections.
 *
 * <p>The public methods are thread-safe; everything else is owned by one executor. There is one waiter per caller.
 */
final class RoutingLease {
    private static final Logger LOG = LoggerFactory.getLogger(RoutingLease.class);

    private static final long RENEWAL_INTERVAL_NANOS = LEASE_NANOS / 4;
    private static final long HEDGE_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /**
     * How long after a voter's last grant over the link it may be asked over Raft. A node whose links stay unusable
     * cannot respond to barriers, so its lease would delay every definition change. Requiring a grant over the link
     * also ensures that the release by this node's previous process cannot cancel a later grant.
     */
    static final long HEDGE_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LeaseContext context;
    private final ConditionLog lapse = new ConditionLog(LOG);
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final long maxWaitNanos;
    private final Map<NodeName, Long> lastLinkGrantNanos = new HashMap<>();

    private volatile long expiryNanos;
    /**
     * True while some cluster member lacks lease support. This node then routes without a lease, and definition changes
     * wait until it has applied them or is recorded as down.
     */
    private volatile boolean isExempt;

    private List<CompletableFuture<@Nullable Void>> waiters = new ArrayList<>();
    private Cancellable waitTimeout = () -> {};
    private int renewalsInFlight;
    private boolean isRenewalDue;
    private boolean isReleased;

    /** @param maxWaitNanos how long {@link #whenValid} waits before it fails */
    RoutingLease(LeaseContext context, SerialExecutor executor, NodeClock clock, long maxWaitNanos) {
        this.context = context;
        this.executor = executor;
        this.clock = clock;
        this.maxWaitNanos = maxWaitNanos;
        this.expiryNanos = clock.nanoTime();
    }

    /** Starts renewing the lease. The node must have caught up with a majority. */
    public void start() {
        executor.execute(this::renew);
    }

    /** Whether the lease is valid. Callers must read the definitions after this check, not before. */
    public boolean isValid() {
        return isExempt || expiryNanos - clock.nanoTime() > 0;
    }

    /** Completes when the lease is valid. Fails with {@link DefinitionsUnavailableException} if it stays expired. */
    public CompletionStage<@Nullable Void> whenValid() {
        CompletableFuture<@Nullable Void> waiter = new CompletableFuture<>();
        executor.execute(() -> {
            if (waiters.isEmpty()) {
                waitTimeout = executor.schedule(this::failWaiters, maxWaitNanos);
            }
            waiters.add(waiter);
            notifyWaiters();
        });
        return waiter;
    }

    /** Releases the lease permanently, so that definition changes need not wait for its expiry after a shutdown. */
    public void release() {
        executor.execute(() -> {
            isReleased = true;
            expiryNanos = clock.nanoTime();
            if (context.isLeaseEnabled()) {
                isExempt = false;
                context.voters().stream()
                        .filter(voter -> !voter.equals(context.localNode()))
                        .forEach(voter -> sendRequest(voter, LeaseGrantor.RELEASE));
            }
        });
    }

    private CompletionStage<PeerResponse> sendRequest(NodeName voter, byte type) {
        return context.send(voter, PeerServiceId.ROUTING_LEASE, ByteBuffer.wrap(new byte[] {type}), LEASE_NANOS);
    }

    private void onRenewalDue() {
        isRenewalDue = true;
        renewIfDue();
    }

    /**
     * Lets renewals overlap while the lease is valid, so that a slow one does not postpone the next. Once it has lapsed
     * they do not, or a node that cannot apply the log would keep acquiring grants that delay definition changes.
     */
    private void renewIfDue() {
        if (isRenewalDue && (renewalsInFlight == 0 || isValid())) {
            renew();
        }
    }

    private void renew() {
        if (isReleased) {
            return;
        }
        long requestedAt = clock.nanoTime();
        isRenewalDue = false;
        renewalsInFlight++;
        executor.schedule(this::onRenewalDue, RENEWAL_INTERVAL_NANOS);
        isExempt = !context.isLeaseEnabled();
        if (isExempt) {
            onRenewalFinished();
            return;
        }
        Renewal renewal = new Renewal();
        Cancellable hedgeTimer = executor.schedule(renewal::hedge, HEDGE_DELAY_NANOS);
        renewal.start(LEASE_NANOS).thenAccept(isGranted -> {
            hedgeTimer.cancel();
            if (isGranted) {
                applyGrants(renewal.grants.values(), requestedAt);
            } else {
                onRenewalFinished();
            }
        });
    }

    /** Extends the lease once this node has applied the definitions versions that the voters reported. */
    private void applyGrants(Collection<Grant> grants, long requestedAt) {
        CompletableFuture.allOf(grants.stream()
                        .map(grant -> context.whenApplied(grant.version()).toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .whenComplete((applied, failure) -> executor.run(() -> {
                    if (failure == null && !isReleased && requestedAt + LEASE_NANOS - expiryNanos > 0) {
                        expiryNanos = requestedAt + LEASE_NANOS;
                    }
                    onRenewalFinished();
                }));
    }

    private void onRenewalFinished() {
        renewalsInFlight--;
        notifyWaiters();

        if (isValid()) {
            lapse.resolve("this node's definitions are current again, so it resumes routing");
        } else if (!waiters.isEmpty() && !isReleased) {
            lapse.report("holding publishes: this node cannot verify with a majority that its definitions are current."
                    + " Check its links with cluster_status");
        }
        renewIfDue();
    }

    private void notifyWaiters() {
        if (!waiters.isEmpty() && isValid()) {
            takeWaiters().forEach(waiter -> waiter.complete(null));
        }
    }

    private void failWaiters() {
        DefinitionsUnavailableException failure = new DefinitionsUnavailableException(
                "this node cannot verify with a majority that its definitions are current; connect to another node");
        takeWaiters().forEach(waiter -> waiter.completeExceptionally(failure));
    }

    private List<CompletableFuture<@Nullable Void>> takeWaiters() {
        waitTimeout.cancel();
        List<CompletableFuture<@Nullable Void>> taken = waiters;
        waiters = new ArrayList<>();
        return taken;
    }

    /** One lease renewal, which needs responses from half of the Raft voters. This node counts if it is a voter. */
    private final class Renewal extends PeerPoll {
        final Map<NodeName, Grant> grants = new HashMap<>();

        Renewal() {
            super(executor);
        }

        @Override
        Collection<NodeName> pendingNodes() {
            return isReleased ? List.of() : pendingNodes(context.voters());
        }

        private List<NodeName> pendingNodes(Set<NodeName> voters) {
            int votersHash = LeaseGrantor.hashVoters(voters);
            grants.values().removeIf(grant -> grant.votersHash() != votersHash);
            return voters.stream()
                    .filter(voter -> !voter.equals(context.localNode()) && !grants.containsKey(voter))
                    .toList();
        }

        @Override
        CompletionStage<PeerResponse> send(NodeName voter) {
            return sendRequest(voter, LeaseGrantor.RENEW).thenApply(response -> {
                if (response instanceof PeerResponse.Success) {
                    lastLinkGrantNanos.put(voter, clock.nanoTime());
                }
                return response;
            });
        }

        void hedge() {
            lastLinkGrantNanos.values().removeIf(grantedAt -> clock.nanoTime() - grantedAt > HEDGE_WINDOW_NANOS);
            for (NodeName voter : pendingNodes()) {
                if (lastLinkGrantNanos.containsKey(voter)) {
                    context.sendOverRaft(voter, LeaseGrantor.encodeRaftRenewal(context.localNode(), voter))
                            .thenAccept(response -> accept(voter, response));
                }
            }
        }

        @Override
        void onResponse(NodeName voter, ByteBuffer response) {
            grants.put(voter, Grant.decode(response));
        }

        @Override
        boolean isSatisfied() {
            Set<NodeName> voters = context.voters();
            return !voters.isEmpty() && pendingNodes(voters).size() <= voters.size() / 2;
        }
    }
}
