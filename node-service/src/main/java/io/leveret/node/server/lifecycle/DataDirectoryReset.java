package io.leveret.node.server.lifecycle;

import io.leveret.model.Causes;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.cluster.metadata.ReplicaRetentionPolicy;
import io.leveret.node.cluster.raft.ForceBoot;
import io.leveret.node.cluster.raft.MetadataDirectory;
import io.leveret.node.cluster.raft.MetadataSettings;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.cluster.raft.UnusedMetadata;
import io.leveret.node.cluster.replication.storage.StoredReplicas;
import io.leveret.node.config.ComponentSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.definitions.DefinitionsExport;
import io.leveret.node.control.spi.MemberControl;
import io.leveret.node.journal.FileJournal;
import io.leveret.node.runtime.DiskStallDetector;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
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
 * Discards a node's metadata, or all of its data, without losing messages that {@link ReplicaRetentionPolicy} requires
 * to be kept. The caller must hold the directory lock, and the broker must be stopped. Blocking, and not thread-safe.
 */
public final class DataDirectoryReset {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryReset.class);

    private final NodeConfig config;
    private final DataDirectory dataDir;
    private final ClusterJoin clusterJoin;
    private final SetAsideStore setAside;
    private final FaultHandler faultHandler;
    private final String version;
    private final NodeClock clock = new SystemClock();

    public DataDirectoryReset(
            NodeConfig config,
            ClusterJoin clusterJoin,
            SetAsideStore setAside,
            FaultHandler faultHandler,
            String version) {
        this.version = version;
        this.config = config;
        this.dataDir = new DataDirectory(config.dataDirectory(), null);
        this.clusterJoin = clusterJoin;
        this.setAside = setAside;
        this.faultHandler = faultHandler;
    }

    public MetadataSettings metadataSettings() throws IOException {
        return ComponentSettings.of(config, config.dataDirectory(), version, null)
                .metadata(config.dataDirectory());
    }

    public StoredMetadata readStoredMetadata() throws IOException {
        return clusterJoin.storedRoster().isEmpty()
                ? StoredMetadata.NONE
                : StoredMetadata.readIncludingDeleted(metadataSettings());
    }

    /** Empties the data directory for a reset command. {@code previous} is the metadata from before leaving. */
    public List<SetAsideQueue> reset(MemberControl.ResetMode mode, StoredMetadata previous) throws IOException {
        List<SetAsideQueue> queues = mode == MemberControl.ResetMode.SAVING
                ? setAsideReplicas(
                        readStoredMetadata().plus(previous),
                        true,
                        "this node was reset, and may have had the only copy")
                : List.of();
        clusterJoin.leave();
        dataDir.reset(new SecureRandomness(), clock);
        return queues;
    }

    /**
     * Empties a directory that a node of another name has started on but never used, as on a machine that was cloned
     * after its package's first start. The node gets a cluster id and a store id of its own, and can join the original.
     */
    public void resetIfUnusedByFormerNode() throws IOException {
        Roster roster = clusterJoin.storedRoster().orElse(null);
        if (roster == null
                || roster.members().size() != 1
                || roster.contains(config.nodeName())
                || clusterJoin.files().readRenameRequest().isPresent()
                || clusterJoin.files().claimAgainst(roster).isPresent()
                || !setAside.list().isEmpty()) {
            return;
        }
        NodeName former = roster.names().get(0);
        Randomness randomness = new SecureRandomness();
        if (UnusedMetadata.initialDefinitions(MetadataDirectory.resolve(dataDir.path()), former)
                .filter(form -> config.bootstrap().recreates(form, randomness))
                .isPresent()) {
            LOG.warn(
                    "the data in {} belonged to {}, which never had another member, a queue or a definition. {} starts empty",
                    dataDir.path(),
                    former,
                    config.nodeName());
            dataDir.reset(randomness, clock);
        }
    }

    /**
     * Saves all messages to set-aside files and empties the node, so that it joins the given cluster at its next start.
     * {@code known} supplies queue names that the stored metadata may have lost.
     */
    void resetAndRejoin(Roster cluster, StoredMetadata known, String reason) throws IOException {
        StoredMetadata metadata = known.image().isFormed()
                ? known.plus(readStoredMetadata())
                : readStoredMetadata().plus(known);
        setAsideReplicas(metadata, false, reason);
        long boot =
                NodeIdentity.readLast(dataDir.path()).map(NodeIdentity::boot).orElse(0L);
        Path definitions = setAside.addFile(
                "definitions-" + boot + ".json",
                DefinitionsExport.toJson(metadata.image().definitions(), version));
        LOG.warn(
                "this node joins as an empty member, because {}. Its former definitions are in {}",
                reason,
                definitions);
        dataDir.reset(new SecureRandomness(), clock);
        clusterJoin.enter(cluster, true);
    }

    private List<SetAsideQueue> setAsideReplicas(StoredMetadata metadata, boolean isByOperator, String reason)
            throws IOException {
        if (!dataDir.hasJournal()) {
            return List.of();
        }
        UUID storeId =
                NodeIdentity.readLast(dataDir.path()).map(NodeIdentity::storeId).orElse(new UUID(0, 0));
        ReplicaRetentionPolicy retention = new ReplicaRetentionPolicy(metadata.image(), config.nodeName(), storeId);
        List<SetAsideQueue> queues = new ArrayList<>();
        try (DiskStallDetector stallDetector = new DiskStallDetector(config.diskDeadline(), clock);
                FileJournal journal = dataDir.openJournal(clock, faultHandler, stallDetector)) {
            StoredReplicas replicas = new StoredReplicas(journal);
            for (ReplicaRetentionPolicy.StoredReplica replica : replicas.list(metadata)) {
                if (retention.verdictAtReset(replica, isByOperator) == ReplicaRetentionPolicy.Verdict.SET_ASIDE) {
                    queues.add(replicas.copyTo(setAside, replica, storeId, metadata, reason));
                }
            }
        } catch (UncheckedIOException e) {
            throw new IOException("cannot read the journal, so this node keeps its data: " + Causes.describe(e), e);
        }
        return queues;
    }

    /**
     * Prepares the data directory for a broker restart, given the number of messages in each journal stream. See
     * {@link #resetAndRejoin} for {@code known}.
     */
    public void prepareRestart(RestartReason reason, StoredMetadata known, Map<Long, Long> counts) throws IOException {
        MajorityReport survivor = reason.survivor();

        if (reason.isOutvoted()) {
            resetAndRejoin(clusterJoin.storedRoster().orElseThrow(), known, reason.description());
        } else if (survivor == null) {
            return;
        } else if (survivor.storeId() == null && readStoredMetadata().image().node(config.nodeName()) != null) {
            throw new NodeRemovedException(survivor.node());
        } else if (dataDir.files().hasDivergedFrom(survivor)) {
            resetAndRejoin(
                    clusterJoin.storedRoster().orElseThrow(),
                    known,
                    "it and " + survivor.node() + " were force-booted separately, and have diverged");
        } else {
            ForceBoot.prepareRejoin(survivor, metadataSettings(), counts);
        }
    }
}
