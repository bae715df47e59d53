package io.leveret.node.conservation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.definition.Creator;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.deadletter.DeadLetterRouter;
import io.leveret.node.broker.move.MessageMoveManager;
import io.leveret.node.broker.queue.Removal;
import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.broker.vhost.PublishServices;
import io.leveret.node.broker.vhost.VhostServices;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.cluster.metadata.SharedMetadata;
import io.leveret.node.cluster.origin.ClusterQueueDirectory;
import io.leveret.node.cluster.origin.ClusterReplies;
import io.leveret.node.cluster.placement.PlacementController;
import io.leveret.node.cluster.placement.PlacementSettings;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.context.ReplicationSettings;
import io.leveret.node.journal.InMemoryJournal;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.runtime.Worker;
import io.leveret.node.setaside.SetAsideStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/** The production components of a node's message path, wired as in {@code BrokerComponents}. Can be restarted. */
final class Node {
    final NodeName name;
    private final Cluster cluster;
    private final Scheduler scheduler;
    private final Dice dice;
    private final UUID storeId;
    private final InMemoryJournal journal;
    private final List<Scheduler.Loop> threads = new ArrayList<>();
    private SharedMetadata.Node store;
    private InMemoryTransport transport;
    private SerialExecutor journalThread;
    private boolean isJournalStepPending;
    private boolean isJournalTimerSet;

    long boot;
    List<SerialExecutor> loops;
    MessagePool pool;
    LocalReplicas replicas;
    PlacementController placement;
    MessageMoveManager moves;
    VirtualHost vhost;
    PermissionChecker permissions;

    Node(NodeName name, Cluster cluster, Dice dice) {
        this.name = name;
        this.cluster = cluster;
        this.scheduler = cluster.scheduler;
        this.dice = dice;
        this.storeId = new UUID(dice.nextLong(), dice.nextLong());
        this.journal = new InMemoryJournal(new Random(dice.nextLong()));
    }

    boolean isRunning() {
        return !threads.isEmpty();
    }

    void start() {
        List<Node> peers = cluster.runningNodes();
        boot++;
        isJournalStepPending = false;
        isJournalTimerSet = false;
        journalThread = newThread(dice.pick(200, 2000), () -> {});
        loops = List.of(newThread(100, this::wakeJournal), newThread(dice.pick(100, 500), this::wakeJournal));
        store = cluster.metadata.node(name, boot, storeId, newThread(dice.pick(500, 5000), () -> {}));
        transport = new InMemoryTransport(name, boot, loops, () -> newThread(dice.pick(100, 1000), () -> {}));
        createComponents(cluster.limits.toSettings());
        try {
            replicas.applyRetention(StoredMetadata.NONE, false, new SetAsideStore(cluster.directory, scheduler));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        peers.forEach(peer -> transport.connect(peer.transport));
        scheduler.await(replicas.start());
        placement = new PlacementController(
                store,
                cluster,
                loops.get(0),
                scheduler,
                PlacementSettings.defaults(Duration.ofSeconds(2)),
                replicas::requestMove);
        placement.start();
    }

    private void createComponents(ReplicationSettings settings) {
        SerialExecutor loop = loops.get(0);
        pool = new MessagePool(cluster.limits::poolBytes);
        replicas = new LocalReplicas(new LocalReplicas.Dependencies(
                store, journal.open(scheduler), transport, loops, scheduler, settings, NodeRole.BROKER));
        replicas.recover();
        ClusterQueueDirectory queues = new ClusterQueueDirectory(new ClusterQueueDirectory.Dependencies(
                store, replicas, transport, loop, scheduler, settings.publishDeadlineNanos()));
        PublishServices publishing = new PublishServices(
                name.value(),
                Integer.MAX_VALUE,
                ClusterReplies.register(queues, transport, loop, dice),
                vhostName -> null,
                (vhostName, exchange, copies) -> {},
                (exchange, message, fate) -> {},
                pool);
        VirtualHosts vhosts = new VirtualHosts(new VhostServices(store, queues, loop, dice, publishing));
        replicas.context().setRemovalListener(Removal.Listener.NONE);
        replicas.context().setDeadLetterSinkFactory(new DeadLetterRouter(vhosts, store, scheduler)::createSink);
        replicas.context().setDeliveryMemory(new DeliveryMemory(pool));
        moves = new MessageMoveManager(
                name, store, scheduler, vhosts, pool, newThread(500, () -> {}), (queue, move) -> {});
        vhost = vhosts.find(Cluster.VHOST);
        permissions = new PermissionChecker(new Permissions(store), (Creator) null);
    }

    private Scheduler.Loop newThread(int maxLatencyMicros, Runnable afterBatch) {
        Scheduler.Loop thread = scheduler.newLoop(maxLatencyMicros, afterBatch);
        threads.add(thread);
        return thread;
    }

    private void wakeJournal() {
        if (!isJournalStepPending) {
            isJournalStepPending = true;
            journalThread.execute(this::stepJournal);
        }
    }

    private void stepJournal() {
        isJournalStepPending = false;
        long waitNanos = journal.step();
        if (waitNanos == 0) {
            wakeJournal();
        } else if (waitNanos != Worker.UNTIL_WOKEN && !isJournalTimerSet) {
            isJournalTimerSet = true;
            journalThread.schedule(
                    () -> {
                        isJournalTimerSet = false;
                        wakeJournal();
                    },
                    waitNanos);
        }
    }

    void freeze(long millis) {
        threads.forEach(thread -> thread.freeze(millis));
    }

    void interruptLink(Node peer, long millis) {
        transport.interrupt(peer.name, millis);
    }

    /** Cuts the node's power. */
    void kill() {
        assertHealthy();
        threads.forEach(Scheduler.Loop::stop);
        threads.clear();
        store.close();
        transport.disconnect();
    }

    void assertHealthy() {
        assertThat(replicas.failures()).as("failed replicas on %s", name).isEmpty();
    }

    @Override
    public String toString() {
        return name.value();
    }
}
