package io.leveret.node.server.lifecycle;

import io.leveret.model.Causes;
import io.leveret.model.server.ConditionLog;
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

/** Saves the member list to disk, and notifies a listener, when cluster membership changes. Has its own thread. */
final class RosterUpdater implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RosterUpdater.class);
    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

    private final MetadataStore store;
    private final MemberFiles files;
    private final String clusterId;
    private final Consumer<Roster> listener;
    private final Worker worker;
    private final ConditionLog saveFailure = new ConditionLog(LOG);
    private @Nullable Roster storedRoster;

    /**
     * Starts the updater. The metadata store must have caught up, and contain this node's address. The listener
     * receives the initial member list and every change.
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
            // An empty delta may be a peer's address change. That peer cannot come up until this node connects.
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
        // Keep the old member list once this node is removed, so that an interrupted leave can be retried.
        if (!roster.equals(storedRoster) && roster.contains(store.localNode())) {
            listener.accept(roster);
            try {
                files.store(roster);
            } catch (IOException e) {
                saveFailure.report("cannot save the member list, will retry: {}", Causes.describe(e));
                return RETRY_NANOS;
            }
            saveFailure.resolve("the member list is saved again");
            storedRoster = roster;
        }
        return Worker.UNTIL_WOKEN;
    }

    /** Stops the thread, and stores any pending change. */
    @Override
    public void close() {
        worker.close();
        step();
    }
}
