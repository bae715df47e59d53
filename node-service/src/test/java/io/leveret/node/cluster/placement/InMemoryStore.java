package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DefinitionsListener;
import io.leveret.node.broker.definitions.DefinitionsUnavailableException;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.DefinitionLimits;
import io.leveret.node.cluster.metadata.MajorityListener;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Metadata for tests. Real commands change a real image, when the test says so and on its thread. */
final class InMemoryStore implements MetadataStore {
    final Scene scene;
    /** All proposed commands, in order. */
    final List<ClusterCommand> proposed = new ArrayList<>();

    boolean isRaftLeader = true;
    boolean hasMajority = true;
    /** The nodes that answer this one as its Raft leader. */
    final Set<NodeName> answering = new HashSet<>();

    /** While true, there is no majority: proposals and reads fail. */
    boolean isDown;

    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final List<MetadataListener> listeners = new ArrayList<>();

    InMemoryStore(Scene scene) {
        this.scene = scene;
    }

    /** Applies a command as if another node had proposed it. */
    Outcome apply(ClusterCommand command) {
        ClusterImage before = scene.image;
        Outcome outcome = scene.apply(command);
        if (scene.image.differsObservably(before, scene.delta)) {
            changed();
        }
        return outcome;
    }

    /** Notifies the listeners after the test has changed the scene directly. */
    void changed() {
        listeners.forEach(each -> each.onMetadataChanged(scene.delta, scene.image));
    }

    /**
     * Applies all proposed commands.
     *
     * @return false if there were none
     */
    boolean agree() {
        boolean isAny = !waiting.isEmpty();
        for (int left = waiting.size(); left > 0; left--) {
            waiting.remove().run();
        }
        return isAny;
    }

    @Override
    public ClusterImage cluster() {
        return scene.image;
    }

    @Override
    public CompletionStage<Outcome> propose(ClusterCommand command) {
        proposed.add(command);
        CompletableFuture<Outcome> answer = new CompletableFuture<>();
        waiting.add(() -> {
            if (isDown) {
                answer.completeExceptionally(new DefinitionsUnavailableException("no majority"));
            } else {
                answer.complete(apply(command));
            }
        });
        return answer;
    }

    @Override
    public CompletionStage<ClusterImage> clusterUpToDate() {
        CompletableFuture<ClusterImage> answer = new CompletableFuture<>();
        waiting.add(() -> {
            if (isDown) {
                answer.completeExceptionally(new DefinitionsUnavailableException("no majority"));
            } else {
                answer.complete(scene.image);
            }
        });
        return answer;
    }

    @Override
    public void addEarlyListener(MetadataListener listener) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void addListener(MetadataListener listener) {
        listeners.add(listener);
    }

    @Override
    public void addMajorityListener(MajorityListener listener) {}

    @Override
    public void addListener(DefinitionsListener listener) {}

    @Override
    public CompletionStage<?> whenVoterRemoved(NodeName forgotten) {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public DefinitionLimits limits() {
        throw new UnsupportedOperationException();
    }

    @Override
    public NodeName localNode() {
        return Scene.n("A");
    }

    @Override
    public long boot() {
        return scene.boot("A");
    }

    @Override
    public UUID storeId() {
        return new UUID('A', 0);
    }

    @Override
    public @Nullable NodeName raftLeader() {
        return isRaftLeader ? localNode() : null;
    }

    @Override
    public boolean hasRecentResponseFrom(NodeName node) {
        return isRaftLeader && answering.contains(node);
    }

    @Override
    public boolean hasMajority() {
        return hasMajority;
    }

    @Override
    public DefinitionsImage image() {
        return scene.image.definitions();
    }

    @Override
    public CompletionStage<Outcome> submit(DefinitionChange change, String author) {
        return propose(new ClusterCommand.Define(change));
    }

    @Override
    public CompletionStage<DefinitionsImage> fetchLatest() {
        return clusterUpToDate().thenApply(ClusterImage::definitions);
    }
}
