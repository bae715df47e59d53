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
 * Tracks the alarms of all nodes. A client may publish to a queue on any node, so publishers are blocked on every node
 * until the last alarm clears. Each node sends its alarms, as a one-byte frame, to each peer when they change and when
 * a link is established. A peer's alarms are removed when its link closes. Owned by the executor.
 */
public final class ClusterAlarms implements PeerService, PeerListener {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterAlarms.class);

    private final NodeName self;
    private final SerialExecutor executor;
    private final ConnectionRegistry connections;
    private final LocalReplicas replicas;
    private final ActiveAlarms active = new ActiveAlarms();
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

    /** Starts exchanging alarms with the other nodes. Called once. */
    public void listenTo(PeerTransport transport) {
        transport.register(PeerServiceId.ALARMS, this);
        transport.addListener(this);
    }

    public void setMemoryAlarm(boolean isHigh) {
        executor.execute(() -> onLocalAlarmChanged(ActiveAlarms.MEMORY, isHigh));
    }

    public void setDiskAlarm(boolean isLow, long freeBytes) {
        executor.execute(() -> onLocalAlarmChanged(ActiveAlarms.DISK, isLow));
    }

    public void setSuspended(boolean isSuspended) {
        executor.execute(() -> onLocalAlarmChanged(ActiveAlarms.SUSPENDED, isSuspended));
    }

    /**
     * Wraps a {@link Liveness} so that nodes with a stalled disk count as down although they still respond to
     * heartbeats. The placement controller then fails over their queues. May be called from any thread.
     */
    public Liveness excludingSuspended(Liveness liveness) {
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
            public boolean hasExited(NodeName node, long boot) {
                return liveness.hasExited(node, boot);
            }

            @Override
            public void addChangeListener(Runnable task) {
                liveness.addChangeListener(task);
                suspensionListeners.add(task);
            }
        };
    }

    /** Publishes this node's alarms as broker events. Must be called before any alarm is raised. */
    public void publishEvents(BrokerEvents brokerEvents) {
        events = brokerEvents;
    }

    /** Records this node's alarms in the cluster event history. Must be called before any alarm is raised. */
    public void recordTo(Timeline target) {
        timeline = target;
    }

    private void onLocalAlarmChanged(int alarm, boolean isActive) {
        boolean hasChanged = (active.alarmsOf(self) & alarm) != 0 != isActive;
        active.update(self, alarm, isActive);
        Timeline recorder = timeline;
        if (hasChanged && recorder != null) {
            recorder.recordAlarm(
                    switch (alarm) {
                        case ActiveAlarms.MEMORY -> isActive ? ClusterEvent.MEMORY_ALARM : ClusterEvent.MEMORY_CLEARED;
                        case ActiveAlarms.DISK -> isActive ? ClusterEvent.DISK_ALARM : ClusterEvent.DISK_CLEARED;
                        default -> isActive ? ClusterEvent.SUSPENDED : ClusterEvent.RESUMED;
                    });
        }
        BrokerEvents brokerEvents = events;
        if (hasChanged && brokerEvents != null && alarm != ActiveAlarms.SUSPENDED && brokerEvents.hasSubscribers()) {
            String source = alarm == ActiveAlarms.MEMORY ? "memory" : "disk";
            brokerEvents.publish(
                    isActive ? "alarm.set" : "alarm.cleared", Map.of("source", source, "node", self.value()));
        }
        replicas.setBackfillPaused(active.alarmsOf(self) != 0);
        links.forEach(this::sendAlarms);
        applyAlarms();
    }

    private void sendAlarms(PeerLink link) {
        link.outbox(executor).send(TrafficClass.CLIENT, PeerServiceId.ALARMS, ByteBuffer.wrap(new byte[] {
            (byte) active.alarmsOf(self)
        }));
    }

    private void applyAlarms() {
        String reason = active.blockReason();
        if (reason == null) {
            connections.unblock();
        } else {
            connections.block(reason);
        }
        Set<NodeName> suspendedNow = active.nodesWith(ActiveAlarms.SUSPENDED);
        if (!suspendedNow.equals(suspended)) {
            suspended = suspendedNow;
            LOG.warn("nodes suspended because their disk is not responding: {}", suspendedNow);
            suspensionListeners.forEach(Runnable::run);
        }
    }

    @Override
    public void onFrame(PeerLink link, TrafficClass trafficClass, ByteBuffer payload) {
        int alarms = payload.get();
        executor.run(() -> {
            if (links.contains(link)) {
                active.set(link.peer(), alarms);
                applyAlarms();
            }
        });
    }

    @Override
    public void onLinkUp(PeerLink link) {
        executor.run(() -> {
            links.add(link);
            sendAlarms(link);
        });
    }

    @Override
    public void onLinkDown(PeerLink link) {
        executor.run(() -> {
            if (links.remove(link)
                    && links.stream().noneMatch(other -> other.peer().equals(link.peer()))) {
                active.remove(link.peer());
                applyAlarms();
            }
        });
    }
}
