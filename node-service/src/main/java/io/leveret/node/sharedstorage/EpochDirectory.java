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
 * Gives each owner of a data folder a subfolder of its own, with the data of the owner before it. An earlier owner that
 * wakes up may still write a little, but only to its own names, and to files that nobody continues:
 *
 * <pre>
 * epoch-3      the data of the last owner
 * epoch-4.new  being filled: small files are copied, those of the journal are linked
 * epoch-4      complete, and durable; then epoch-3 is deleted
 * </pre>
 */
final class EpochDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(EpochDirectory.class);
    private static final String PREFIX = "epoch-";
    private static final String UNFINISHED = ".new";
    private static final String IDENTITY = "identity";
    private static final String METADATA = "metadata";
    private static final String JOURNAL = "journal";
    private static final List<String> PARTS = List.of(IDENTITY, METADATA, JOURNAL);
    private static final int ATTEMPTS = 20;

    private final Path data;
    private final Lease lease;

    EpochDirectory(Path data, Lease lease) {
        this.data = data;
        this.lease = lease;
    }

    /** Whether a node has used this data folder in turns with others. */
    static boolean isIn(Path data) throws IOException {
        return newest(data) != null;
    }

    /**
     * Makes the folder of this epoch. It is complete and durable when this returns.
     *
     * @throws IOException also when a node without a standby uses the data
     */
    Path make() throws IOException {
        if (isIn(data)) {
            return taken();
        }
        // A node without a standby has its data in the folder itself, and its lock.
        DirectoryLock held = DirectoryLock.take(data);
        try {
            return taken();
        } finally {
            held.close();
        }
    }

    private Path taken() throws IOException {
        Path made = data.resolve(EpochNames.name(PREFIX, lease.epoch()));
        for (int attempt = 1; !isMade(made); attempt++) {
            if (attempt == ATTEMPTS) {
                throw new IOException("another process still writes to " + data);
            }
            LOG.info("the data directory changed during the takeover; retrying");
        }
        deleteEarlier();
        return made;
    }

    /** Returns false when the earlier owner has changed something in the meantime. */
    private boolean isMade(Path made) throws IOException {
        Path unfinished = made.resolveSibling(made.getFileName() + UNFINISHED);
        FileTree.delete(unfinished);
        Files.createDirectory(unfinished);
        Path last = newest(data);
        Path source = last == null ? data : last;
        try {
            TreeMap<String, String> before = state(source);
            fill(unfinished, source);
            if (!before.equals(state(source)) || !Objects.equals(last, newest(data))) {
                return false;
            }
        } catch (NoSuchFileException | UncheckedIOException e) {
            return false;
        }
        lease.checkDurable();
        Files.move(unfinished, made, StandardCopyOption.ATOMIC_MOVE);
        AtomicFile.fsyncFolder(data);
        return true;
    }

    private static void fill(Path target, Path source) throws IOException {
        copy(source.resolve(IDENTITY), target.resolve(IDENTITY));
        copy(source.resolve(METADATA), target.resolve(METADATA));
        Path journal = Files.createDirectory(target.resolve(JOURNAL));
        if (FileTree.isFolder(source.resolve(JOURNAL))) {
            JournalHandover.link(source.resolve(JOURNAL), journal);
        }
        AtomicFile.fsyncFolder(journal);
        AtomicFile.fsyncFolder(target);
    }

    private static @Nullable Path newest(Path data) throws IOException {
        return list(data).stream()
                .filter(each -> EpochNames.number(PREFIX, each) > 0)
                .max(Comparator.comparingLong(each -> EpochNames.number(PREFIX, each)))
                .orElse(null);
    }

    /** The names, sizes and times of all files that are taken over. */
    private static TreeMap<String, String> state(Path source) throws IOException {
        TreeMap<String, String> state = new TreeMap<>();
        for (String part : PARTS) {
            for (Path each : FileTree.list(source.resolve(part))) {
                if (!FileTree.isFolder(each)) {
                    state.put(each.toString(), Files.size(each) + " " + Files.getLastModifiedTime(each));
                }
            }
        }
        return state;
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path each : FileTree.list(from)) {
            Files.copy(each, to.resolve(from.relativize(each).toString()));
        }
        FileTree.fsync(to);
    }

    /** Deletes what earlier owners have left. What cannot be deleted now is left to the next owner. */
    private void deleteEarlier() throws IOException {
        for (Path each : list(data)) {
            String name = each.getFileName().toString();
            long epoch = EpochNames.number(PREFIX, Path.of(name.replace(UNFINISHED, "")));
            if ((epoch > 0 && epoch < lease.epoch()) || PARTS.contains(name)) {
                lease.checkDurable();
                try {
                    FileTree.delete(each);
                } catch (IOException e) {
                    LOG.info("cannot delete {} yet: {}", each, Causes.describe(e));
                }
            }
        }
    }
}
