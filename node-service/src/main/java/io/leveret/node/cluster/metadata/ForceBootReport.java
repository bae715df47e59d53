package io.leveret.node.cluster.metadata;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.runtime.AtomicFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What became of each queue when this node was forced to start, or returned after a forced start of another one. See
 * docs/operating/recovery.md, "The force_boot report". Immutable.
 */
public record ForceBootReport(List<Line> lines) {
    private static final String FILE = "force-boot-report";
    private static final int VERSION = 1;

    /** What became of a queue. The file has the ordinals. */
    public enum QueueOutcome {
        CONTINUED("goes on with all that the metadata knows as confirmed"),
        INCOMPLETE("goes on, and may lack messages that only another node has"),
        UNAVAILABLE("waits for a node that has it"),
        DELETED("is deleted: it was not durable, or only a forgotten node had it"),
        MERGING("waits to be merged"),
        MERGED("is merged"),
        RESTORED("is back, and this node leads it"),
        ABANDONED("has no place for this node's copy any more, so its messages are set aside");

        private final String words;

        QueueOutcome(String words) {
            this.words = words;
        }
    }

    /**
     * One queue.
     *
     * @param held the messages that this node had on its disk
     * @param cameBack those of them that it has given to the queue
     */
    public record Line(MajorityReport.ReplicaRef queue, QueueOutcome fate, long held, long cameBack) {
        /** No node knows which of its messages were delivered, so each that came back may have been. */
        public long mayComeTwice() {
            return cameBack;
        }

        /** The messages that this node has set aside. */
        public long abandoned() {
            return fate == QueueOutcome.ABANDONED ? held : 0;
        }

        @Override
        public String toString() {
            return "queue " + queue + " " + fate.words + ". Of " + held + " messages on this node, " + cameBack
                    + " came back and may come twice, " + abandoned() + " are set aside";
        }
    }

    /** Whether some queue is not merged yet. */
    public boolean isOpen() {
        return lines.stream().anyMatch(each -> each.fate() == QueueOutcome.MERGING);
    }

    /** The last report in a metadata folder. It has no lines if there was none. */
    public static ForceBootReport read(Path folder) throws IOException {
        Optional<byte[]> content = new AtomicFile(folder.resolve(FILE)).read();
        List<Line> lines = new ArrayList<>();
        try {
            if (content.isPresent()) {
                RecordReader in = RecordReader.ofSealed(content.get());
                int version = in.getByte();
                if (version != VERSION) {
                    throw CodecException.unknown("version", version);
                }
                for (int left = in.getCount(); left > 0; left--) {
                    MajorityReport.ReplicaRef queue = new MajorityReport.ReplicaRef(
                            in.getShortText(), in.getShortText(), in.getVar(), in.getVar());
                    lines.add(new Line(queue, in.getConstant(QueueOutcome.values()), in.getVar(), in.getVar()));
                }
            }
        } catch (CodecException e) {
            FormatVersionCheck.refuseIfUnknown(folder.resolve(FILE), e);
            throw new IOException(folder.resolve(FILE) + " is corrupt. Delete it: it is only a report", e);
        }
        return new ForceBootReport(List.copyOf(lines));
    }

    /** Replaces the report in a metadata folder. */
    public void write(Path folder) throws IOException {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        out.putVar(lines.size());
        for (Line each : lines) {
            out.putShortText(each.queue().vhost());
            out.putShortText(each.queue().name());
            out.putVar(each.queue().incarnation());
            out.putVar(each.queue().replica());
            out.putByte(each.fate().ordinal());
            out.putVar(each.held());
            out.putVar(each.cameBack());
        }
        new AtomicFile(folder.resolve(FILE)).write(out.sealed());
    }
}
