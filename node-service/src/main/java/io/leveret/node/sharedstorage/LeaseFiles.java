package io.leveret.node.sharedstorage;

import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The lease files of a data directory, one per epoch. The process that creates an epoch's file owns the directory for
 * that epoch. Exclusive file creation is atomic, even on network storage. File locks are not reliable there, and a
 * single lease file could be overwritten by a paused owner that resumes. Thread-safe.
 */
final class LeaseFiles {
    private static final String PREFIX = "lease-";
    /** Number of lease files to keep. A process paused through this many takeovers would not notice them. */
    private static final int RETAINED_EPOCHS = 1_000;

    private final Path directory;

    LeaseFiles(Path directory) {
        this.directory = directory;
    }

    private Path path(long epoch) {
        return directory.resolve(EpochNames.format(PREFIX, epoch));
    }

    /** The newest epoch, or 0 if the directory has never had an owner. */
    long newestEpoch() throws IOException {
        return epochs().stream().mapToLong(Long::longValue).max().orElse(0);
    }

    private List<Long> epochs() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(path -> EpochNames.parse(PREFIX, path))
                    .filter(epoch -> epoch > 0)
                    .toList();
        }
    }

    /** Reads a lease file, which may be partially written. */
    String read(long epoch) throws IOException {
        try {
            return Files.readString(path(epoch), StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    /** Creates an epoch's lease file. Returns the channel for renewals, or null if another process created it first. */
    @Nullable
    FileChannel tryCreate(long epoch) throws IOException {
        FileChannel file;
        try {
            file = FileChannel.open(path(epoch), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        } catch (FileAlreadyExistsException e) {
            return null;
        }
        AtomicFile.fsyncDirectory(directory);
        for (long oldEpoch : epochs()) {
            if (oldEpoch <= epoch - RETAINED_EPOCHS) {
                Files.deleteIfExists(path(oldEpoch));
            }
        }
        return file;
    }

    /** Overwrites a lease file. The content is durable when this returns. */
    static void write(FileChannel file, LeaseRecord content) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(content.format().getBytes(StandardCharsets.ISO_8859_1));
        while (buffer.hasRemaining()) {
            file.write(buffer, buffer.position());
        }
        file.force(false);
    }

    /** Whether another process has started the next epoch. Throws if the storage cannot be read. */
    boolean hasSuccessor(long epoch) throws IOException {
        return FileTree.exists(path(epoch + 1));
    }
}
