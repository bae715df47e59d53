package io.leveret.node.runtime;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recursive operations on files and directories. */
public final class FileTree {
    private FileTree() {}

    /** Whether the path exists. Unlike {@link Files#exists}, throws on an I/O error instead of returning false. */
    public static boolean exists(Path path) throws IOException {
        return readAttributesOrNull(path) != null;
    }

    /** Whether the path is a directory. Throws on an I/O error, like {@link #exists}. */
    public static boolean isDirectory(Path path) throws IOException {
        BasicFileAttributes attributes = readAttributesOrNull(path);
        return attributes != null && attributes.isDirectory();
    }

    private static @Nullable BasicFileAttributes readAttributesOrNull(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Creates a directory and any missing parents. The directory entries are durable when this returns. */
    public static Path createDirectories(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !isDirectory(directory)) {
            createDirectories(parent);
            Files.createDirectories(directory);
            AtomicFile.fsyncDirectory(parent);
        }
        return directory;
    }

    /** Fsyncs all files and directories in the tree, if it exists. */
    public static void fsync(Path root) throws IOException {
        for (Path path : list(root)) {
            try (FileChannel file = FileChannel.open(path)) {
                file.force(true);
            }
        }
    }

    /** Lists the tree, each directory before its content. Returns an empty list if the root does not exist. */
    public static List<Path> list(Path root) throws IOException {
        if (!exists(root)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(root)) {
            return files.toList();
        }
    }

    public static void delete(Path root) throws IOException {
        List<Path> paths = list(root);
        for (int i = paths.size() - 1; i >= 0; i--) {
            Files.deleteIfExists(paths.get(i));
        }
    }
}
