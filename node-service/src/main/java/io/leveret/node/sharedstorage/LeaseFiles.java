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
 * The lease files of a data folder, one for each epoch. The process that creates the file of an epoch owns the folder in
 * that epoch. Storage lets only one of several processes create a file, also over a network. Any thread.
 */
final class LeaseFiles {
    private static final String PREFIX = "lease-";
    /** A process that sleeps through so many epochs would not see that another one has followed it. */
    private static final int RETAINED_EPOCHS = 1_000;

    private final Path directory;

    LeaseFiles(Path directory) {
        this.directory = directory;
    }

    private Path path(long epoch) {
        return directory.resolve(EpochNames.format(PREFIX, epoch));
    }

    /** The newest epoch, or 0 when the folder never had an owner. */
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

    /** The content of a lease file, which may be half written. */
    String read(long epoch) throws IOException {
        try {
            return Files.readString(path(epoch), StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    /** Begins an epoch. Returns the file for renewals, or null when another process was faster. */
    @Nullable
    FileChannel tryCreate(long epoch) throws IOException {
        FileChannel file;
        try {
            file = FileChannel.open(path(epoch), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        } catch (FileAlreadyExistsException e) {
            return null;
        }
        AtomicFile.fsyncDirectory(directory);
        for (long each : epochs()) {
            if (each <= epoch - RETAINED_EPOCHS) {
                Files.deleteIfExists(path(each));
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

    /** Whether another process has begun the epoch after this one. @throws IOException when the storage cannot tell */
    boolean hasSuccessor(long epoch) throws IOException {
        return FileTree.exists(path(epoch + 1));
    }
}
