package io.leveret.node.cluster.replication;

import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.MirrorSession;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.flow.AdmissionScheduler;
import io.leveret.node.cluster.replication.flow.InFlightBatches;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the messages from origins to one leader, in order, until the {@link AdmissionScheduler} has capacity on every node
 * that a commit waits for. To the protocol this is a slow network. A waiting publish is only a reference: the copies for
 * the journal and the links are made when it is admitted.
 *
 * <p>Owned by the queue's executor. Bound: the windows of the publishers, twice over because of their deadline.
 */
final class AdmissionQueue {
    /** The size of one turn, unless a single message is larger. */
    private static final long QUANTUM_BYTES = 128 << 10;

    /** The memory of an event besides its message. */
    private static final int EVENT_BYTES = 256;

    /** A node that commits wait for. */
    private static final class Target {
        final int node;
        final AdmissionScheduler.Window window;
        final InFlightBatches inFlight = new InFlightBatches();

        /** The last result of {@link AdmissionScheduler#storedWhileContended}, and since when it is the same. */
        long storedBytes = -1;

        long storedAtNanos;

        Target(int node, AdmissionScheduler.Window window) {
            this.node = node;
            this.window = window;
        }
    }

    private final ReplicaComponents replica;
    private final LeaderCore core;
    private final AdmissionScheduler scheduler;
    private final Consumer<OriginMessage.ToLeader> leader;
    private final BooleanSupplier throttle;

    /** Messages of origins, and tasks that must follow them. */
    private final ArrayDeque<Object> waiting = new ArrayDeque<>(0);

    private List<Target> targets = List.of();
    private List<AdmissionScheduler.Window> windows = List.of();
    private AdmissionScheduler.@Nullable Request request;

    /** Admitted since the last end of a batch. */
    private long batchBytes;

    private boolean hasPersistent;

    /** The most that any target had not stored at the last end of a batch. */
    private long inFlightBytes;

    /** How many of the waiting entries were there at {@link #markedAtNanos} already. */
    private int marked;

    private long markedAtNanos;
    private boolean isShedding;

    /**
     * @param leader takes the admitted messages
     * @param throttle true while the queue wants no publishes; the end of a batch must follow when that changes
     */
    AdmissionQueue(
            ReplicaComponents replica,
            LeaderCore core,
            Consumer<OriginMessage.ToLeader> leader,
            BooleanSupplier throttle) {
        this.throttle = throttle;
        this.replica = replica;
        this.core = core;
        this.scheduler = replica.context().admission;
        this.leader = leader;
        updateTargets();
    }

    void add(OriginMessage.ToLeader message) {
        if (waiting.isEmpty() && tryAcquire(message)) {
            admit(message);
        } else {
            waiting.add(message);
        }
    }

    /** Runs the task after the publishes that wait now, or when the leadership ends. */
    void afterPublishes(Runnable task) {
        if (waiting.isEmpty()) {
            task.run();
        } else {
            waiting.add(task);
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    private long cost(Object entry) {
        return entry instanceof OriginMessage.Publish publish
                ? scheduler.cost(publish.message().memoryBytes() + (long) EVENT_BYTES)
                : 0;
    }

    private boolean tryAcquire(Object entry) {
        long cost = cost(entry);
        return cost == 0
                || (!throttle.getAsBoolean() && scheduler.tryAcquire(windows, cost, inFlightBytes + batchBytes));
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

    private Object remove() {
        marked = Math.max(0, marked - 1);
        return waiting.remove();
    }

    /** Releases what the replicas have stored, and admits what fits now. */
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
            replica.batchEnd().plan();
            admit(remove());
        }
        if (request == null && !waiting.isEmpty() && !throttle.getAsBoolean()) {
            requestTurn();
        }
    }

    private void sealBatch() {
        if (batchBytes > 0) {
            InFlightBatches.Batch batch = new InFlightBatches.Batch(core.state().end(), batchBytes, hasPersistent);
            targets.forEach(each -> each.inFlight.add(batch));
            batchBytes = 0;
            hasPersistent = false;
        }
    }

    private void acknowledge(Target target) {
        if (target.inFlight.bytes() == 0) {
            return;
        }
        long stored;
        if (target.node == core.placement().leader()) {
            stored =
                    target.inFlight.acknowledge(core.state().end(), core.state().durableEnd());
        } else {
            MirrorSession session = core.session(target.node);
            stored = session == null ? 0 : target.inFlight.acknowledge(session.received(), session.durable());
        }
        if (stored > 0) {
            scheduler.onStored(target.window, stored);
        }
    }

    /** A queue with much in flight waits for its own replicas first, so a stuck one never heads the line. */
    private void requestTurn() {
        long held = inFlightBytes + batchBytes;
        long bytes = 0;
        for (Object each : waiting) {
            long cost = cost(each);
            if (held + bytes > 0 && held + bytes + cost > QUANTUM_BYTES) {
                break;
            }
            bytes += cost;
        }
        if (bytes > 0) {
            request =
                    scheduler.submit(windows, bytes, turn -> replica.executor().execute(() -> onGranted(turn)));
        }
    }

    private void onGranted(AdmissionScheduler.Request turn) {
        request = null;
        try {
            long left = turn.bytes();
            while (!waiting.isEmpty() && cost(waiting.element()) <= left) {
                Object entry = remove();
                left -= cost(entry);
                scheduler.acquire(windows, cost(entry));
                admit(entry);
            }
            replica.batchEnd().plan();
        } finally {
            scheduler.finish(turn);
        }
    }

    private void updateTargets() {
        List<ReplicaSet.Replica> replicas = core.placement().replicas();
        int matched = 0;
        boolean isSame = true;
        for (int i = 0; i < replicas.size() && isSame; i++) {
            int node = replicas.get(i).node();
            if (isTarget(node)) {
                isSame = matched < targets.size() && targets.get(matched++).node == node;
            }
        }
        if (!isSame || matched < targets.size()) {
            retarget(replicas.stream()
                    .map(ReplicaSet.Replica::node)
                    .filter(this::isTarget)
                    .toList());
        }
    }

    private boolean isTarget(int node) {
        return node == core.placement().leader() ? core.state().isDurable() : core.isNeeded(node);
    }

    private void retarget(List<Integer> nodes) {
        cancelRequest();
        List<Target> former = new ArrayList<>(targets);
        targets = nodes.stream()
                .map(node -> former.stream()
                        .filter(each -> each.node == node)
                        .findAny()
                        .orElseGet(() -> new Target(node, scheduler.window(node))))
                .toList();
        windows = targets.stream().map(each -> each.window).toList();
        former.removeAll(targets);
        former.forEach(each -> scheduler.release(each.window, each.inFlight.bytes()));
    }

    private void cancelRequest() {
        if (request != null && scheduler.cancel(request)) {
            request = null;
        }
    }

    void tick(long nowNanos) {
        targets.forEach(each -> checkProgress(each, nowNanos));
        if (marked == 0) {
            marked = waiting.size();
            markedAtNanos = nowNanos;
        } else if (nowNanos - markedAtNanos >= replica.context().settings.publishDeadlineNanos()) {
            shedMarked();
        }
    }

    /**
     * Applies the mirror deadline to a node whose full window keeps this queue waiting. Otherwise each group of queues would
     * begin its own deadline only after the previous group had left the window.
     */
    private void checkProgress(Target target, long nowNanos) {
        long stored = request == null ? -1 : scheduler.storedWhileContended(target.window);
        if (stored < 0 || stored != target.storedBytes) {
            target.storedBytes = stored;
            target.storedAtNanos = nowNanos;
        } else if (nowNanos - target.storedAtNanos >= core.mirrorDeadlineNanos()) {
            core.proposeShrink(target.node);
        }
    }

    /**
     * Nacks the publishes that are past their deadline. Their origins have done so already, and are sending more. A dead
     * letter has no deadline, so it keeps its place.
     */
    private void shedMarked() {
        while (marked > 0 && !isDeadLetter(waiting.element())) {
            cancelRequest();
            Object entry = remove();
            if (entry instanceof OriginMessage.Publish publish) {
                isShedding = true;
                leader.accept(publish);
                isShedding = false;
            } else {
                admit(entry);
            }
        }
        replica.batchEnd().plan();
    }

    private static boolean isDeadLetter(Object entry) {
        return entry instanceof OriginMessage.Publish publish
                && publish.message().origin() != null;
    }

    /** Whether the leader must refuse the publish that it is being given. */
    boolean isShedding() {
        return isShedding;
    }

    /** Ends the leadership's admission. Origins resend what waits here to the next leader. Idempotent. */
    void close() {
        sealBatch();
        retarget(List.of());
        while (!waiting.isEmpty()) {
            Object entry = remove();
            if (entry instanceof OriginMessage.ToLeader message) {
                replica.toOrigin(new OriginMessage.NotLeader(message.channel(), message.epoch(), message.session()));
            } else {
                admit(entry);
            }
        }
    }
}
