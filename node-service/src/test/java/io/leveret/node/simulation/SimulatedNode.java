package io.leveret.node.simulation;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.replication.core.ChannelKey;
import io.leveret.node.cluster.replication.core.MirrorSession;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.OriginMessageCodec;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaMessageCodec;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.core.Seams;
import io.leveret.node.runtime.ManualExecutor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A node. Its disk and the number of its boot survive a crash. It holds at most one replica, because there is only one
 * queue.
 */
final class SimulatedNode {
    final SimulatedCluster cluster;
    final int number;
    final NodeName name;
    SimulatedDisk disk = new SimulatedDisk();
    ManualExecutor executor = new ManualExecutor();
    long boot;
    UUID store;
    boolean isAlive;
    /** Whether the node gets no metadata, and its proposals do not reach the log. */
    boolean isCutOff;

    Set<Long> corrupt = Set.of();
    int applied;
    boolean isReady;

    @Nullable
    SimulatedReplica replica;

    final Map<SimulatedDisk.Stream, ReplicaState> recoveredStates = new HashMap<>();
    private final List<Runnable> later = new ArrayList<>();
    private final List<SimulatedConsumer.AtLeader> served = new ArrayList<>();
    private long connectedEpoch;
    private long connectedVia;
    private final SimulatedClient client;
    /** The same process in the cluster of the other queue. */
    @Nullable
    SimulatedNode counterpart;
    /** Holds the journal, if the replicas of several queues share one. */
    @Nullable
    SimulatedProcess process;

    @Nullable
    SimulatedOverload overload;

    SimulatedNode(SimulatedCluster cluster, int number, NodeName name) {
        this.cluster = cluster;
        this.number = number;
        this.name = name;
        this.store = new UUID(number, 1);
        this.client = new SimulatedClient(this);
    }

    SimulatedClient client() {
        return client;
    }

    // ---- starts and crashes

    void start() {
        boot++;
        isAlive = true;
        executor = new ManualExecutor();
        applied = Math.max(0, applied - cluster.random.nextInt(4));
        if (process != null) {
            recoveredStates.putAll(process.recover(this));
        } else {
            for (SimulatedDisk.Stream each : disk.streams()) {
                recoveredStates.put(
                        each, cluster.seams.recover(disk.checkpoint(each), disk.covered(each), disk.records(each)));
            }
        }
        inBatch(() -> onImage(cluster.metadata.image(applied)));
        if (counterpart != null && !counterpart.isAlive) {
            counterpart.start();
        }
    }

    void crash() {
        if (replica != null) {
            replica.scenarios().onCrash(replica.state);
        }
        cluster.checks.ofJournal(this);
        if (process != null) {
            process.crashed(this);
        } else {
            disk.crash(cluster.random);
        }
        isAlive = false;
        isReady = false;
        replica = null;
        recoveredStates.clear();
        later.clear();
        served.clear();
        connectedEpoch = 0;
        client.crash();
        if (counterpart != null && counterpart.isAlive) {
            counterpart.crash();
        }
        for (int other = 0; other < cluster.allNodes.size(); other++) {
            if (other != index()) {
                cluster.network.reset(index(), other);
                cluster.network.notice(index(), other);
            }
        }
    }

    /** Empties the data directory. */
    void wipe() {
        disk.wipe();
        store = new UUID(number, store.getLeastSignificantBits() + 1);
    }

    int index() {
        return number - 1;
    }

    // ---- batches

    void inBatch(Runnable task) {
        executor.inside(task);
        executor.runAll();
        executor.inside(() -> {
            if (replica != null) {
                replica.endBatch();
            }
        });
        executor.runAll();
        SimulatedReplica here = replica;
        if (here != null && here.leader != null) {
            // Events that were appended at the end of the batch must be streamed and counted, too.
            executor.inside(here::endBatch);
        }
    }

    /** Runs the task later, like a disk completion, if the replica still exists then. */
    void later(SimulatedReplica asking, Runnable task) {
        later.add(() -> {
            if (replica == asking) {
                task.run();
            }
        });
    }

    boolean runLater() {
        if (later.isEmpty()) {
            return false;
        }
        inBatch(later.remove(0));
        return true;
    }

    // ---- metadata

    void applyNext() {
        if (!isCutOff && applied < cluster.metadata.last()) {
            if (counterpart != null && counterpart.applied < cluster.otherThen(applied + 1)) {
                counterpart.applyNext();
                return;
            }
            // A node that is far behind gets a snapshot in place of the log.
            boolean isSnapshot = cluster.hasLateNodes && cluster.lateRandom.nextInt(2) == 0;
            applied = isSnapshot ? cluster.metadata.last() : applied + 1;
            inBatch(() -> onImage(cluster.metadata.image(applied)));
        }
    }

    void onImage(ClusterImage image) {
        ClusterNode me = image.node(name);
        isReady = me != null && me.boot() == boot && me.isLive();
        ReplicaSet placement = SimulatedMetadata.replicas(image, SimulatedCluster.QUEUE);
        long incarnation = placement == null ? 0 : placement.incarnation();
        client.incarnation(incarnation);
        if (!isReady) {
            if (replica != null && replica.leader != null) {
                replica.resign();
            } else if (replica != null && replica.mirror != null) {
                replica.mirror.onDisconnected(replica.placement.leader());
                connectedEpoch = 0;
            }
            client.leader(ReplicaSet.NO_NODE, 0);
            return;
        }
        ReplicaSet.Replica recorded = placement == null ? null : placement.replica(number);
        host(placement, recorded);
        if (replica != null && placement != null) {
            replica.place(placement);
            connectMirror(placement);
        }
        if (placement != null) {
            client.leader(placement.leader(), placement.epoch());
        }
    }

    private void host(@Nullable ReplicaSet placement, ReplicaSet.@Nullable Replica recorded) {
        SimulatedDisk.Stream wanted = placement == null || recorded == null
                ? null
                : new SimulatedDisk.Stream(placement.incarnation(), recorded.generation());
        if (replica != null && !replica.stream.equals(wanted)) {
            if (replica.leader != null) {
                replica.resign();
            }
            replica = null;
            connectedEpoch = 0;
        }
        for (SimulatedDisk.Stream each : disk.streams()) {
            if (!each.equals(wanted)) {
                cluster.accidents.deleted(this, each);
                disk.delete(each);
                if (process != null) {
                    process.drop(this, each);
                }
            }
        }
        if (wanted != null && replica == null) {
            ReplicaState state = recoveredStates.remove(wanted);
            recoveredStates.clear();
            replica = new SimulatedReplica(
                    this, wanted, state == null ? cluster.seams.state(cluster.isDurable) : state, placement);
            if (process != null) {
                replica.journal = process.open(this, wanted, replica.state, state != null);
            }
        }
        if (process != null) {
            process.serves(this);
        }
    }

    private void connectMirror(ReplicaSet placement) {
        if (replica.mirror == null || placement.leader() == ReplicaSet.NO_NODE) {
            return;
        }
        long via = cluster.network.noticed(index(), placement.leader() - 1);
        if (connectedEpoch != placement.epoch() || connectedVia != via) {
            connectedEpoch = placement.epoch();
            connectedVia = via;
            replica.mirror.onConnected(placement.leader());
        }
    }

    // ---- network

    void send(int to, boolean isBulk, long incarnation, ReplicaMessage message) {
        cluster.trace(() -> "   " + number + " → " + to + " " + message);
        cluster.network.send(
                index(), to - 1, isBulk, new SimulatedCluster.Bytes(incarnation, true, Seams.encode(message)));
    }

    /** Sends a message to the client side of a consumer. */
    void tell(int to, Object message) {
        if (to == number) {
            client.received(number, message);
        } else {
            cluster.network.send(index(), to - 1, false, message);
        }
    }

    void sendToLeader(int to, long incarnation, Object message) {
        if (to == number) {
            receivedAsLeader(number, incarnation, message);
        } else if (message instanceof OriginMessage origin) {
            cluster.network.send(
                    index(), to - 1, false, new SimulatedCluster.Bytes(incarnation, false, Seams.encode(origin)));
        } else {
            cluster.network.send(index(), to - 1, false, message);
        }
    }

    void answer(ChannelKey channel, long incarnation, OriginMessage.ToOrigin message) {
        if (channel.node() == number) {
            client.answered(channel, incarnation, message);
        } else {
            cluster.network.send(
                    index(),
                    channel.node() - 1,
                    false,
                    new SimulatedCluster.Bytes(incarnation, false, Seams.encode(message)));
        }
    }

    void received(SimulatedNetwork.Packet packet) {
        int from = packet.from() + 1;
        noticePeer(from);
        if (packet.content() instanceof SimulatedCluster.Bytes bytes) {
            if (bytes.isReplica()) {
                ReplicaMessage message = ReplicaMessageCodec.decode(new RecordReader(bytes.content()));
                if (replica != null && isReady && replica.stream.incarnation() == bytes.incarnation()) {
                    inBatch(() -> replica.received(from, message));
                }
                return;
            }
            OriginMessage message = OriginMessageCodec.decode(ByteBuffer.wrap(bytes.content()));
            if (message instanceof OriginMessage.ToOrigin toOrigin) {
                inBatch(() -> client.answered(message.channel(), bytes.incarnation(), toOrigin));
            } else {
                inBatch(() -> receivedAsLeader(from, bytes.incarnation(), message));
            }
        } else if (packet.content() instanceof SimulatedConsumer.Subscribe subscribe) {
            inBatch(() -> receivedAsLeader(from, subscribe.incarnation(), subscribe));
        } else if (packet.content() instanceof SimulatedConsumer.Settle settle) {
            inBatch(() -> receivedAsLeader(from, settle.incarnation(), settle));
        } else if (packet.content() instanceof SimulatedConsumer.Close close) {
            inBatch(() -> receivedAsLeader(from, close.incarnation(), close));
        } else {
            inBatch(() -> client.received(from, packet.content()));
        }
    }

    private void receivedAsLeader(int from, long incarnation, Object message) {
        boolean isLeading = replica != null && replica.leader != null && replica.stream.incarnation() == incarnation;
        if (message instanceof OriginMessage.ToLeader origin) {
            if (!isLeading) {
                answer(
                        origin.channel(),
                        incarnation,
                        new OriginMessage.NotLeader(origin.channel(), origin.epoch(), origin.session()));
            } else if (overload == null || !overload.maybeShed(replica, origin)) {
                replica.served.onOriginMessage(origin);
            }
        } else if (message instanceof SimulatedConsumer.Subscribe subscribe) {
            if (isLeading
                    && replica.leader.epoch() == subscribe.epoch()
                    && replica.served.serving().allows(Operation.CONSUME)) {
                SimulatedConsumer.AtLeader consumer = new SimulatedConsumer.AtLeader(replica, from, subscribe);
                // The client may not know that its former subscription is still there.
                closeConsumers(each -> each.client() == from);
                served.add(consumer);
                consumer.begin();
            } else {
                tell(from, new SimulatedConsumer.Ended(subscribe.session()));
            }
        } else if (message instanceof SimulatedConsumer.Settle settle) {
            for (SimulatedConsumer.AtLeader each : served) {
                if (each.client() == from && each.session() == settle.session() && each.subscription != null) {
                    each.subscription.settle(settle.from(), settle.to(), settle.verdict());
                }
            }
        } else if (message instanceof SimulatedConsumer.Close) {
            closeConsumers(each -> each.client() == from);
        }
    }

    private void closeConsumers(Predicate<SimulatedConsumer.AtLeader> which) {
        for (SimulatedConsumer.AtLeader each : List.copyOf(served)) {
            if (which.test(each) && each.subscription != null) {
                each.subscription.close();
                served.remove(each);
            }
        }
    }

    void consumersLost() {
        served.clear();
    }

    /** The node may notice that its connection to a peer is a new one. */
    void noticePeer(int peer) {
        if (peer == number || !cluster.network.notice(index(), peer - 1)) {
            return;
        }
        inBatch(() -> {
            if (replica != null && replica.leader != null) {
                replica.leader.onDisconnected(peer);
                closeConsumers(each -> each.client() == peer);
            }
            if (replica != null && replica.mirror != null && isReady) {
                replica.mirror.onDisconnected(peer);
                connectMirror(replica.placement);
            }
            client.reconnected(peer);
        });
    }

    // ---- proposals

    void tick(long now) {
        inBatch(() -> {
            if (!isReady) {
                onImage(cluster.metadata.image(applied));
            }
            if (!isReady && !isCutOff && applied == cluster.metadata.last()) {
                cluster.metadata.propose(cluster.accidents.arrival(this));
            }
            if (replica != null && isReady) {
                if (replica.leader != null) {
                    replica.served.tick(now);
                    cluster.mayEndSession(replica.leader);
                } else if (replica.mirror != null && cluster.random.nextInt(3) == 0) {
                    replica.mirror.tick();
                }
            }
            client.tick(now);
        });
    }

    void proposeOpen(long incarnation, long epoch) {
        propose(new ClusterCommand.Open(List.of(new ClusterCommand.Open.Step(incarnation, epoch))));
    }

    void proposeJoin(long incarnation, MirrorSession session, long epoch, long version) {
        propose(new ClusterCommand.Join(List.of(new ClusterCommand.Join.Step(
                incarnation,
                cluster.name(session.node()),
                epoch,
                version,
                session.id().boot(),
                session.id().generation()))));
    }

    void proposeMove(long incarnation, int to, long epoch, long version) {
        propose(new ClusterCommand.Move(
                List.of(new ClusterCommand.Move.Step(incarnation, cluster.name(to), epoch, version))));
    }

    void proposeShrink(long incarnation, int mirror, long epoch) {
        propose(new ClusterCommand.Shrink(
                List.of(new ClusterCommand.Shrink.Step(incarnation, cluster.name(mirror), epoch))));
    }

    void proposeMergeDone(long incarnation, int mirror, long epoch, long version) {
        propose(new ClusterCommand.MergeDone(
                List.of(new ClusterCommand.MergeDone.Step(incarnation, cluster.name(mirror), epoch, version))));
    }

    void propose(ClusterCommand command) {
        if (!isCutOff) {
            cluster.metadata.propose(command);
        }
    }

    /** The journal removes old records. */
    void checkpoint() {
        SimulatedReplica here = replica;
        if (process != null) {
            process.work();
        } else if (here != null && cluster.isDurable) {
            cluster.checks.ofJournal(this);
            disk.checkpoint(here.stream, Seams.checkpoint(here.state));
            inBatch(here::fsynced);
            cluster.coverage.checkpoints++;
        }
    }

    /** A clean stop writes everything. */
    void syncAll() {
        if (process != null) {
            process.sync();
        } else {
            disk.fsync();
        }
    }

    void fsync() {
        if (process != null) {
            process.work();
            return;
        }
        disk.fsync();
        if (replica != null) {
            inBatch(() -> replica.fsynced());
        }
    }
}
