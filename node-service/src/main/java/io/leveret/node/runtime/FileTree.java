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
        return attributes(path) != null;
    }

    /** As {@link #exists}, for a folder. */
    public static boolean isFolder(Path path) throws IOException {
        BasicFileAttributes found = attributes(path);
        return found != null && found.isDirectory();
    }

    private static @Nullable BasicFileAttributes attributes(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Creates a folder and those above it, as far as they are missing. Their names are durable when this returns. */
    public static Path createFolders(Path folder) throws IOException {
        Path parent = folder.toAbsolutePath().getParent();
        if (parent != null && !isFolder(folder)) {
            createFolders(parent);
            Files.createDirectories(folder);
            AtomicFile.fsyncFolder(parent);
        }
        return folder;
    }

    /** Makes everything durable, if it exists: the content of the files, and the names in the folders. */
    public static void fsync(Path top) throws IOException {
        for (Path each : list(top)) {
            try (FileChannel file = FileChannel.open(each)) {
                file.force(true);
            }
        }
    }

    /** All files and folders, each folder before its content. Empty when there is nothing of this name. */
    public static List<Path> list(Path top) throws IOException {
        if (!exists(top)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(top)) {
            return files.toList();
        }
    }

    /** Deletes everything, if it exists. */
    public static void delete(Path top) throws IOException {
        List<Path> all = list(top);
        for (int i = all.size() - 1; i >= 0; i--) {
            Files.deleteIfExists(all.get(i));
        }
    }
}
