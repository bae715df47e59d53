package io.leveret.node.sharedstorage;

import io.leveret.model.Causes;
import io.leveret.node.journal.JournalHandover;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.DirectoryLock;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each successive owner of a data directory its own subdirectory, initialised with the previous owner's data.
 * Copying the journal would take minutes, and NFS clients may not notice a renamed directory. A paused former owner
 * that resumes may still write briefly, but only to its own paths, or to files that the new owner does not append to:
 *
 * <pre>
 * epoch-3      the previous owner's data
 * epoch-4.new  being populated: small files are copied, journal files are hard-linked
 * epoch-4      complete and durable; epoch-3 is then deleted
 * </pre>
 */
final class EpochDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(EpochDirectory.class);
    private static final String PREFIX = "epoch-";
    private static final String STAGING_SUFFIX = ".new";
    private static final String IDENTITY = "identity";
    private static final String METADATA = "metadata";
    private static final String JOURNAL = "journal";
    private static final List<String> DATA_ENTRIES = List.of(IDENTITY, METADATA, JOURNAL);
    private static final int MAX_ATTEMPTS = 20;

    private final Path dataDir;
    private final Lease lease;

    EpochDirectory(Path dataDir, Lease lease) {
        this.dataDir = dataDir;
        this.lease = lease;
    }

    /** Whether the data directory contains an epoch subdirectory, which means that a standby process shares it. */
    static boolean existsIn(Path dataDir) throws IOException {
        return newestEpochDir(dataDir) != null;
    }

    /** Durably creates the subdirectory for this lease. Throws if a node without standby mode is using the data. */
    Path create() throws IOException {
        if (existsIn(dataDir)) {
            return takeOver();
        }
        // A node without a standby keeps its data and its lock directly in the data directory.
        DirectoryLock lock = DirectoryLock.acquire(dataDir);
        try {
            return takeOver();
        } finally {
            lock.close();
        }
    }

    private Path takeOver() throws IOException {
        Path epochDir = dataDir.resolve(EpochNames.format(PREFIX, lease.epoch()));
        for (int attempt = 1; !tryCreate(epochDir); attempt++) {
            if (attempt == MAX_ATTEMPTS) {
                throw new IOException("another process still writes to " + dataDir);
            }
            LOG.info("the data directory changed during the takeover; retrying");
        }
        deleteEarlierEpochs();
        return epochDir;
    }

    /** Tries to create the directory. Returns false if the previous owner modified the data in the meantime. */
    private boolean tryCreate(Path epochDir) throws IOException {
        Path staging = epochDir.resolveSibling(epochDir.getFileName() + STAGING_SUFFIX);
        FileTree.delete(staging);
        Files.createDirectory(staging);
        Path previous = newestEpochDir(dataDir);
        Path source = previous == null ? dataDir : previous;
        try {
            TreeMap<String, String> before = fingerprint(source);
            populate(staging, source);
            if (!before.equals(fingerprint(source)) || !Objects.equals(previous, newestEpochDir(dataDir))) {
                return false;
            }
        } catch (NoSuchFileException | UncheckedIOException e) {
            return false;
        }
        lease.checkDurable();
        Files.move(staging, epochDir, StandardCopyOption.ATOMIC_MOVE);
        AtomicFile.fsyncDirectory(dataDir);
        return true;
    }

    private static void populate(Path target, Path source) throws IOException {
        copy(source.resolve(IDENTITY), target.resolve(IDENTITY));
        copy(source.resolve(METADATA), target.resolve(METADATA));
        Path journal = Files.createDirectory(target.resolve(JOURNAL));
        if (FileTree.isDirectory(source.resolve(JOURNAL))) {
            JournalHandover.link(source.resolve(JOURNAL), journal);
        }
        AtomicFile.fsyncDirectory(journal);
        AtomicFile.fsyncDirectory(target);
    }

    private static @Nullable Path newestEpochDir(Path dataDir) throws IOException {
        return list(dataDir).stream()
                .filter(path -> EpochNames.parse(PREFIX, path) > 0)
                .max(Comparator.comparingLong(path -> EpochNames.parse(PREFIX, path)))
                .orElse(null);
    }

    /** Returns the size and modification time of each file to be taken over, for detecting concurrent changes. */
    private static TreeMap<String, String> fingerprint(Path source) throws IOException {
        TreeMap<String, String> fingerprint = new TreeMap<>();
        for (String entry : DATA_ENTRIES) {
            for (Path path : FileTree.list(source.resolve(entry))) {
                if (!FileTree.isDirectory(path)) {
                    fingerprint.put(path.toString(), Files.size(path) + " " + Files.getLastModifiedTime(path));
                }
            }
        }
        return fingerprint;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path path : FileTree.list(from)) {
            Files.copy(path, to.resolve(from.relativize(path).toString()));
        }
        FileTree.fsync(to);
    }

    /** Deletes the data of earlier owners. Anything that cannot be deleted now is left for the next owner. */
    private void deleteEarlierEpochs() throws IOException {
        for (Path path : list(dataDir)) {
            String name = path.getFileName().toString();
            long epoch = EpochNames.parse(PREFIX, Path.of(name.replace(STAGING_SUFFIX, "")));
            if ((epoch > 0 && epoch < lease.epoch()) || DATA_ENTRIES.contains(name)) {
                lease.checkDurable();
                try {
                    FileTree.delete(path);
                } catch (IOException e) {
                    LOG.info("cannot delete {} yet: {}", path, Causes.describe(e));
                }
            }
        }
    }
}
