package io.leveret.node.cluster.features;

import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.raft.MetadataDirectory;
import io.leveret.node.runtime.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The feature flags that a data folder has seen switched on. A start reads them first, because it would take records
 * of a later release for damage, and repair them. The format is a name a line, and never changes.
 */
public final class FeatureFile {
    private final Path dataDirectory;
    private final AtomicFile file;

    /** @param dataDirectory the data folder of a node */
    public FeatureFile(Path dataDirectory) {
        this.dataDirectory = dataDirectory;
        this.file = new AtomicFile(MetadataDirectory.resolve(dataDirectory).resolve("features"));
    }

    /** The flags; none for a new folder. */
    public List<String> read() throws IOException {
        return file.read()
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8).lines().toList())
                .orElse(List.of());
    }

    /** @throws IOException when this release must not touch the folder */
    public void checkSupported() throws IOException {
        List<String> unknown = Feature.unknownFlags(read());
        if (!unknown.isEmpty()) {
            throw new IOException(Feature.unsupportedMessage("the data in " + dataDirectory, unknown));
        }
    }

    /** Adds flags. None is removed, because a node that replays its log sees earlier images. */
    void add(List<String> flags) throws IOException {
        Set<String> merged = new TreeSet<>(read());
        if (merged.addAll(flags)) {
            file.write((String.join("\n", merged) + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }
}
