package io.leveret.node.journal;

import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.UnknownFormatException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Reads the format versions in the headers of a closed journal. It changes nothing. */
public final class JournalVersions {
    private JournalVersions() {}

    /** @throws UnknownFormatException when a file has another version than the current one */
    public static void check(Path directory) throws IOException {
        for (Map.Entry<String, Integer> entry : read(directory).entrySet()) {
            if (entry.getValue() != LogFileHeader.VERSION) {
                throw new UnknownFormatException(
                        directory.resolve(entry.getKey()), "journal version " + entry.getValue());
            }
        }
    }

    /** The version of each file that counts and has an intact header, by name. */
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

    /** The magic of a file with this name; 0 for one whose content never counts. */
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
