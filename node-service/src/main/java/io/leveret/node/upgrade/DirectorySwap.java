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
 * Replaces journal and metadata of a data folder by converted ones, and keeps the originals. The process may be killed at
 * any moment:
 *
 * <pre>
 * converting/new is filled         the originals are untouched; the next start begins again
 * identity becomes a marker        no earlier release starts; the next start of this one goes on
 * originals -> converting/old, converting/new -> their places, converting/old -> format-1
 * identity is back                 done
 * </pre>
 *
 * <p>One thread, which holds the lock of the folder.
 */
final class DirectorySwap {
    static final String JOURNAL = "journal";
    static final String METADATA = "metadata";
    static final String ORIGINAL = "format-1";
    private static final String IDENTITY = "identity";
    private static final byte[] MARKER =
            "This folder is being converted. Start Leveret 1.0.0 or later to finish that.\n"
                    .getBytes(StandardCharsets.UTF_8);

    /** One durable change. It does nothing when it is repeated. */
    interface Step {
        void run() throws IOException;
    }

    private final Path data;
    private final Path work;
    private final Path fresh;
    private final Path old;

    DirectorySwap(Path data) {
        this.data = data;
        this.work = data.resolve("converting");
        this.fresh = work.resolve("new");
        this.old = work.resolve("old");
    }

    /** Whether a swap has begun, so that only {@link #steps} may touch the folder. */
    static boolean isUnfinished(Path data) throws IOException {
        return new AtomicFile(data.resolve(IDENTITY))
                .read()
                .filter(bytes -> Arrays.equals(bytes, MARKER))
                .isPresent();
    }

    /** Returns an empty data folder for the converted parts. */
    Path prepare() throws IOException {
        clear();
        for (Path each : List.of(fresh, old)) {
            new AtomicFile(Files.createDirectories(each).resolve(IDENTITY))
                    .write(Files.readAllBytes(data.resolve(IDENTITY)));
        }
        return fresh;
    }

    /** Removes the files of a swap that has not begun, or is done. It fails rather than delete an original. */
    void clear() throws IOException {
        FileTree.delete(fresh);
        Files.deleteIfExists(old.resolve(IDENTITY));
        Files.deleteIfExists(old.resolve(IDENTITY + ".tmp"));
        Files.deleteIfExists(old);
        Files.deleteIfExists(work);
    }

    /** The swap, from its beginning or from where it was interrupted. */
    List<Step> steps() {
        return List.of(
                this::mark,
                () -> setAside(JOURNAL),
                () -> move(fresh.resolve(JOURNAL), data.resolve(JOURNAL)),
                () -> setAside(METADATA),
                () -> move(fresh.resolve(METADATA), data.resolve(METADATA)),
                () -> move(old, freeName()),
                () -> move(fresh.resolve(IDENTITY), data.resolve(IDENTITY)),
                this::clear);
    }

    private void mark() throws IOException {
        if (!FileTree.exists(fresh.resolve(IDENTITY))) {
            throw new IOException("the conversion of " + data + " was interrupted, and " + fresh
                    + " is gone. Put it back, or restore the data directory from a backup");
        }
        for (Path each : List.of(fresh, work, data)) {
            AtomicFile.fsyncFolder(each);
        }
        new AtomicFile(data.resolve(IDENTITY)).write(MARKER);
    }

    private void setAside(String part) throws IOException {
        if (FileTree.exists(fresh.resolve(part))) {
            move(data.resolve(part), old.resolve(part));
        }
    }

    /** The original of an earlier conversion may still be there, if the operator went back by copying it. */
    private Path freeName() throws IOException {
        Path name = data.resolve(ORIGINAL);
        for (int number = 2; FileTree.exists(name); number++) {
            name = data.resolve(ORIGINAL + "." + number);
        }
        return name;
    }

    private static void move(Path from, Path to) throws IOException {
        if (FileTree.exists(from)) {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.fsyncFolder(to.resolve("..").normalize());
            AtomicFile.fsyncFolder(from.resolve("..").normalize());
        }
    }
}
