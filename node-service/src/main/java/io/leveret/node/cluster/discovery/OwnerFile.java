package io.leveret.node.cluster.discovery;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.raft.MetadataFolder;
import io.leveret.node.runtime.AtomicFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Says which node has last used a data folder, so that a copy of the folder is noticed: see docs/internals/formats.md.
 * One thread.
 */
public final class OwnerFile {
    private final AtomicFile file;

    /**
     * The user of a data folder.
     *
     * @param listener the IP address and the port of its control API, which no two running nodes share
     */
    public record Owner(NodeName node, String listener) {}

    /** @param data the data folder, which has a roster */
    public OwnerFile(Path data) {
        file = new AtomicFile(MetadataFolder.in(data).resolve("owner"));
    }

    /** Empty when no owner is stored, or the file is damaged. */
    public Optional<Owner> read() throws IOException {
        try {
            return file.read()
                    .map(RecordReader::ofSealed)
                    .map(in -> new Owner(new NodeName(in.getText()), in.getText()));
        } catch (CodecException e) {
            return Optional.empty();
        }
    }

    /** Replaces the owner. It is durable when this returns. */
    public void write(Owner owner) throws IOException {
        RecordWriter out = new RecordWriter();
        out.putText(owner.node().value());
        out.putText(owner.listener());
        file.write(out.sealed());
    }
}
