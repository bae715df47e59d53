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
import io.leveret.node.cluster.replication.V1StreamConverter;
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
 * The first step of a start: refuses a data folder of an unknown format, and converts one of format 1. One thread, which
 * holds the lock of the folder.
 */
public final class DataUpgrade {
    private static final Logger LOG = LoggerFactory.getLogger(DataUpgrade.class);

    /**
     * Clusters of format 1 had no id. All converted nodes take this one, so that they find each other, and never talk to
     * a node that still runs the old release.
     */
    private static final String CLUSTER_ID = "format-1";

    private static final int MIB_SHIFT = 20;

    private final Path data;
    private final List<MemberAddress> members;
    private final BiFunction<Roster, Path, MetadataSettings> settings;
    private final DirectorySwap swap;

    /**
     * @param members from the settings, because format 1 did not store them
     * @param settings the settings of this node's metadata, for a cluster and a data folder
     */
    public DataUpgrade(Path data, List<MemberAddress> members, BiFunction<Roster, Path, MetadataSettings> settings) {
        this.data = data.toAbsolutePath();
        this.members = members;
        this.settings = settings;
        this.swap = new DirectorySwap(this.data);
    }

    /** Whether {@link #run} has a journal to convert, or a conversion to finish. It reads little, and needs no lock. */
    public boolean isDue() throws IOException {
        return DirectorySwap.isUnfinished(data) || V1JournalConverter.isIn(data.resolve(DirectorySwap.JOURNAL));
    }

    /** @throws IOException when this release must not open the folder; its data is unchanged then */
    public void run() throws IOException {
        for (DirectorySwap.Step step : prepare()) {
            step.run();
        }
        Path original = data.resolve(DirectorySwap.ORIGINAL);
        if (FileTree.exists(original)) {
            LOG.info(
                    "{} has the data as release 0.1.0 left it ({} MiB). Delete it when you will not go back: see docs/operating/upgrading.md",
                    original,
                    size(original) >> MIB_SHIFT);
        }
    }

    /** Converts beside the original. Returns the steps that put the result in its place. */
    List<DirectorySwap.Step> prepare() throws IOException {
        if (DirectorySwap.isUnfinished(data)) {
            LOG.info("finishing the conversion of {}", data);
            return swap.steps();
        }
        StoredVersions.LegacyData old = StoredVersions.check(data);
        swap.clear();
        if (!old.isAny()) {
            return List.of();
        }
        V1MetadataConverter.takeBack(settings.apply(new Roster(Roster.NO_ID, members), data));
        checkDisk();
        LOG.info("converting the data of release 0.1.0 in {}", data);
        try {
            convert(StoredVersions.check(data), swap.prepare());
        } catch (IOException e) {
            swap.clear();
            // Without a cause, because a start prints the innermost message.
            throw new IOException("the data of release 0.1.0 in " + data + " was not converted, and is unchanged: "
                    + Causes.describe(e));
        }
        return swap.steps();
    }

    private void convert(StoredVersions.LegacyData old, Path target) throws IOException {
        if (old.isMetadata()) {
            Roster roster = new Roster(CLUSTER_ID, members);
            MetadataSettings converted = settings.apply(roster, target);
            checkName(
                    converted,
                    V1MetadataConverter.convert(settings.apply(new Roster(Roster.NO_ID, members), data), converted));
            MemberFiles.in(target).store(roster);
        }
        if (old.isJournal()) {
            new V1JournalConverter(new V1StreamConverter())
                    .convert(data.resolve(DirectorySwap.JOURNAL), target.resolve(DirectorySwap.JOURNAL));
        }
    }

    /** The roster comes from the settings, so a wrong name must not get into it. */
    private void checkName(MetadataSettings own, ClusterImage image) throws IOException {
        UUID store = NodeIdentity.last(data).map(NodeIdentity::storeId).orElse(null);
        for (ClusterNode each : image.nodes().values()) {
            if (each.storeId().equals(store) && !each.name().equals(own.node())) {
                throw new IOException("it belongs to " + each.name() + ", not to " + own.node()
                        + ". Give the node its former name and its former LEVERET_INITIAL_MEMBERS");
            }
        }
    }

    private void checkDisk() throws IOException {
        FileStore disk = Files.getFileStore(data);
        long needed = 0;
        for (String name : List.of(DirectorySwap.JOURNAL, DirectorySwap.METADATA)) {
            Path part = data.resolve(name);
            if (Files.isSymbolicLink(part)
                    || (FileTree.exists(part) && !Files.getFileStore(part).equals(disk))) {
                throw new IOException(part + " is a link or a mount point, so it cannot be converted. Put its files"
                        + " into a plain folder of that name for this one start");
            }
            needed += size(part);
        }
        if (disk.getUsableSpace() < needed) {
            throw new IOException(
                    "converting the data of release 0.1.0 in " + data + " takes " + ((needed >> MIB_SHIFT) + 1)
                            + " MiB beside the original, and " + (disk.getUsableSpace() >> MIB_SHIFT)
                            + " MiB are free. Free disk space, or move the directory to a larger disk. Nothing was changed");
        }
    }

    private static long size(Path folder) throws IOException {
        long bytes = 0;
        for (Path each : FileTree.list(folder)) {
            bytes += Files.size(each);
        }
        return bytes;
    }
}
