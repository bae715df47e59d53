package io.leveret.node.cluster.discovery;

import io.leveret.model.MemberAddress;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.StoredFormat;
import io.leveret.node.cluster.raft.MetadataFolder;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The roster in the data folder of a node: see docs/internals/formats.md. Any thread may read, and one at a time may
 * write.
 */
public final class RosterFile {
    private static final int VERSION = 1;

    private final Path folder;
    private final Path path;

    /** @param data the data folder */
    public RosterFile(Path data) {
        this(MetadataFolder.in(data), "roster");
    }

    RosterFile(Path folder, String name) {
        this.folder = folder;
        this.path = folder.resolve(name);
    }

    /**
     * The stored roster; empty when there is none.
     *
     * @throws IOException when the file is damaged
     */
    public Optional<Roster> read() throws IOException {
        try {
            return new AtomicFile(path).read().map(RosterFile::decode);
        } catch (IllegalArgumentException e) {
            StoredFormat.refuseIfUnknown(path, e);
            throw new IOException("the file " + path + " is corrupt (" + e.getMessage()
                    + "). Copy it from another node of the cluster");
        }
    }

    private static Roster decode(byte[] bytes) {
        RecordReader in = RecordReader.ofSealed(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw CodecException.unknown("version", version);
        }
        String clusterId = in.getText();
        List<MemberAddress> members = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            members.add(MemberAddress.parse(in.getText()));
        }
        in.expectEnd();
        return new Roster(clusterId, members);
    }

    /** Replaces the stored roster. It is durable when this returns. */
    public void write(Roster roster) throws IOException {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        out.putText(roster.clusterId());
        out.putVar(roster.members().size());
        roster.members().forEach(each -> out.putText(each.toString()));
        FileTree.createFolders(folder);
        new AtomicFile(path).write(out.sealed());
    }
}
