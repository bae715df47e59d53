package io.leveret.node.upgrade;

import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;

/**
 * Replaces the journal and metadata of a data directory with converted versions, and keeps the originals. It is safe to
 * kill the process at any point:
 *
 * <pre>
 * converting/new is populated      the originals are untouched; the next start begins again
 * identity becomes a marker        earlier releases refuse to start; this release resumes the swap
 * originals -> converting/old, converting/new -> final locations, converting/old -> format-1
 * identity is restored             done
 * </pre>
 *
 * <p>Not thread-safe. The caller must hold the directory lock.
 */
final class DirectorySwap {
    static final String JOURNAL = "journal";
    static final String METADATA = "metadata";
    static final String ORIGINAL = "format-1";
    private static final String IDENTITY = "identity";
    private static final byte[] MARKER =
            "This folder is being converted. Start Leveret 1.0.0 or later to finish that.\n"
                    .getBytes(StandardCharsets.UTF_8);

    /** One durable, idempotent step of the directory swap. */
    interface Step {
        void run() throws IOException;
    }

    private final Path dataDir;
    private final Path workDir;
    private final Path stagingDir;
    private final Path backupDir;

    DirectorySwap(Path dataDir) {
        this.dataDir = dataDir;
        this.workDir = dataDir.resolve("converting");
        this.stagingDir = workDir.resolve("new");
        this.backupDir = workDir.resolve("old");
    }

    /** Whether a swap is in progress, in which case only {@link #steps} may modify the directory. */
    static boolean isUnfinished(Path dataDir) throws IOException {
        return new AtomicFile(dataDir.resolve(IDENTITY))
                .read()
                .filter(bytes -> Arrays.equals(bytes, MARKER))
                .isPresent();
    }

    /** Creates an empty staging directory for the converted data, and returns it. */
    Path prepare() throws IOException {
        clear();
        for (Path path : List.of(stagingDir, backupDir)) {
            new AtomicFile(Files.createDirectories(path).resolve(IDENTITY))
                    .write(Files.readAllBytes(dataDir.resolve(IDENTITY)));
        }
        return stagingDir;
    }

    /** Removes the working files of an unstarted or finished swap. Fails rather than delete an original. */
    void clear() throws IOException {
        FileTree.delete(stagingDir);
        Files.deleteIfExists(backupDir.resolve(IDENTITY));
        Files.deleteIfExists(backupDir.resolve(IDENTITY + ".tmp"));
        Files.deleteIfExists(backupDir);
        Files.deleteIfExists(workDir);
    }

    /** Returns the steps of the swap, in order. Running them again resumes an interrupted swap. */
    List<Step> steps() {
        return List.of(
                this::writeMarker,
                () -> backUpOriginal(JOURNAL),
                () -> move(stagingDir.resolve(JOURNAL), dataDir.resolve(JOURNAL)),
                () -> backUpOriginal(METADATA),
                () -> move(stagingDir.resolve(METADATA), dataDir.resolve(METADATA)),
                () -> move(backupDir, unusedBackupPath()),
                () -> move(stagingDir.resolve(IDENTITY), dataDir.resolve(IDENTITY)),
                this::clear);
    }

    private void writeMarker() throws IOException {
        if (!FileTree.exists(stagingDir.resolve(IDENTITY))) {
            throw new IOException("the conversion of " + dataDir + " was interrupted, and " + stagingDir
                    + " is gone. Put it back, or restore the data directory from a backup");
        }
        for (Path path : List.of(stagingDir, workDir, dataDir)) {
            AtomicFile.fsyncDirectory(path);
        }
        new AtomicFile(dataDir.resolve(IDENTITY)).write(MARKER);
    }

    private void backUpOriginal(String entryName) throws IOException {
        if (FileTree.exists(stagingDir.resolve(entryName))) {
            move(dataDir.resolve(entryName), backupDir.resolve(entryName));
        }
    }

    /** Finds an unused backup name. An earlier backup may still exist if the operator rolled back by copying it. */
    private Path unusedBackupPath() throws IOException {
        Path candidate = dataDir.resolve(ORIGINAL);
        for (int suffix = 2; FileTree.exists(candidate); suffix++) {
            candidate = dataDir.resolve(ORIGINAL + "." + suffix);
        }
        return candidate;
    }

    private static void move(Path from, Path to) throws IOException {
        if (FileTree.exists(from)) {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.fsyncDirectory(to.resolve("..").normalize());
            AtomicFile.fsyncDirectory(from.resolve("..").normalize());
        }
    }
}
