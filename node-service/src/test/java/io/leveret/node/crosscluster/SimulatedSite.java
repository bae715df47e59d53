package io.leveret.node.crosscluster;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.SharedMetadata;
import io.leveret.node.cluster.replication.ReplicaProbe;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A cluster with the production metadata rules, and one replica of each queue. The first node has the end of the link. */
final class SimulatedSite implements AutoCloseable {
    static final VhostName VHOST = new VhostName("v");
    static final NodeName FIRST = new NodeName("n1");
    static final NodeName SECOND = new NodeName("n2");

    /** All disks at one moment. @param journals by the generation of their replica */
    record Disks(ClusterImage image, Map<Long, List<byte[]>> journals) {}

    private final Map<Long, List<byte[]>> journals = new HashMap<>();

    /** By the generation of their replica. */
    private final Map<Long, SimulatedQueue> queues = new TreeMap<>();

    private SharedMetadata metadata = new SharedMetadata();
    private SharedMetadata.Node store = metadata.node(FIRST, 1, new UUID(0, 0));

    SimulatedSite() {
        define(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of())));
        define(FeatureFlags.changeToEnable(Feature.PASSIVE_CLUSTERS.flag()));
        define(FeatureFlags.changeToEnable(Feature.REPLICATION_HISTORY.flag()));
        boot(FIRST, false);
    }

    SharedMetadata.Node store() {
        return store;
    }

    ClusterImage image() {
        return metadata.image();
    }

    void apply(ClusterCommand command) {
        store.propose(command).toCompletableFuture().join();
    }

    void define(DefinitionChange change) {
        apply(new ClusterCommand.Define(change));
    }

    void boot(NodeName name, boolean isWiped) {
        ClusterNode known = image().node(name);
        UUID disk = known == null || isWiped ? new UUID(1, image().index()) : known.storeId();
        apply(new ClusterCommand.NodeUp(name, known == null ? 1 : known.boot() + 1, disk, NodeRole.BROKER, Set.of()));
        image().placements(VHOST).stream()
                .filter(QueuePlacement::isStuckLeaderless)
                .forEach(each -> apply(new ClusterCommand.ForceLeader(each.incarnation())));
    }

    Disks disks() {
        Map<Long, List<byte[]>> copies = new HashMap<>();
        journals.forEach((generation, records) -> copies.put(generation, List.copyOf(records)));
        return new Disks(image(), copies);
    }

    /** Ends all processes, and puts these disks in. The nodes must then boot. */
    void replace(Disks disks) {
        store.close();
        metadata = new SharedMetadata(disks.image);
        store = metadata.node(FIRST, 1, new UUID(0, 0));
        queues.clear();
        journals.clear();
        disks.journals.forEach((generation, records) -> journals.put(generation, new ArrayList<>(records)));
    }

    /** The replica in the present epoch, also without a leader; null if there is no such queue. */
    @Nullable
    SimulatedQueue queue(String name) {
        QueueName full = new QueueName(VHOST, name);
        QueuePlacement placement = image().placement(full);
        if (placement == null) {
            return null;
        } else if (placement.leader() != null && !placement.isOpened()) {
            apply(new ClusterCommand.Open(
                    List.of(new ClusterCommand.Open.Step(placement.incarnation(), placement.epoch()))));
            return queue(name);
        }
        long generation = placement.replicas().get(0).generation();
        SimulatedQueue queue = queues.get(generation);
        if (queue == null || queue.epoch != placement.epoch()) {
            queue = new SimulatedQueue(
                    journals.computeIfAbsent(generation, none -> new ArrayList<>()), placement.epoch());
            queues.put(generation, queue);
            if (placement.leader() != null) {
                queue.lead(
                        ReplicaProbe.replicas(image(), placement),
                        image().definitions().queue(full),
                        ReplicaProbe.mode(image().definitions().role(VHOST)),
                        () -> image().definitions().replication(VHOST).isPaired());
            }
        }
        return queue;
    }

    /** Only the leader that the asker's image names answers. */
    QueueCopyResponse ask(ClusterImage asker, QueueCopyRequest.Addressed call, long budget) {
        QueueName name = new QueueName(VHOST, call.queue());
        QueuePlacement then = asker.placement(name);
        QueuePlacement now = then == null ? null : image().placement(then.incarnation());
        return now == null || now.leader() == null || now.epoch() != then.epoch()
                ? new QueueCopyResponse.Refused("it has no leader")
                : queue(call.queue()).ask(call.request(), budget);
    }

    /** Each definition, each message with its queue and id, and each body alone. */
    Set<String> facts() {
        Set<String> facts = new TreeSet<>();
        new VhostDefinitions(image().definitions(), VHOST)
                .additions(ClusterImage.EMPTY.definitions(), Set.of())
                .forEach(each -> facts.add(each.toString()));
        for (String name : image().definitions().queues(VHOST).keySet()) {
            queue(name).bodies().forEach((id, body) -> {
                facts.add(body);
                facts.add(body + " as " + id + " in " + name);
            });
        }
        return facts;
    }

    @Override
    public void close() {
        store.close();
    }
}
