package io.leveret.node.journal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * Hands a journal's files over to a journal in another directory, even though the previous owner may still write to
 * them. The files are hard-linked, so whatever the previous owner renames, creates or deletes affects only its own
 * directory. The new journal only reads these files: see {@link JournalSettings#inherited}. The manifest is copied,
 * because the new journal appends to it.
 *
 * <p>A late write can only append to a log file or segment. The manifest, or the header of the next log file, records
 * where the valid data ends.
 */
public final class JournalHandover {
    private JournalHandover() {}

    /**
     * Links or copies a journal's files into an empty directory. File contents are durable on return, but the caller
     * must fsync the directory. On failure, as when the previous owner deletes a file meanwhile, start over.
     */
    public static void link(Path from, Path to) throws IOException {
        for (Path path : files(from)) {
            String name = path.getFileName().toString();
            if (Manifest.isManifest(name)) {
                copy(path, to.resolve(name));
            } else if (!WalFile.isSpare(name) && !Manifest.isTemporary(name)) {
                linkOrCopy(path, to.resolve(name));
            }
        }
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    private static void linkOrCopy(Path file, Path target) throws IOException {
        try {
            Files.createLink(target, file);
        } catch (UnsupportedOperationException | FileSystemException e) {
            // Some network storage does not support hard links. A copy is slower, but works just as well.
            copy(file, target);
        }
    }

    private static void copy(Path file, Path target) throws IOException {
        Files.copy(file, target);
        try (FileChannel channel = FileChannel.open(target, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }
}
