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
 * Gives the files of a journal to the journal of another folder, although the earlier owner may still be about to write
 * to them. Both folders then have the same files under names of their own (hard links). What the earlier owner renames,
 * creates or deletes stays in its folder. The later journal only reads these files: see
 * {@link JournalSettings#inherited}. The manifest is copied, because a journal continues it.
 *
 * <p>A late write can only add to the end of a log file or segment. The manifest, or the header of the next log file,
 * tells where that end was.
 */
public final class JournalHandover {
    private JournalHandover() {}

    /**
     * Fills an empty folder. The content is durable when this returns, and the names after an fsync of the folder.
     *
     * @throws IOException also when the earlier owner has removed a file in the meantime; then begin again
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
            // Some network storage has no hard links. A copy takes longer, and serves as well.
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
