package io.leveret.node.cluster.replication.leader;

import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.MirrorSession;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.flow.AdmissionScheduler;
import io.leveret.node.cluster.replication.flow.InFlightBatches;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds back publishers' messages to one queue leader, in order, until the {@link AdmissionScheduler} has capacity on
 * every node that a commit waits for. To the replication protocol this looks like a slow network. A queued publish is
 * only a reference; it is copied to the journal and the links when it is admitted.
 *
 * <p>Owned by the queue's executor. Holds at most twice the publishers' limits on unconfirmed messages, because
 * publishers send more after a publish has timed out.
 */
public final class AdmissionQueue {
    /** Maximum bytes requested from the scheduler at a time, unless a single message is larger. */
    private static final long QUANTUM_BYTES = 128 << 10;

    /** Memory overhead of a publish event in the replication log, excluding its message. */
    private static final int EVENT_BYTES = 256;

    /** A node that must store a publish before it is committed, and the bytes in flight to that node. */
    private static final class Target {
        final int node;
        final AdmissionScheduler.Window window;
        final InFlightBatches inFlight = new InFlightBatches();

        /** The last result of {@link AdmissionScheduler#storedBytesIfContended}, and when it last changed. */
        long storedBytes = -1;

        long storedAtNanos;

        Target(int node, AdmissionScheduler.Window window) {
            this.node = node;
            this.window = window;
        }
    }

    private final ReplicaComponents replica;
    private final LeaderCore core;
    private final LeaderDriver driver;
    private final AdmissionScheduler scheduler;
    private final Consumer<OriginMessage.ToLeader> leader;

    /** Waiting messages from publishers, and tasks that must run after them. */
    private final ArrayDeque<Object> waiting = new ArrayDeque<>(0);

    private List<Target> targets = List.of();
    private List<AdmissionScheduler.Window> windows = List.of();
    private AdmissionScheduler.@Nullable Request request;

    /** Bytes admitted since the last {@link #endOfBatch}. */
    private long batchBytes;

    private boolean hasPersistent;

    /** Largest number of bytes in flight to any target at the end of the last batch. */
    private long inFlightBytes;

    /** Number of entries at the head of the queue that have been waiting since {@link #markedAtNanos} or longer. */
    private int markedCount;

    private long markedAtNanos;

    AdmissionQueue(ReplicaComponents replica, LeaderDriver driver, Consumer<OriginMessage.ToLeader> leader) {
        this.replica = replica;
        this.core = driver.core();
        this.driver = driver;
        this.scheduler = replica.context().admissionScheduler;
        this.leader = leader;
        updateTargets();
    }

    public void add(OriginMessage.ToLeader message) {
        if (waiting.isEmpty() && tryAcquire(message)) {
            admit(message);
        } else {
            waiting.add(message);
        }
    }

    /** Runs the task after the currently queued publishes, or when the leadership ends. */
    public void runAfterPublishes(Runnable task) {
        if (waiting.isEmpty()) {
            task.run();
        } else {
            waiting.add(task);
        }
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    private long cost(Object entry) {
        return entry instanceof OriginMessage.Publish publish
                ? scheduler.cost(publish.message().memoryBytes() + (long) EVENT_BYTES)
                : 0;
    }

    /** A refused publish is nacked immediately, so delayed confirms would not throttle its publisher. */
    private boolean isThrottled() {
        return core.isDelayingTransients() && driver.queue().storesRefusedPublishes();
    }

    private boolean tryAcquire(Object entry) {
        long cost = cost(entry);
        return cost == 0 || (!isThrottled() && scheduler.tryAcquire(windows, cost, inFlightBytes + batchBytes));
    }

    private void admit(Object entry) {
        if (entry instanceof OriginMessage.Publish publish) {
            batchBytes += cost(publish);
            hasPersistent |= publish.message().isPersistent() || core.isQuorum();
        }
        if (entry instanceof OriginMessage.ToLeader message) {
            leader.accept(message);
        } else {
            ((Runnable) entry).run();
        }
    }

    private Object dequeue() {
        markedCount = Math.max(0, markedCount - 1);
        return waiting.remove();
    }

    /** Releases the capacity for events that the replicas have stored, and admits the entries that now fit. */
    void endOfBatch() {
        sealBatch();
        updateTargets();
        inFlightBytes = 0;
        for (int i = 0; i < targets.size(); i++) {
            Target target = targets.get(i);
            acknowledge(target);
            inFlightBytes = Math.max(inFlightBytes, target.inFlight.bytes());
        }
        while (request == null && !waiting.isEmpty() && tryAcquire(waiting.element())) {
            replica.endOfBatchTask().schedule();
            admit(dequeue());
        }
        if (request == null && !waiting.isEmpty() && !isThrottled()) {
            requestCapacity();
        }
    }

    private void sealBatch() {
        if (batchBytes > 0) {
            InFlightBatches.Batch batch = new InFlightBatches.Batch(core.state().end(), batchBytes, hasPersistent);
            targets.forEach(target -> target.inFlight.add(batch));
            batchBytes = 0;
            hasPersistent = false;
        }
    }

    private void acknowledge(Target target) {
        if (target.inFlight.bytes() == 0) {
            return;
        }
        long bytesStored;
        if (target.node == core.placement().leader()) {
            bytesStored =
                    target.inFlight.acknowledge(core.state().end(), core.state().durableEnd());
        } else {
            MirrorSession session = core.session(target.node);
            bytesStored = session == null ? 0 : target.inFlight.acknowledge(session.received(), session.durable());
        }
        if (bytesStored > 0) {
            scheduler.onStored(target.window, bytesStored);
        }
    }

    /**
     * Requests capacity from the scheduler. A queue with many bytes in flight first waits for its own replicas, so that
     * a stuck queue cannot cause head-of-line blocking.
     */
    private void requestCapacity() {
        long heldBytes = inFlightBytes + batchBytes;
        long bytes = 0;
        for (Object entry : waiting) {
            long cost = cost(entry);
            if (heldBytes + bytes > 0 && heldBytes + bytes + cost > QUANTUM_BYTES) {
                break;
            }
            bytes += cost;
        }
        if (bytes > 0) {
            request =
                    scheduler.submit(windows, bytes, grant -> replica.executor().execute(() -> onGranted(grant)));
        }
    }

    private void onGranted(AdmissionScheduler.Request grant) {
        request = null;
        try {
            long remaining = grant.bytes();
            while (!waiting.isEmpty() && cost(waiting.element()) <= remaining) {
                Object entry = dequeue();
                remaining -= cost(entry);
                scheduler.acquire(windows, cost(entry));
                admit(entry);
            }
            replica.endOfBatchTask().schedule();
        } finally {
            scheduler.finish(grant);
        }
    }

    private void updateTargets() {
        List<ReplicaSet.Replica> replicas = core.placement().replicas();
        int matchCount = 0;
        boolean isUnchanged = true;
        for (int i = 0; i < replicas.size() && isUnchanged; i++) {
            int node = replicas.get(i).node();
            if (isTarget(node)) {
                isUnchanged = matchCount < targets.size() && targets.get(matchCount++).node == node;
            }
        }
        if (!isUnchanged || matchCount < targets.size()) {
            replaceTargets(replicas.stream()
                    .map(ReplicaSet.Replica::node)
                    .filter(this::isTarget)
                    .toList());
        }
    }

    private boolean isTarget(int node) {
        return node == core.placement().leader() ? core.state().isDurable() : core.isNeeded(node);
    }

    private void replaceTargets(List<Integer> nodes) {
        cancelRequest();
        List<Target> oldTargets = new ArrayList<>(targets);
        targets = nodes.stream()
                .map(node -> oldTargets.stream()
                        .filter(target -> target.node == node)
                        .findAny()
                        .orElseGet(() -> new Target(node, scheduler.window(node))))
                .toList();
        windows = targets.stream().map(target -> target.window).toList();
        oldTargets.removeAll(targets);
        oldTargets.forEach(target -> scheduler.release(target.window, target.inFlight.bytes()));
    }

    private void cancelRequest() {
        if (request != null && scheduler.cancel(request)) {
            request = null;
        }
    }

    void tick(long nowNanos) {
        targets.forEach(target -> checkProgress(target, nowNanos));
        if (markedCount == 0) {
            markedCount = waiting.size();
            markedAtNanos = nowNanos;
        } else if (nowNanos - markedAtNanos >= replica.context().settings.publishDeadlineNanos()) {
            shedExpired();
        }
    }

    /**
     * Proposes to remove a node from the in-sync set if it blocks this queue's publishes and stores nothing for the
     * mirror timeout. Otherwise the queues that wait for a stuck node would time out one group after another.
     */
    private void checkProgress(Target target, long nowNanos) {
        long bytesStored = request == null ? -1 : scheduler.storedBytesIfContended(target.window);
        if (bytesStored < 0 || bytesStored != target.storedBytes) {
            target.storedBytes = bytesStored;
            target.storedAtNanos = nowNanos;
        } else if (nowNanos - target.storedAtNanos >= core.mirrorDeadlineNanos()) {
            core.proposeShrink(target.node);
        }
    }

    /**
     * Rejects the queued publishes that have timed out. The publishers' nodes have already nacked them and are sending
     * more. Dead letters have no deadline, so they stay queued.
     */
    private void shedExpired() {
        while (markedCount > 0 && !isDeadLetter(waiting.element())) {
            cancelRequest();
            Object entry = dequeue();
            if (entry instanceof OriginMessage.Publish publish) {
                driver.shed(publish);
            } else {
                admit(entry);
            }
        }
        replica.endOfBatchTask().schedule();
    }

    private static boolean isDeadLetter(Object entry) {
        return entry instanceof OriginMessage.Publish publish
                && publish.message().publishId() != null;
    }

    /** Releases all reserved capacity. The publishers' nodes resend queued messages to the next leader. Idempotent. */
    void close() {
        sealBatch();
        replaceTargets(List.of());
        while (!waiting.isEmpty()) {
            Object entry = dequeue();
            if (entry instanceof OriginMessage.ToLeader message) {
                replica.sendToOrigin(
                        new OriginMessage.NotLeader(message.channel(), message.epoch(), message.session()));
            } else {
                admit(entry);
            }
        }
    }
}
