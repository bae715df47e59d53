package io.leveret.node.cluster.lease;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.lease.LeaseContext.PeerState;
import io.leveret.node.cluster.metadata.LogPosition;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The production lease protocol on simulated links, clocks and Raft. The log is a counter of changes, which any node may raise at
 * any time. After each acknowledged change and each millisecond, no broker with a valid lease may lack an acknowledged change.
 */
final class SimulatedLeases {
    static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);
    static final long BARRIER_TIMEOUT_MILLIS = 20_000;
    private static final long MAX_WAIT_MILLIS = 30_000;
    private static final long REACH_TIMEOUT_MILLIS = 15_000;

    final List<Node> nodes = new ArrayList<>();
    /** The directions in which links deliver nothing, as pairs of sender and receiver. */
    final Set<List<Node>> cuts = new HashSet<>();

    int maxLatencyMillis = 2;
    int raftRenewals;
    long committed;
    long acknowledged;
    boolean isLeaseEnabled = true;

    private final ManualExecutor time = new ManualExecutor();
    private final Random random;

    SimulatedLeases(long seed, int count) {
        random = new Random(seed);
        for (int i = 0; i < count; i++) {
            nodes.add(new Node(new NodeName("n" + i)));
        }
    }

    void startAll() {
        nodes.forEach(Node::start);
    }

    /** Cuts the node's links and its Raft connections in both directions. */
    void isolate(Node node) {
        node.isRaftCut = true;
        cutLinks(node);
    }

    /** Holds back the frames on all links of the node, as a busy event loop does. */
    void cutLinks(Node node) {
        for (Node other : nodes) {
            cuts.add(List.of(node, other));
            cuts.add(List.of(other, node));
        }
    }

    void heal() {
        cuts.clear();
        for (Node node : nodes) {
            node.isRaftCut = false;
            node.stalledUntil = 0;
        }
    }

    long now() {
        return time.nanoTime();
    }

    void advance(long millis) {
        for (long i = 0; i < millis; i++) {
            nodes.stream().filter(node -> node.process != null).forEach(node -> node.process.followLog());
            time.advanceMillis(1);
            checkInvariant();
        }
    }

    /** Returns the milliseconds until the stage is done, or -1 if it takes longer than a minute. */
    long millisUntil(CompletionStage<?> stage) {
        for (long passed = 0; passed < 60_000; passed++) {
            if (stage.toCompletableFuture().isDone()) {
                return passed;
            }
            advance(1);
        }
        return -1;
    }

    private void checkInvariant() {
        for (Node node : nodes) {
            Process process = node.process;
            if (!node.isWitness && process != null && process.lease.isValid() && process.applied < acknowledged) {
                throw new AssertionError("at %d ms %s routes with version %d, but %d is acknowledged"
                        .formatted(now() / MILLISECOND, node.name, process.applied, acknowledged));
            }
        }
    }

    final class Node {
        final NodeName name;
        boolean isWitness;
        boolean isRaftCut;
        long stalledUntil;
        double clockRate = 1;
        PeerState state = PeerState.LIVE;
        /** Null for all nodes. */
        Set<NodeName> voters;
        /** Null while the node is not running. */
        Process process;

        Node(NodeName name) {
            this.name = name;
        }

        void start() {
            state = PeerState.LIVE;
            process = new Process(this);
        }

        void kill(PeerState seenAs) {
            process = null;
            state = seenAs;
        }

        /** Commits a change through this node, and completes when it is acknowledged. */
        CompletionStage<?> declare() {
            process.applied = ++committed;
            return redeclare();
        }

        /** Acknowledges what this node has applied, as a declaration that changes nothing does. */
        CompletionStage<?> redeclare() {
            long version = process.applied;
            return process.barrier.whenPropagated().thenRun(() -> {
                acknowledged = Math.max(acknowledged, version);
                checkInvariant();
            });
        }
    }

    private record Reach(long index, long deadline, CompletableFuture<Void> result) {}

    /** One run of a node. It starts with an empty state machine, and with no memory of its grants. */
    final class Process implements LeaseContext, SerialExecutor, NodeClock {
        final RoutingLease lease;
        final LeaseGrantor grantor;
        long applied;

        private final Node node;
        private final MetadataBarrier barrier;
        private final long clockOrigin = random.nextLong();
        private final List<Reach> reaches = new ArrayList<>();
        private final boolean wasLeaseEnabledAtStart = isLeaseEnabled;
        private boolean hasCaughtUp;

        Process(Node node) {
            this.node = node;
            grantor = new LeaseGrantor(this, this);
            lease = new RoutingLease(this, this, this, MAX_WAIT_MILLIS * MILLISECOND);
            barrier = new MetadataBarrier(this, grantor, this, this, BARRIER_TIMEOUT_MILLIS * MILLISECOND);
        }

        void followLog() {
            if (node.stalledUntil > now()) {
                return;
            }
            if (!node.isRaftCut && random.nextInt(4) == 0) {
                applied = committed;
                if (!hasCaughtUp) {
                    hasCaughtUp = true;
                    lease.start();
                }
            }
            for (Reach each : List.copyOf(reaches)) {
                if (each.index() <= applied) {
                    each.result().complete(null);
                } else if (each.deadline() <= now()) {
                    each.result().completeExceptionally(new IllegalStateException("no majority"));
                }
            }
            reaches.removeIf(each -> each.result().isDone());
        }

        @Override
        public NodeName localNode() {
            return node.name;
        }

        @Override
        public Set<NodeName> voters() {
            return node.voters != null
                    ? node.voters
                    : new TreeSet<>(nodes.stream().map(each -> each.name).toList());
        }

        @Override
        public Map<NodeName, PeerState> brokers() {
            Map<NodeName, PeerState> brokers = new LinkedHashMap<>();
            nodes.stream()
                    .filter(each -> each != node && !each.isWitness)
                    .forEach(each -> brokers.put(each.name, each.state));
            return brokers;
        }

        @Override
        public boolean isLeaseEnabled() {
            return isLeaseEnabled;
        }

        @Override
        public boolean wasLeaseEnabledAtStart() {
            return wasLeaseEnabledAtStart;
        }

        @Override
        public boolean hasCaughtUp() {
            return hasCaughtUp;
        }

        @Override
        public LogPosition definitionsVersion() {
            return new LogPosition(0, 1, applied);
        }

        @Override
        public CompletionStage<?> whenApplied(LogPosition point) {
            if (point.index() <= applied) {
                return CompletableFuture.completedFuture(null);
            }
            Reach reach =
                    new Reach(point.index(), now() + REACH_TIMEOUT_MILLIS * MILLISECOND, new CompletableFuture<>());
            reaches.add(reach);
            return reach.result();
        }

        @Override
        public CompletionStage<PeerResponse> send(
                NodeName peer, PeerServiceId service, ByteBuffer request, long timeoutNanos) {
            Process target = processOf(peer);
            if (target == null) {
                return CompletableFuture.completedFuture(new PeerResponse.NotSent());
            }
            CompletableFuture<PeerResponse> answer = new CompletableFuture<>();
            schedule(() -> answer.complete(new PeerResponse.Unknown("timed out")), timeoutNanos);
            transmit(
                    target,
                    () -> target.handle(node.name, service, request)
                            .whenComplete((response, failure) -> target.transmit(
                                    this,
                                    () -> answer.complete(
                                            failure == null
                                                    ? new PeerResponse.Success(response)
                                                    : new PeerResponse.Refused(failure.getMessage())))));
            return answer;
        }

        private Process processOf(NodeName peer) {
            return nodes.stream()
                    .filter(each -> each.name.equals(peer))
                    .findFirst()
                    .orElseThrow()
                    .process;
        }

        @Override
        public CompletionStage<PeerResponse> sendOverRaft(NodeName voter, ByteBuffer request) {
            raftRenewals++;
            Process target = processOf(voter);
            CompletableFuture<PeerResponse> response = new CompletableFuture<>();
            transmitOverRaft(
                    target,
                    () -> target.grantor
                            .onRaftRenewal(request)
                            .thenAccept(grant -> target.transmitOverRaft(
                                    this, () -> response.complete(new PeerResponse.Success(grant)))));
            return response;
        }

        private void transmitOverRaft(Process target, Runnable delivery) {
            if (target != null && !node.isRaftCut && !target.node.isRaftCut) {
                target.schedule(delivery, random.nextInt(maxLatencyMillis + 1) * MILLISECOND);
            }
        }

        private CompletionStage<ByteBuffer> handle(NodeName sender, PeerServiceId service, ByteBuffer request) {
            return service == PeerServiceId.ROUTING_LEASE
                    ? grantor.onLeaseRequest(sender, request)
                    : grantor.onBarrierRequest(request);
        }

        /** A link keeps its frames through a cut, and delivers them late. Frames of one process may overtake each other. */
        private void transmit(Process target, Runnable delivery) {
            if (cuts.contains(List.of(node, target.node))) {
                schedule(() -> transmit(target, delivery), 50 * MILLISECOND);
            } else {
                target.schedule(delivery, random.nextInt(maxLatencyMillis + 1) * MILLISECOND);
            }
        }

        @Override
        public long nanoTime() {
            return clockOrigin + (long) (now() * node.clockRate);
        }

        @Override
        public long currentTimeMillis() {
            throw new AssertionError("the lease must not depend on the wall clock");
        }

        @Override
        public boolean inExecutor() {
            return false;
        }

        @Override
        public void execute(Runnable task) {
            schedule(task, 0);
        }

        @Override
        public void atEndOfBatch(Runnable task) {
            execute(task);
        }

        @Override
        public Cancellable schedule(Runnable task, long delayNanos) {
            boolean[] isCancelled = {false};
            time.schedule(() -> runUnlessStalled(task, isCancelled), (long) (delayNanos / node.clockRate));
            return () -> isCancelled[0] = true;
        }

        private void runUnlessStalled(Runnable task, boolean[] isCancelled) {
            if (node.process != this || isCancelled[0]) {
                return;
            }
            if (node.stalledUntil > now()) {
                time.schedule(() -> runUnlessStalled(task, isCancelled), 10 * MILLISECOND);
            } else {
                task.run();
            }
        }
    }
}
