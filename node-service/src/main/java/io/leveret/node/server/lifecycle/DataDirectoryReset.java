package io.leveret.node.server.lifecycle;

import io.leveret.model.Causes;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.cluster.metadata.ReplicaRetentionPolicy;
import io.leveret.node.cluster.raft.ForceBoot;
import io.leveret.node.cluster.raft.MetadataSettings;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.cluster.replication.StoredReplicas;
import io.leveret.node.config.ComponentSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.definitions.DefinitionsExport;
import io.leveret.node.control.spi.MemberControl;
import io.leveret.node.journal.FileJournal;
import io.leveret.node.runtime.DiskStallDetector;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.setaside.SetAsideQueue;
import io.leveret.node.setaside.SetAsideStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The changes to a data folder by which a node gives up its metadata, or all its data. None of them loses a message that
 * {@link ReplicaRetentionPolicy} wants kept. The caller holds the lock of the folder, and no broker is open. One thread, which it blocks.
 */
public final class DataDirectoryReset {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryReset.class);

    private final NodeConfig config;
    private final DataDirectory data;
    private final ClusterJoin entry;
    private final SetAsideStore setAside;
    private final FaultHandler faults;
    private final String version;
    private final NodeClock clock = new SystemClock();

    public DataDirectoryReset(
            NodeConfig config, ClusterJoin entry, SetAsideStore setAside, FaultHandler faults, String version) {
        this.version = version;
        this.config = config;
        this.data = new DataDirectory(config.data(), null);
        this.entry = entry;
        this.setAside = setAside;
        this.faults = faults;
    }

    public MetadataSettings metadata() throws IOException {
        return ComponentSettings.of(config, config.data(), version, null).metadata(config.data());
    }

    /** What the metadata in the folder says. */
    public StoredMetadata stored() throws IOException {
        return entry.stored().isEmpty() ? StoredMetadata.NONE : StoredMetadata.readWithEarlier(metadata());
    }

    /**
     * Empties the folder on an operator's command.
     *
     * @param before what the folder said before the node left its cluster
     */
    public List<SetAsideQueue> reset(MemberControl.ResetMode how, StoredMetadata before) throws IOException {
        List<SetAsideQueue> saved = how == MemberControl.ResetMode.SAVING
                ? save(stored().plus(before), true, "this node was reset, and may have had the only copy")
                : List.of();
        entry.leave();
        data.reset(new SecureRandomness(), clock);
        return saved;
    }

    /**
     * Sets everything aside, and makes the next start join a cluster as an empty node.
     *
     * @param known tells names of queues that the stored metadata may have lost
     */
    void replace(Roster cluster, StoredMetadata known, String reason) throws IOException {
        StoredMetadata own = known.image().isFormed() ? known.plus(stored()) : stored().plus(known);
        save(own, false, reason);
        long boot = NodeIdentity.last(data.path()).map(NodeIdentity::boot).orElse(0L);
        Path definitions = setAside.addFile(
                "definitions-" + boot + ".json",
                DefinitionsExport.file(own.image().definitions(), version));
        LOG.warn(
                "this node joins as an empty member, because {}. Its former definitions are in {}",
                reason,
                definitions);
        data.reset(new SecureRandomness(), clock);
        entry.enter(cluster, true);
    }

    private List<SetAsideQueue> save(StoredMetadata own, boolean isOrdered, String reason) throws IOException {
        if (!data.hasJournal()) {
            return List.of();
        }
        UUID storeId = NodeIdentity.last(data.path()).map(NodeIdentity::storeId).orElse(new UUID(0, 0));
        ReplicaRetentionPolicy retention = new ReplicaRetentionPolicy(own.image(), config.nodeName(), storeId);
        List<SetAsideQueue> saved = new ArrayList<>();
        try (DiskStallDetector deadline = new DiskStallDetector(config.diskDeadline(), clock);
                FileJournal journal = data.openJournal(clock, faults, deadline)) {
            StoredReplicas replicas = new StoredReplicas(journal);
            for (ReplicaRetentionPolicy.StoredReplica each : replicas.list(own)) {
                if (retention.atReset(each, isOrdered) == ReplicaRetentionPolicy.Verdict.SET_ASIDE) {
                    saved.add(replicas.copyTo(setAside, each, storeId, own, reason));
                }
            }
        } catch (UncheckedIOException e) {
            throw new IOException("cannot read the journal, so this node keeps its data: " + Causes.describe(e), e);
        }
        return saved;
    }

    /**
     * Prepares the next start of a broker that must start again.
     *
     * @param known see {@link #replace}
     * @param held the number of messages in each stream of the journal
     */
    public void prepareAfter(RestartReason restartReason, StoredMetadata known, Map<Long, Long> held)
            throws IOException {
        MajorityReport survivor = restartReason.survivor();

        if (restartReason.isOutvoted()) {
            replace(entry.stored().orElseThrow(), known, restartReason.why());
        } else if (survivor == null) {
            return;
        } else if (survivor.storeId() == null && stored().image().node(config.nodeName()) != null) {
            throw new NodeRemovedException(survivor.node());
        } else if (data.files().hasOtherHistory(survivor)) {
            replace(
                    entry.stored().orElseThrow(),
                    known,
                    "it and " + survivor.node() + " were force-booted separately, and have diverged");
        } else {
            ForceBoot.returnTo(survivor, metadata(), held);
        }
    }
}
