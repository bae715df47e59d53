package io.leveret.node.server.lifecycle;

import io.leveret.model.Causes;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.raft.MemberFiles;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the members in the metadata: it keeps the roster file up to date, and tells a listener. Has its own thread. */
final class RosterUpdater implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RosterUpdater.class);
    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

    private final MetadataStore store;
    private final MemberFiles files;
    private final String clusterId;
    private final Consumer<Roster> listener;
    private final Worker worker;
    private @Nullable Roster storedRoster;

    /**
     * Begins to follow.
     *
     * @param store has caught up, and has the address of this node
     * @param listener gets the roster at first, and after each change
     */
    RosterUpdater(
            MetadataStore store,
            MemberFiles files,
            String clusterId,
            Consumer<Roster> listener,
            FaultHandler faultHandler) {
        this.store = store;
        this.files = files;
        this.clusterId = clusterId;
        this.listener = listener;
        worker = Worker.start("roster", this::step, faultHandler);
        MetadataListener metadataListener = (delta, image) -> {
            // A node tells a new address before it is up, and needs its links by then.
            if (delta.isReload() || !delta.nodes().isEmpty() || delta.equals(ClusterDelta.NONE)) {
                worker.wakeUp();
            }
        };
        store.addListener(metadataListener);
        worker.wakeUp();
    }

    private long step() {
        Roster roster =
                new Roster(clusterId, List.copyOf(store.cluster().addresses().values()));
        // A node that leaves keeps its last roster, so that it can try again if it is interrupted.
        if (!roster.equals(storedRoster) && roster.contains(store.localNode())) {
            listener.accept(roster);
            try {
                files.store(roster);
            } catch (IOException e) {
                LOG.warn("cannot save the member list, will retry: {}", Causes.describe(e));
                return RETRY_NANOS;
            }
            storedRoster = roster;
        }
        return Worker.UNTIL_WOKEN;
    }

    /** Ends the thread, and stores what has changed last. */
    @Override
    public void close() {
        worker.close();
        step();
    }
}
