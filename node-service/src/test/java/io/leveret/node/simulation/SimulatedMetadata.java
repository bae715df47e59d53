package io.leveret.node.simulation;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.ReplicaProbe;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The metadata log. Commands may enter it in another order, twice, or never. All images are kept. */
final class SimulatedMetadata {
    private final Random random;
    private final List<ClusterCommand> proposed = new ArrayList<>();
    private final List<ClusterImage> images = new ArrayList<>();

    SimulatedMetadata(Random random) {
        this.random = random;
        images.add(ClusterImage.EMPTY);
    }

    ClusterImage image(int at) {
        return images.get(at);
    }

    int last() {
        return images.size() - 1;
    }

    ClusterImage newest() {
        return images.get(last());
    }

    /** A node proposes a command. It may never learn the outcome. */
    void propose(ClusterCommand command) {
        if (random.nextInt(10) == 0 || proposed.size() > 200) {
            return;
        }
        proposed.add(command);
        if (random.nextInt(7) == 0) {
            proposed.add(command);
        }
    }

    /** A controller or an operator proposes a command, which always enters the log. */
    void command(ClusterCommand command) {
        proposed.add(command);
    }

    /** Whether a command may still change something. */
    boolean isBusy() {
        return !proposed.isEmpty();
    }

    @Nullable
    ClusterCommand next() {
        return proposed.isEmpty() ? null : proposed.remove(random.nextInt(Math.min(3, proposed.size())));
    }

    /**
     * Applies the next command.
     *
     * @return the promotions that it caused; null if it changed nothing
     */
    @Nullable
    List<Promotion> apply(ClusterCommand command) {
        ClusterImage.Applied applied = newest().apply(images.size(), command);
        boolean isSame = applied.delta().placements().isEmpty()
                && applied.delta().nodes().isEmpty()
                && applied.image().definitions().equals(newest().definitions());
        if (isSame) {
            return null;
        }
        images.add(applied.image());
        return applied.delta().promotions();
    }

    static int number(ClusterImage image, @Nullable NodeName name) {
        ClusterNode node = name == null ? null : image.node(name);
        return node == null ? ReplicaSet.NO_NODE : node.number();
    }

    static @Nullable ReplicaSet replicas(ClusterImage image, QueueName queue) {
        QueuePlacement placement = image.placement(queue);
        return placement == null ? null : ReplicaProbe.replicas(image, placement);
    }
}
