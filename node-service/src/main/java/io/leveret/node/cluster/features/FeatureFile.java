package io.leveret.node.cluster.features;

import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.raft.MetadataDirectory;
import io.leveret.node.runtime.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Persists the enabled feature flags of a data directory, one per line; this format never changes. They are read first
 * at startup, because records from a later release would otherwise be mistaken for corruption and repaired.
 */
public final class FeatureFile {
    private final Path dataDir;
    private final AtomicFile file;

    public FeatureFile(Path dataDir) {
        this.dataDir = dataDir;
        this.file = new AtomicFile(MetadataDirectory.resolve(dataDir).resolve("features"));
    }

    /** Returns the stored flags, or an empty list for a new directory. */
    public List<String> read() throws IOException {
        return file.read()
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8).lines().toList())
                .orElse(List.of());
    }

    /** Throws if the directory uses a flag that this release does not support. */
    public void checkSupported() throws IOException {
        List<String> unknown = Feature.unknownFlags(read());
        if (!unknown.isEmpty()) {
            throw new IOException(Feature.unsupportedMessage("the data in " + dataDir, unknown));
        }
    }

    /** Adds flags. None are ever removed, because replaying the log revisits states with fewer flags enabled. */
    void add(List<String> flags) throws IOException {
        Set<String> merged = new TreeSet<>(read());
        if (merged.addAll(flags)) {
            file.write((String.join("\n", merged) + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }
}
