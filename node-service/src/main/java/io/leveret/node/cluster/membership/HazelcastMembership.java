package io.leveret.node.cluster.membership;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import io.leveret.model.NodeName;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.runtime.BlockingThread;
import io.leveret.node.runtime.FaultHandler;
import java.io.Closeable;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link Membership} backed by Hazelcast, which only maintains the member list: it stores no data, runs no code and
 * accepts no clients. A member returns from a network split with a new Hazelcast id, so a process is identified by its
 * data directory and start counter instead, and each event triggers a diff of the whole list.
 *
 * <p>Hazelcast shuts itself down when the other members reject it, as they do while merging after a split. It is then
 * restarted, and the list is empty in the meantime. Events arrive on a Hazelcast thread.
 */
public final class HazelcastMembership implements Membership, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(HazelcastMembership.class);
    private static final long RESTART_DELAY_SECONDS = 2;
    private static final long CLOSE_TIMEOUT_SECONDS = 10;
    /**
     * One lock per listen address. Hazelcast's startup cannot be aborted, so it may still hold the port after the
     * broker has stopped. A broker restarted in the same JVM then waits for the lock.
     */
    private static final Map<String, Semaphore> ADDRESS_LOCKS = new ConcurrentHashMap<>();

    private final MembershipSettings settings;
    private final MemberList memberList;
    private final ConditionLog restarts = new ConditionLog(LOG);
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private volatile CompletableFuture<Boolean> currentWait = new CompletableFuture<>();
    private volatile boolean isClosed;
    private boolean hasRun;

    public HazelcastMembership(MembershipSettings settings) {
        this.settings = settings;
        this.memberList = new MemberList(settings.self().tickSeconds());
    }

    /** Binds the address and discovers members in the background. A bind failure goes to the fault handler. */
    public void start(FaultHandler faultHandler) {
        try (BlockingThread thread = new BlockingThread(
                "membership", error -> faultHandler.onFatalError("Hazelcast membership failed to start", error))) {
            thread.execute(this::runUntilClosed);
        }
    }

    private void runUntilClosed() {
        Semaphore lock =
                ADDRESS_LOCKS.computeIfAbsent(settings.self().node() + " " + settings.port(), key -> new Semaphore(1));
        lock.acquireUninterruptibly();
        try {
            while (!isClosed) {
                String reason = runHazelcast();
                hasRun = true;
                CompletableFuture<Boolean> pause = newWait();
                if (!isClosed) {
                    restarts.report(
                            "restarting Hazelcast, because {}. The links between the nodes detect failures meanwhile",
                            reason);
                }
                pause.completeOnTimeout(true, RESTART_DELAY_SECONDS, TimeUnit.SECONDS)
                        .join();
            }
        } finally {
            lock.release();
            stopped.complete(true);
        }
    }

    /** Returns a new future to block on, which {@link #close} completes. */
    private CompletableFuture<Boolean> newWait() {
        CompletableFuture<Boolean> next = new CompletableFuture<>();
        currentWait = next;
        if (isClosed) {
            next.complete(true);
        }
        return next;
    }

    /** Runs Hazelcast until it stops, and returns the reason. */
    private String runHazelcast() {
        HazelcastInstance hazelcast;
        try {
            hazelcast = Hazelcast.newHazelcastInstance(HazelcastTuning.of(settings));
        } catch (IllegalStateException e) {
            return "it could not join the other members";
        } catch (HazelcastException e) {
            if (!hasRun) {
                throw e;
            }
            return "it could not start: " + e.getMessage();
        }
        restarts.resolve("Hazelcast is running again");
        try {
            trackMembersUntilShutdown(hazelcast);
        } catch (IllegalStateException e) {
            LOG.debug("Hazelcast ended just after its start", e);
        } finally {
            // Skip the graceful shutdown, because there is no data to hand over.
            hazelcast.getLifecycleService().terminate();
            memberList.clear();
        }
        return "it shut itself down";
    }

    private void trackMembersUntilShutdown(HazelcastInstance hazelcast) {
        CompletableFuture<Boolean> shutdown = newWait();
        hazelcast.getLifecycleService().addLifecycleListener(event -> {
            if (event.getState() == LifecycleState.SHUTDOWN) {
                shutdown.complete(true);
            }
        });
        RefreshingListener listener = new RefreshingListener(hazelcast.getCluster());
        hazelcast.getCluster().addMembershipListener(listener);
        listener.refresh();
        shutdown.join();
    }

    /** Refreshes the member list on every Hazelcast membership event, regardless of its type. */
    private final class RefreshingListener implements com.hazelcast.cluster.MembershipListener {
        private final Cluster cluster;

        RefreshingListener(Cluster cluster) {
            this.cluster = cluster;
        }

        @Override
        public void memberAdded(MembershipEvent event) {
            refresh();
        }

        @Override
        public void memberRemoved(MembershipEvent event) {
            refresh();
        }

        void refresh() {
            memberList.refresh(this::currentMembers);
        }

        private SortedMap<NodeName, Member> currentMembers() {
            TreeMap<NodeName, Member> byNode = new TreeMap<>();
            for (com.hazelcast.cluster.Member peer : cluster.getMembers()) {
                Member member = MemberAttributes.read(peer.getAttributes());
                // After a restart, a node's old process stays listed until it times out. Keep the newer one.
                if (member != null) {
                    byNode.merge(member.node(), member, (a, b) -> a.boot() >= b.boot() ? a : b);
                }
            }
            return Collections.unmodifiableSortedMap(byNode);
        }
    }

    @Override
    public SortedMap<NodeName, Member> members() {
        return memberList.members();
    }

    @Override
    public void addListener(MembershipListener listener) {
        memberList.addListener(listener);
    }

    /** Stops Hazelcast; call only after {@link #start}. Waits with a timeout, as its startup may be blocked. */
    @Override
    public void close() {
        isClosed = true;
        currentWait.complete(true);
        stopped.completeOnTimeout(false, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
