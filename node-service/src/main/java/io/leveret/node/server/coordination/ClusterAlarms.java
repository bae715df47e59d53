package io.leveret.node.server.coordination;

import io.leveret.model.NodeName;
import io.leveret.model.timeline.ClusterEvent;
import io.leveret.node.broker.event.BrokerEvents;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;
import io.leveret.node.cluster.peer.PeerService;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.placement.Liveness;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.control.timeline.Timeline;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The alarms of all nodes. A client may publish here to a queue on any node, so publishers are blocked on every node
 * until the last alarm is cleared. Each node sends its alarms to each peer when they change, and when a link is
 * established. The alarms of a peer are removed when its link ends. A frame is one byte. All state belongs to the
 * executor.
 */
public final class ClusterAlarms implements PeerService, PeerListener {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterAlarms.class);

    private final NodeName self;
    private final SerialExecutor executor;
    private final ConnectionRegistry connections;
    private final LocalReplicas replicas;
    private final ActiveAlarms board = new ActiveAlarms();
    private final Set<PeerLink> links = new HashSet<>();
    private final List<Runnable> suspensionListeners = new CopyOnWriteArrayList<>();
    private volatile Set<NodeName> suspended = Set.of();
    private volatile @Nullable BrokerEvents events;
    private volatile @Nullable Timeline timeline;

    public ClusterAlarms(
            NodeName self, SerialExecutor executor, ConnectionRegistry connections, LocalReplicas replicas) {
        this.self = self;
        this.executor = executor;
        this.connections = connections;
        this.replicas = replicas;
    }

    /** Starts to exchange alarms with the other nodes. Called once. */
    public void listenTo(PeerTransport transport) {
        transport.register(PeerServiceId.ALARMS, this);
        transport.listen(this);
    }

    public void memoryIsHigh(boolean isHigh) {
        executor.execute(() -> changed(ActiveAlarms.MEMORY, isHigh));
    }

    public void diskIsLow(boolean isLow, long freeBytes) {
        executor.execute(() -> changed(ActiveAlarms.DISK, isLow));
    }

    public void nodeIsSuspended(boolean isSuspended) {
        executor.execute(() -> changed(ActiveAlarms.SUSPENDED, isSuspended));
    }

    /**
     * Which processes are alive, where one that is suspended does not count. Then the placement controller reports it
     * as down, although it answers heartbeats. Any thread.
     */
    public Liveness exceptSuspended(Liveness liveness) {
        return new Liveness() {
            @Override
            public @Nullable Long seenBoot(NodeName node) {
                return suspended.contains(node) ? null : liveness.seenBoot(node);
            }

            @Override
            public boolean isSuspended(NodeName node) {
                return suspended.contains(node);
            }

            @Override
            public boolean hasEnded(NodeName node, long boot) {
                return liveness.hasEnded(node, boot);
            }

            @Override
            public void onChange(Runnable task) {
                liveness.onChange(task);
                suspensionListeners.add(task);
            }
        };
    }

    /** From now on the alarms of this node cause events. Called before there are any. */
    public void publishEvents(BrokerEvents to) {
        events = to;
    }

    /** From now on the timeline has the alarms of this node. Called before there are any. */
    public void recordIn(Timeline to) {
        timeline = to;
    }

    private void changed(int alarm, boolean isOn) {
        boolean isChange = (board.of(self) & alarm) != 0 != isOn;
        board.change(self, alarm, isOn);
        Timeline recorder = timeline;
        if (isChange && recorder != null) {
            recorder.alarm(
                    switch (alarm) {
                        case ActiveAlarms.MEMORY -> isOn ? ClusterEvent.MEMORY_ALARM : ClusterEvent.MEMORY_CLEARED;
                        case ActiveAlarms.DISK -> isOn ? ClusterEvent.DISK_ALARM : ClusterEvent.DISK_CLEARED;
                        default -> isOn ? ClusterEvent.SUSPENDED : ClusterEvent.RESUMED;
                    });
        }
        BrokerEvents to = events;
        if (isChange && to != null && alarm != ActiveAlarms.SUSPENDED && to.areWanted()) {
            String source = alarm == ActiveAlarms.MEMORY ? "memory" : "disk";
            to.publish(isOn ? "alarm.set" : "alarm.cleared", Map.of("source", source, "node", self.value()));
        }
        replicas.pauseBackfill(board.of(self) != 0);
        links.forEach(this::tell);
        apply();
    }

    private void tell(PeerLink link) {
        link.outbox(executor)
                .send(TrafficClass.CLIENT, PeerServiceId.ALARMS, ByteBuffer.wrap(new byte[] {(byte) board.of(self)}));
    }

    private void apply() {
        String reason = board.reason();
        if (reason == null) {
            connections.unblock();
        } else {
            connections.block(reason);
        }
        Set<NodeName> suspendedNow = board.with(ActiveAlarms.SUSPENDED);
        if (!suspendedNow.equals(suspended)) {
            suspended = suspendedNow;
            LOG.warn("nodes suspended because their disk is not responding: {}", suspendedNow);
            suspensionListeners.forEach(Runnable::run);
        }
    }

    @Override
    public void received(PeerLink link, TrafficClass trafficClass, ByteBuffer payload) {
        int alarms = payload.get();
        executor.run(() -> {
            if (links.contains(link)) {
                board.set(link.peer(), alarms);
                apply();
            }
        });
    }

    @Override
    public void linkUp(PeerLink link) {
        executor.run(() -> {
            links.add(link);
            tell(link);
        });
    }

    @Override
    public void linkDown(PeerLink link) {
        executor.run(() -> {
            if (links.remove(link)
                    && links.stream().noneMatch(each -> each.peer().equals(link.peer()))) {
                board.forget(link.peer());
                apply();
            }
        });
    }
}
