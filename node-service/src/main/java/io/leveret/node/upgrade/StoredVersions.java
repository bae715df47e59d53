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
    record LegacyData(boolean isJournal, boolean isMetadata) {
        boolean isAny() {
            return isJournal || isMetadata;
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
    public static void requireCurrent(Path data) throws IOException {
        if (DirectorySwap.isUnfinished(data) || check(data).isAny()) {
            throw new IOException("the data in " + data + " is that of release 0.1.0. Start the node once without"
                    + " LEVERET_STANDBY, which converts it: see docs/operating/upgrading.md");
        }
    }

    /** @throws IOException when the folder has a feature flag or a format that this release does not know */
    static LegacyData check(Path data) throws IOException {
        new FeatureFile(data).check();
        Path metadata = MetadataDirectory.in(data);
        Path journal = data.resolve(DirectorySwap.JOURNAL);
        despiteDamage(() -> NodeIdentity.last(data));
        despiteDamage(() -> MemberFiles.in(data).roster());
        despiteDamage(() -> ForceBootReport.read(metadata));
        despiteDamage(() -> ProgressFile.read(data));
        despiteDamage(() -> new SetAsideStore(data, new SystemClock()).list());
        DeliveredIdsFile.checkVersion(data);
        boolean isOldJournal = V1JournalConverter.isIn(journal);
        // Damaged metadata does not tell its format, but the journal beside it does.
        LegacyData old = new LegacyData(
                isOldJournal, isOldJournal ? MetadataDirectory.hasLog(metadata) : V1MetadataConverter.isIn(metadata));
        if (!old.isJournal()) {
            JournalVersions.check(journal);
        }
        if (!old.isMetadata()) {
            MetadataDirectory.checkVersions(metadata);
        }
        return old;
    }

    /** Whoever needs a damaged file reports or repairs it. */
    private static void despiteDamage(ReadOperation reading) throws UnknownFormatException {
        try {
            reading.run();
        } catch (UnknownFormatException e) {
            throw e;
        } catch (IOException e) {
            LOG.debug("a version cannot be read: {}", Causes.describe(e));
        }
    }
}
