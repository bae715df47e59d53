package io.leveret.node.upgrade;

import io.leveret.model.Causes;
import io.leveret.node.cluster.features.FeatureFile;
import io.leveret.node.cluster.metadata.ForceBootReport;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.cluster.progress.ProgressFile;
import io.leveret.node.cluster.raft.MemberFiles;
import io.leveret.node.cluster.raft.MetadataDirectory;
import io.leveret.node.cluster.raft.V1MetadataConverter;
import io.leveret.node.cluster.replication.DeliveredIdsFile;
import io.leveret.node.journal.JournalVersions;
import io.leveret.node.journal.V1JournalConverter;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.runtime.UnknownFormatException;
import io.leveret.node.setaside.SetAsideStore;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the versions of everything in a data folder, before a start changes or repairs any of it. */
public final class StoredVersions {
    private static final Logger LOG = LoggerFactory.getLogger(StoredVersions.class);

    private StoredVersions() {}

    /** Which parts of a data folder have format 1. */
    record LegacyData(boolean hasJournal, boolean hasMetadata) {
        boolean hasAny() {
            return hasJournal || hasMetadata;
        }
    }

    private interface ReadOperation {
        void run() throws IOException;
    }

    /**
     * The check for a node with a standby, which converts nothing.
     *
     * @throws IOException when this release cannot open the folder as it is
     */
    public static void requireCurrent(Path dataDirectory) throws IOException {
        if (DirectorySwap.isUnfinished(dataDirectory) || check(dataDirectory).hasAny()) {
            throw new IOException(
                    "the data in " + dataDirectory + " is that of release 0.1.0. Start the node once without"
                            + " LEVERET_STANDBY, which converts it: see docs/operating/upgrading.md");
        }
    }

    /** @throws IOException when the folder has a feature flag or a format that this release does not know */
    static LegacyData check(Path dataDirectory) throws IOException {
        new FeatureFile(dataDirectory).checkSupported();
        Path metadata = MetadataDirectory.resolve(dataDirectory);
        Path journal = dataDirectory.resolve(DirectorySwap.JOURNAL);
        readIgnoringCorruption(() -> NodeIdentity.readLast(dataDirectory));
        readIgnoringCorruption(() -> MemberFiles.forDataDirectory(dataDirectory).roster());
        readIgnoringCorruption(() -> ForceBootReport.read(metadata));
        readIgnoringCorruption(() -> ProgressFile.read(dataDirectory));
        readIgnoringCorruption(() -> new SetAsideStore(dataDirectory, new SystemClock()).list());
        DeliveredIdsFile.checkVersion(dataDirectory);
        boolean isLegacyJournal = V1JournalConverter.existsIn(journal);
        // Damaged metadata does not tell its format, but the journal beside it does.
        LegacyData legacy = new LegacyData(
                isLegacyJournal,
                isLegacyJournal
                        ? MetadataDirectory.hasLog(metadata)
                        : V1MetadataConverter.containsV1Metadata(metadata));
        if (!legacy.hasJournal()) {
            JournalVersions.check(journal);
        }
        if (!legacy.hasMetadata()) {
            MetadataDirectory.checkVersions(metadata);
        }
        return legacy;
    }

    /** Whoever needs a damaged file reports or repairs it. */
    private static void readIgnoringCorruption(ReadOperation operation) throws UnknownFormatException {
        try {
            operation.run();
        } catch (UnknownFormatException e) {
            throw e;
        } catch (IOException e) {
            LOG.debug("a version cannot be read: {}", Causes.describe(e));
        }
    }
}
