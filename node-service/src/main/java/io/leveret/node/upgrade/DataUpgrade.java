package io.leveret.node.upgrade;

import io.leveret.model.Causes;
import io.leveret.model.MemberAddress;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.cluster.raft.MemberFiles;
import io.leveret.node.cluster.raft.MetadataSettings;
import io.leveret.node.cluster.raft.V1MetadataConverter;
import io.leveret.node.cluster.replication.storage.V1StreamConverter;
import io.leveret.node.journal.V1JournalConverter;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first step of startup: rejects a data directory in an unknown format, and converts one in format 1. Not
 * thread-safe. The caller must hold the directory lock.
 */
public final class DataUpgrade {
    private static final Logger LOG = LoggerFactory.getLogger(DataUpgrade.class);

    /**
     * The cluster id for nodes converted from format 1, which had none. They all use the same id, so that they find
     * each other, and never connect to a node that still runs the old release.
     */
    private static final String CLUSTER_ID = "format-1";

    private static final int MIB_SHIFT = 20;

    private final Path dataDir;
    private final List<MemberAddress> members;
    private final BiFunction<Roster, Path, MetadataSettings> settingsFactory;
    private final DirectorySwap swap;

    /**
     * {@code members} comes from the settings, because format 1 did not store the member list. {@code settingsFactory}
     * creates this node's metadata settings for a member list and a data directory.
     */
    public DataUpgrade(
            Path dataDir, List<MemberAddress> members, BiFunction<Roster, Path, MetadataSettings> settingsFactory) {
        this.dataDir = dataDir.toAbsolutePath();
        this.members = members;
        this.settingsFactory = settingsFactory;
        this.swap = new DirectorySwap(this.dataDir);
    }

    /** Whether {@link #run} has a journal to convert, or a conversion to finish. Cheap, and needs no lock. */
    public boolean isRequired() throws IOException {
        return DirectorySwap.isUnfinished(dataDir)
                || V1JournalConverter.existsIn(dataDir.resolve(DirectorySwap.JOURNAL));
    }

    /** @throws IOException if this release must not open the directory, in which case its data is unchanged */
    public void run() throws IOException {
        for (DirectorySwap.Step step : prepare()) {
            step.run();
        }
        Path original = dataDir.resolve(DirectorySwap.ORIGINAL);
        if (FileTree.exists(original)) {
            LOG.info(
                    "{} has the data as release 0.1.0 left it ({} MiB). Delete it when you will not go back: see docs/operating/upgrading.md",
                    original,
                    treeSize(original) >> MIB_SHIFT);
        }
    }

    /** Converts the data into a staging directory, and returns the steps that swap it with the original. */
    List<DirectorySwap.Step> prepare() throws IOException {
        if (DirectorySwap.isUnfinished(dataDir)) {
            LOG.info("finishing the conversion of {}", dataDir);
            return swap.steps();
        }
        StoredVersions.LegacyData legacy = StoredVersions.check(dataDir);
        swap.clear();
        if (!legacy.hasAny()) {
            return List.of();
        }
        V1MetadataConverter.restoreSetAsideGroup(settingsFactory.apply(new Roster(Roster.NO_ID, members), dataDir));
        checkDisk();
        LOG.info("converting the data of release 0.1.0 in {}", dataDir);
        try {
            convert(StoredVersions.check(dataDir), swap.prepare());
        } catch (IOException e) {
            swap.clear();
            // Omit the cause, because a failed start prints only the innermost message.
            throw new IOException("the data of release 0.1.0 in " + dataDir + " was not converted, and is unchanged: "
                    + Causes.describe(e));
        }
        return swap.steps();
    }

    private void convert(StoredVersions.LegacyData legacy, Path target) throws IOException {
        if (legacy.hasMetadata()) {
            Roster roster = new Roster(CLUSTER_ID, members);
            MetadataSettings converted = settingsFactory.apply(roster, target);
            checkNodeName(
                    converted,
                    V1MetadataConverter.convert(
                            settingsFactory.apply(new Roster(Roster.NO_ID, members), dataDir), converted));
            MemberFiles.forDataDirectory(target).store(roster);
        }
        if (legacy.hasJournal()) {
            new V1JournalConverter(new V1StreamConverter())
                    .convert(dataDir.resolve(DirectorySwap.JOURNAL), target.resolve(DirectorySwap.JOURNAL));
        }
    }

    /** Verifies that the stored data belongs to the configured node name, which goes into the new member list. */
    private void checkNodeName(MetadataSettings settings, ClusterImage image) throws IOException {
        UUID storeId = NodeIdentity.readLast(dataDir).map(NodeIdentity::storeId).orElse(null);
        for (ClusterNode node : image.nodes().values()) {
            if (node.storeId().equals(storeId) && !node.name().equals(settings.node())) {
                throw new IOException("it belongs to " + node.name() + ", not to " + settings.node()
                        + ". Give the node its former name and its former LEVERET_INITIAL_MEMBERS");
            }
        }
    }

    private void checkDisk() throws IOException {
        FileStore disk = Files.getFileStore(dataDir);
        long requiredBytes = 0;
        for (String name : List.of(DirectorySwap.JOURNAL, DirectorySwap.METADATA)) {
            Path path = dataDir.resolve(name);
            if (Files.isSymbolicLink(path)
                    || (FileTree.exists(path) && !Files.getFileStore(path).equals(disk))) {
                throw new IOException(path + " is a link or a mount point, so it cannot be converted. Put its files"
                        + " into a plain directory of that name for this one start");
            }
            requiredBytes += treeSize(path);
        }
        if (disk.getUsableSpace() < requiredBytes) {
            throw new IOException("converting the data of release 0.1.0 in " + dataDir + " takes "
                    + ((requiredBytes >> MIB_SHIFT) + 1)
                    + " MiB of extra space, and " + (disk.getUsableSpace() >> MIB_SHIFT)
                    + " MiB are free. Free disk space, or move the directory to a larger disk. Nothing was changed");
        }
    }

    private static long treeSize(Path directory) throws IOException {
        long bytes = 0;
        for (Path path : FileTree.list(directory)) {
            bytes += Files.size(path);
        }
        return bytes;
    }
}
