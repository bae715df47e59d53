package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DefinitionsListener;
import io.leveret.node.broker.definitions.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The metadata of several nodes in one JVM. There is one log in memory, and each node applies it on its own thread. */
public final class SharedMetadata {
    private final List<Node> nodes = new ArrayList<>();
    private ClusterImage image;
    private long index;
    private volatile @Nullable NodeName leader;

    private record Entry(ClusterImage image, ClusterDelta delta) {}

    public SharedMetadata() {
        this(ClusterImage.EMPTY);
    }

    /** A log that goes on from this image. */
    public SharedMetadata(ClusterImage start) {
        image = start;
        index = Math.max(100, start.index());
    }

    /** The store of one node. A node that restarts gets a new store, with the same storeId. */
    public synchronized Node node(NodeName name, long boot, UUID storeId) {
        // After a close, further changes are silently dropped.
        Executor applying = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> {
                    Thread thread = new Thread(task, "metadata-" + name);
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        return node(name, boot, storeId, applying);
    }

    /** Creates a store that applies the log on the given serial executor. */
    public synchronized Node node(NodeName name, long boot, UUID storeId, Executor applying) {
        Node node = new Node(name, boot, storeId, image, applying);
        nodes.add(node);
        return node;
    }

    public synchronized ClusterImage image() {
        return image;
    }

    /** Proposes a command. Returns when it is in the log, which may be before the nodes have applied it. */
    public synchronized Outcome apply(ClusterCommand command) {
        ClusterImage.Applied applied = image.apply(++index, command);
        image = applied.image();
        index = image.index();
        for (Node each : nodes) {
            each.hear(new Entry(applied.image(), applied.delta()));
        }
        return applied.outcome();
    }

    /**
     * From now on this node leads all queues that are declared on any node. Only exclusive queues stay with their
     * client.
     */
    public void lead(NodeName node) {
        leader = node;
    }

    /** The store of one node. */
    public final class Node implements MetadataStore, AutoCloseable {
        private final NodeName name;
        private final long boot;
        private final UUID storeId;
        private final List<MetadataListener> earlyListeners = new CopyOnWriteArrayList<>();
        private final List<MetadataListener> listeners = new CopyOnWriteArrayList<>();
        private final List<DefinitionsListener> definitionsListeners = new CopyOnWriteArrayList<>();
        private final List<MajorityListener> majorityListeners = new CopyOnWriteArrayList<>();
        private final Executor applying;
        private final ChangeProposer changes;
        private volatile ClusterImage applied;
        private volatile CompletableFuture<Boolean> lease = CompletableFuture.completedFuture(true);
        private volatile boolean isCutOff;
        private volatile boolean isClosed;
        private volatile boolean hasMajority = true;

        private Node(NodeName name, long boot, UUID storeId, ClusterImage image, Executor applying) {
            this.name = name;
            this.boot = boot;
            this.storeId = storeId;
            this.applied = image;
            this.applying = applying;
            this.changes = new ChangeProposer(
                    this, (newest, declare, asked) -> List.of(home(declare)), (command, author) -> propose(command));
        }

        /** Delays all further changes on this node until the stage completes. */
        public void hearNothingUntil(CompletionStage<?> then) {
            applying.execute(() -> then.toCompletableFuture().join());
        }

        /** This node has no routing lease until somebody waits for it, which completes the returned future. */
        public CompletableFuture<?> expireLease() {
            lease = new CompletableFuture<>();
            return lease;
        }

        @Override
        public @Nullable DefinitionsImage currentImage() {
            return lease.isDone() ? image() : null;
        }

        @Override
        public CompletionStage<?> whenCurrent() {
            lease.complete(true);
            return lease;
        }

        /** From now on this node gets no changes, until {@link #catchUp}. */
        public void cutOff() {
            isCutOff = true;
        }

        /** Gives this node the whole image at once, as a snapshot does. */
        public void catchUp() {
            synchronized (SharedMetadata.this) {
                isCutOff = false;
                hear(new Entry(image, ClusterDelta.RELOAD));
            }
        }

        private void hear(Entry entry) {
            if (!isClosed && !isCutOff) {
                applying.execute(() -> {
                    earlyListeners.forEach(each -> each.onMetadataChanged(entry.delta(), entry.image()));
                    applied = entry.image();
                    listeners.forEach(each -> each.onMetadataChanged(entry.delta(), entry.image()));
                    definitionsListeners.forEach(each -> each.onChanged(
                            entry.delta().definitions(), entry.image().definitions()));
                });
            }
        }

        @Override
        public ClusterImage cluster() {
            return applied;
        }

        @Override
        public CompletionStage<Outcome> propose(ClusterCommand command) {
            CompletableFuture<Outcome> result = new CompletableFuture<>();
            if (!isClosed) {
                Outcome outcome = apply(command);
                applying.execute(() -> result.complete(outcome));
            }
            return result;
        }

        @Override
        public CompletionStage<ClusterImage> clusterUpToDate() {
            return CompletableFuture.supplyAsync(this::cluster, applying);
        }

        @Override
        public void addEarlyListener(MetadataListener listener) {
            earlyListeners.add(listener);
        }

        @Override
        public void addListener(MetadataListener listener) {
            listeners.add(listener);
        }

        @Override
        public void addListener(DefinitionsListener listener) {
            definitionsListeners.add(listener);
        }

        @Override
        public void addMajorityListener(MajorityListener listener) {
            majorityListeners.add(listener);
        }

        /** Tells this node that it has lost or regained its majority. */
        public void majority(boolean isThere) {
            hasMajority = isThere;
            for (MajorityListener each : majorityListeners) {
                if (isThere) {
                    each.onMajorityRegained();
                } else {
                    each.onMajorityLost();
                }
            }
        }

        @Override
        public CompletionStage<?> whenVoterRemoved(NodeName forgotten) {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public DefinitionLimits limits() {
            return changes.limits();
        }

        @Override
        public NodeName localNode() {
            return name;
        }

        @Override
        public long boot() {
            return boot;
        }

        @Override
        public UUID storeId() {
            return storeId;
        }

        @Override
        public NodeName raftLeader() {
            return name;
        }

        @Override
        public boolean hasRecentResponseFrom(NodeName node) {
            return false;
        }

        @Override
        public boolean hasMajority() {
            return hasMajority;
        }

        @Override
        public DefinitionsImage image() {
            return applied.definitions();
        }

        @Override
        public CompletionStage<Outcome> submit(DefinitionChange change, String author) {
            return changes.submit(change, author);
        }

        @Override
        public CompletionStage<Outcome> declareAll(List<DefinitionChange> declarations, String author) {
            return changes.declareAll(declarations, author);
        }

        private NodeName home(DefinitionChange.DeclareQueue declare) {
            NodeName lead = leader;
            return lead == null || declare.owner() != null ? name : lead;
        }

        @Override
        public CompletionStage<DefinitionsImage> fetchLatest() {
            return clusterUpToDate().thenApply(ClusterImage::definitions);
        }

        @Override
        public void close() {
            isClosed = true;
            synchronized (SharedMetadata.this) {
                nodes.remove(this);
            }
            if (applying instanceof ExecutorService service) {
                service.shutdown();
            }
        }
    }
}
