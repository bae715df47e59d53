package io.leveret.node.journal;

import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.UnknownFormatException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Reads the format versions from the file headers of a closed journal, without modifying it. */
public final class JournalVersions {
    private JournalVersions() {}

    /** @throws UnknownFormatException if any file is not of the current version */
    public static void check(Path directory) throws IOException {
        for (Map.Entry<String, Integer> entry : read(directory).entrySet()) {
            if (entry.getValue() != LogFileHeader.VERSION) {
                throw new UnknownFormatException(
                        directory.resolve(entry.getKey()), "journal version " + entry.getValue());
            }
        }
    }

    /** Returns the version of each data file that has an intact header, by file name. */
    static Map<String, Integer> read(Path directory) throws IOException {
        Map<String, Integer> versions = new TreeMap<>();
        if (!FileTree.isDirectory(directory)) {
            return versions;
        }
        try (FileStorage files = new DiskStorage(directory, 1)) {
            for (String name : files.list()) {
                long magic = magic(name);
                Integer version = magic == 0 ? null : LogFileHeader.version(files.open(name), magic);
                if (version != null) {
                    versions.put(name, version);
                }
            }
        }
        return versions;
    }

    /** Returns the magic number expected for a file name, or 0 for a file whose content is never used. */
    static long magic(String name) {
        return switch (name.replaceFirst("-[0-9a-f]{16}$", "-N")) {
            case "log-N" -> LogFileHeader.LOG;
            case "segment-N" -> LogFileHeader.SEGMENT;
            case "index-N" -> LogFileHeader.INDEX;
            case "manifest-N" -> LogFileHeader.MANIFEST;
            default -> 0;
        };
    }
}
