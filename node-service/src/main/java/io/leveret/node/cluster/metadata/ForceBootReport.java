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
 * The outcome for each queue after this node was force-booted, or rejoined after another node's forced boot. See
 * docs/operating/recovery.md, "The force_boot report". Immutable.
 */
public record ForceBootReport(List<Line> lines) {
    private static final String FILE_NAME = "force-boot-report";
    private static final int VERSION = 1;

    /** The outcome for one queue. Ordinals are persisted in the file. */
    public enum QueueOutcome {
        CONTINUED("resumes with all that the metadata knows as confirmed"),
        INCOMPLETE("resumes, and may lack messages that only another node has"),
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

    /** One queue's entry: how many messages this node had on disk, and how many of them were restored. */
    public record Line(
            MajorityReport.ReplicaRef queue, QueueOutcome outcome, long storedMessages, long restoredMessages) {
        /** Returns how many messages may be delivered twice: all restored ones, as their delivery state was lost. */
        public long possibleDuplicates() {
            return restoredMessages;
        }

        public long setAsideMessages() {
            return outcome == QueueOutcome.ABANDONED ? storedMessages : 0;
        }

        @Override
        public String toString() {
            return "queue " + queue + " " + outcome.description + ". Of " + storedMessages + " messages on this node, "
                    + restoredMessages + " came back and may come twice, " + setAsideMessages() + " are set aside";
        }
    }

    /** Whether any queue is still waiting to be merged. */
    public boolean hasPendingMerges() {
        return lines.stream().anyMatch(line -> line.outcome() == QueueOutcome.MERGING);
    }

    /** Reads the latest report from a metadata directory. Returns an empty report if there is none. */
    public static ForceBootReport read(Path directory) throws IOException {
        Optional<byte[]> content = new AtomicFile(directory.resolve(FILE_NAME)).read();
        List<Line> lines = new ArrayList<>();
        try {
            if (content.isPresent()) {
                RecordReader in = RecordReader.ofChecksummed(content.get());
                in.expectVersion("version", VERSION);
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

    /** Replaces the report in a metadata directory. */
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
