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

/** A file, or a folder with everything in it. */
public final class FileTree {
    private FileTree() {}

    /**
     * Whether there is a file or folder of this name. {@link Files#exists} says no when it cannot tell, which would let
     * an I/O error pass for missing data.
     */
    public static boolean exists(Path path) throws IOException {
        return readAttributesOrNull(path) != null;
    }

    /** As {@link #exists}, for a folder. */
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

    /** Creates a folder and those above it, as far as they are missing. Their names are durable when this returns. */
    public static Path createDirectories(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !isDirectory(directory)) {
            createDirectories(parent);
            Files.createDirectories(directory);
            AtomicFile.fsyncDirectory(parent);
        }
        return directory;
    }

    /** Makes everything durable, if it exists: the content of the files, and the names in the folders. */
    public static void fsync(Path root) throws IOException {
        for (Path path : list(root)) {
            try (FileChannel file = FileChannel.open(path)) {
                file.force(true);
            }
        }
    }

    /** All files and folders, each folder before its content. Empty when there is nothing of this name. */
    public static List<Path> list(Path root) throws IOException {
        if (!exists(root)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(root)) {
            return files.toList();
        }
    }

    /** Deletes everything, if it exists. */
    public static void delete(Path root) throws IOException {
        List<Path> paths = list(root);
        for (int i = paths.size() - 1; i >= 0; i--) {
            Files.deleteIfExists(paths.get(i));
        }
    }
}
