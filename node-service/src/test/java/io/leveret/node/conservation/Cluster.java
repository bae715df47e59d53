package io.leveret.node.conservation;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.SharedMetadata;
import io.leveret.node.cluster.placement.Liveness;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Three nodes with all feature flags enabled. An in-memory log replaces Raft. */
final class Cluster implements Liveness {
    static final VhostName VHOST = new VhostName("/");
    static final String NO_OWNER = "";

    final SharedMetadata metadata = new SharedMetadata();
    final List<Node> nodes = new ArrayList<>();
    final Scheduler scheduler;
    final Limits limits;
    final Path directory;
    private final List<Runnable> livenessListeners = new ArrayList<>();

    Cluster(Dice dice, Limits limits, Path directory) {
        this.scheduler = new Scheduler(new Random(dice.nextLong()));
        this.limits = limits;
        this.directory = directory;
        for (String name : List.of("a", "b", "c")) {
            nodes.add(new Node(new NodeName(name), this, dice.split()));
        }
    }

    void start() {
        metadata.apply(new ClusterCommand.Form(
                List.of(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of())))));
        for (Feature feature : Feature.values()) {
            define(FeatureFlags.changeToEnable(feature.flag()));
        }
        startStoppedNodes();
    }

    void startStoppedNodes() {
        for (Node node : nodes) {
            if (!node.isRunning()) {
                node.start();
                livenessListeners.forEach(Runnable::run);
            }
        }
    }

    void kill(Node node) {
        node.kill();
        livenessListeners.forEach(Runnable::run);
    }

    void define(DefinitionChange change) {
        metadata.apply(new ClusterCommand.Define(change));
    }

    List<Node> runningNodes() {
        return nodes.stream().filter(Node::isRunning).toList();
    }

    Node thirdNode(Node first, Node second) {
        return nodes.stream()
                .filter(node -> node != first && node != second)
                .findAny()
                .orElseThrow();
    }

    @Nullable
    QueuePlacement placement(QueueSpec queue) {
        return metadata.image().placement(queue.qualifiedName());
    }

    /** Returns the running node that leads the queue, or null. */
    @Nullable
    Node leader(QueueSpec queue) {
        return leader(queue.qualifiedName());
    }

    @Nullable
    Node leader(QueueName queue) {
        QueuePlacement placement = metadata.image().placement(queue);
        return placement == null ? null : findRunning(placement.leader());
    }

    /** Returns the node that will lead the queue if its leader fails now, or null. */
    @Nullable
    Node successor(QueueName queue) {
        Node leader = leader(queue);
        ClusterImage image = metadata.image();
        return leader == null
                ? null
                : findRunning(image.apply(image.index() + 1, new ClusterCommand.NodeDown(leader.name, leader.boot))
                        .image()
                        .placement(queue)
                        .leader());
    }

    private @Nullable Node findRunning(@Nullable NodeName name) {
        return runningNodes().stream()
                .filter(node -> node.name.equals(name))
                .findAny()
                .orElse(null);
    }

    @Override
    public @Nullable Long seenBoot(NodeName name) {
        Node node = findRunning(name);
        return node == null ? null : node.boot;
    }

    @Override
    public void addChangeListener(Runnable task) {
        livenessListeners.add(task);
    }
}
