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
    private static final String FILE_NAME = "force-boot-report";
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

        private final String description;

        QueueOutcome(String description) {
            this.description = description;
        }
    }

    /**
     * One queue.
     *
     * @param storedMessages the messages that this node had on its disk
     * @param restoredMessages those of them that it has given to the queue
     */
    public record Line(
            MajorityReport.ReplicaRef queue, QueueOutcome outcome, long storedMessages, long restoredMessages) {
        /** No node knows which of its messages were delivered, so each that came back may have been. */
        public long possibleDuplicates() {
            return restoredMessages;
        }

        /** The messages that this node has set aside. */
        public long setAsideMessages() {
            return outcome == QueueOutcome.ABANDONED ? storedMessages : 0;
        }

        @Override
        public String toString() {
            return "queue " + queue + " " + outcome.description + ". Of " + storedMessages + " messages on this node, "
                    + restoredMessages + " came back and may come twice, " + setAsideMessages() + " are set aside";
        }
    }

    /** Whether some queue is not merged yet. */
    public boolean hasPendingMerges() {
        return lines.stream().anyMatch(line -> line.outcome() == QueueOutcome.MERGING);
    }

    /** The last report in a metadata folder. It has no lines if there was none. */
    public static ForceBootReport read(Path directory) throws IOException {
        Optional<byte[]> content = new AtomicFile(directory.resolve(FILE_NAME)).read();
        List<Line> lines = new ArrayList<>();
        try {
            if (content.isPresent()) {
                RecordReader in = RecordReader.ofChecksummed(content.get());
                int version = in.getByte();
                if (version != VERSION) {
                    throw CodecException.unknown("version", version);
                }
                for (int remaining = in.getCount(); remaining > 0; remaining--) {
                    MajorityReport.ReplicaRef queue = new MajorityReport.ReplicaRef(
                            in.getShortText(), in.getShortText(), in.getVarint(), in.getVarint());
                    lines.add(new Line(queue, in.getEnum(QueueOutcome.values()), in.getVarint(), in.getVarint()));
                }
            }
        } catch (CodecException e) {
            FormatVersionCheck.throwIfUnknownFormat(directory.resolve(FILE_NAME), e);
            throw new IOException(directory.resolve(FILE_NAME) + " is corrupt. Delete it: it is only a report", e);
        }
        return new ForceBootReport(List.copyOf(lines));
    }

    /** Replaces the report in a metadata folder. */
    public void write(Path directory) throws IOException {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        out.putVarint(lines.size());
        for (Line line : lines) {
            out.putShortText(line.queue().vhost());
            out.putShortText(line.queue().name());
            out.putVarint(line.queue().incarnation());
            out.putVarint(line.queue().replica());
            out.putByte(line.outcome().ordinal());
            out.putVarint(line.storedMessages());
            out.putVarint(line.restoredMessages());
        }
        new AtomicFile(directory.resolve(FILE_NAME)).write(out.finishWithChecksum());
    }
}
