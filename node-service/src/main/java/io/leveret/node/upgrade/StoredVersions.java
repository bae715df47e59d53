package io.leveret.node.upgrade;

import io.leveret.model.Causes;
import io.leveret.node.cluster.features.FeatureFile;
import io.leveret.node.cluster.metadata.ForceBootReport;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.cluster.progress.ProgressFile;
import io.leveret.node.cluster.raft.MemberFiles;
import io.leveret.node.cluster.raft.MetadataDirectory;
import io.leveret.node.cluster.raft.V1MetadataConverter;
import io.leveret.node.cluster.replication.storage.DeliveredIdsFile;
import io.leveret.node.journal.JournalVersions;
import io.leveret.node.journal.V1JournalConverter;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.runtime.UnknownFormatException;
import io.leveret.node.setaside.SetAsideStore;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the format versions of everything in a data directory, before startup modifies or repairs any of it. */
public final class StoredVersions {
    private static final Logger LOG = LoggerFactory.getLogger(StoredVersions.class);

    private StoredVersions() {}

    /** Whether the journal and the metadata are in format 1. */
    record LegacyData(boolean hasJournal, boolean hasMetadata) {
        boolean hasAny() {
            return hasJournal || hasMetadata;
        }
    }

    private interface ReadOperation {
        void run() throws IOException;
    }

    /** Throws unless the directory is in the current format. Used on shared storage, where data is never converted. */
    public static void requireCurrent(Path dataDir) throws IOException {
        if (DirectorySwap.isUnfinished(dataDir) || check(dataDir).hasAny()) {
            throw new IOException("the data in " + dataDir + " is that of release 0.1.0. Start the node once without"
                    + " LEVERET_STANDBY, which converts it: see docs/operating/upgrading.md");
        }
    }

    /** @throws IOException if the directory has a feature flag or format that this release does not support */
    static LegacyData check(Path dataDir) throws IOException {
        new FeatureFile(dataDir).checkSupported();
        Path metadata = MetadataDirectory.resolve(dataDir);
        Path journal = dataDir.resolve(DirectorySwap.JOURNAL);
        readIgnoringCorruption(() -> NodeIdentity.readLast(dataDir));
        readIgnoringCorruption(() -> MemberFiles.forDataDirectory(dataDir).roster());
        readIgnoringCorruption(() -> ForceBootReport.read(metadata));
        readIgnoringCorruption(() -> ProgressFile.read(dataDir));
        readIgnoringCorruption(() -> new SetAsideStore(dataDir, new SystemClock()).list());
        DeliveredIdsFile.checkVersion(dataDir);
        boolean isLegacyJournal = V1JournalConverter.existsIn(journal);
        // The format of corrupt metadata cannot be determined, so infer it from the journal.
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

    /** Runs a read, and ignores corruption, which the component that owns the file reports or repairs. */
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
