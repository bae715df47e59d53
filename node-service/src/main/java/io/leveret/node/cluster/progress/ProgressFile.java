package io.leveret.node.cluster.progress;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.AppliedEntry;
import io.leveret.node.cluster.metadata.FormatVersionCheck;
import io.leveret.node.cluster.raft.MetadataDirectory;
import io.leveret.node.runtime.AtomicFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Contents of the file that stores the {@link ProgressMark}s of a node and its peers, and the applied log entries that
 * have not been compared with a majority yet. See docs/internals/formats.md. Immutable.
 */
public record ProgressFile(
        ProgressMark localMark, Map<NodeName, ProgressMark> peerMarks, List<AppliedEntry> unconfirmed) {
    private static final Logger LOG = LoggerFactory.getLogger(ProgressFile.class);

    private static final int VERSION = 1;
    private static final ProgressFile NONE = new ProgressFile(ProgressMark.NONE, Map.of(), List.of());

    private static AtomicFile file(Path dataDir) {
        return new AtomicFile(MetadataDirectory.resolve(dataDir).resolve("progress"));
    }

    /** Reads the file. A corrupt file counts as missing, which is safe: peers then treat the directory as stale. */
    public static ProgressFile read(Path dataDir) throws IOException {
        try {
            return file(dataDir)
                    .read()
                    .map(RecordReader::ofChecksummed)
                    .map(ProgressFile::decode)
                    .orElse(NONE);
        } catch (CodecException e) {
            FormatVersionCheck.throwIfUnknownFormat(file(dataDir), e);
            LOG.warn(
                    "ignoring the corrupt file 'progress' in {}: {}",
                    MetadataDirectory.resolve(dataDir),
                    e.getMessage());
            return NONE;
        }
    }

    private static ProgressFile decode(RecordReader in) {
        in.expectVersion("version", VERSION);
        ProgressMark localMark = ProgressMark.read(in);
        Map<NodeName, ProgressMark> peerMarks = new HashMap<>();
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            peerMarks.put(new NodeName(in.getText()), ProgressMark.read(in));
        }
        return new ProgressFile(localMark, Map.copyOf(peerMarks), readEntries(in));
    }

    static List<AppliedEntry> readEntries(RecordReader in) {
        List<AppliedEntry> entries = new ArrayList<>();
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            entries.add(AppliedEntry.read(in));
        }
        return List.copyOf(entries);
    }

    static void write(RecordWriter out, List<AppliedEntry> entries) {
        out.putVarint(entries.size());
        entries.forEach(entry -> entry.write(out));
    }

    void write(Path dataDir) throws IOException {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        localMark.write(out);
        out.putVarint(peerMarks.size());
        peerMarks.forEach((name, mark) -> {
            out.putText(name.value());
            mark.write(out);
        });
        write(out, unconfirmed);
        file(dataDir).write(out.finishWithChecksum());
    }

    /** Returns this node's mark for its last boot number. The stored one may be older, as 0.3.0 does not update it. */
    public ProgressMark localMarkForBoot(long boot) {
        return localMark.boot() == boot ? localMark : new ProgressMark(boot, 0);
    }
}
