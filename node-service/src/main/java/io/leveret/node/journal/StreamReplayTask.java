package io.leveret.node.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Replays one journal stream to its owner as a restart would, but while the journal is in use. Never runs between a
 * reclaim job's commit and its end, so that the owner is notified of every record that moves afterwards.
 */
final class StreamReplayTask {
    private final long stream;
    private final long end;
    private final RecoveryVisitor visitor;
    private final CompletableFuture<Void> completion = new CompletableFuture<>();

    /** @param end the end of the log; the owner must not append until the replay completes */
    StreamReplayTask(long stream, long end, RecoveryVisitor visitor) {
        this.stream = stream;
        this.end = end;
        this.visitor = visitor;
    }

    /** Returns the position up to which the log must be durable before the replay runs. */
    long end() {
        return end;
    }

    CompletionStage<Void> completion() {
        return completion;
    }

    /** Replays the stream on the calling thread. A failure only fails {@link #completion}, not the journal. */
    void run(Manifest manifest, SegmentStore segments, Collection<WalFile> logFiles, FileWindow window) {
        completion.completeAsync(
                () -> {
                    try {
                        read(manifest, segments, logFiles, window);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    return null;
                },
                Runnable::run);
    }

    private void read(Manifest manifest, SegmentStore segments, Collection<WalFile> logFiles, FileWindow window)
            throws IOException {
        RecoveryStreams streams = new RecoveryStreams(visitor);
        manifest.replay(stream, streams);
        segments.replayIndexes(manifest, streams, window);
        for (WalFile file : logFiles) {
            boolean isNeeded = !file.isComplete || file.streams.count(stream) > 0 || file.isCorrupt;
            if (isNeeded && file.sequence > manifest.reclaimedThrough()) {
                read(file, streams, window);
            }
        }
    }

    private void read(WalFile file, RecoveryStreams streams, FileWindow window) throws IOException {
        // The end position of an incomplete file belongs to the writer thread, and must not be read here.
        long limit = file.isComplete ? Math.min(file.end, end) : end;
        long position = file.start();
        while (position < limit) {
            ByteBuffer payload = window.readRecord(file.file, position);
            if (payload == null) {
                streams.reportCorruption(stream, position + 1, "records in " + file.file.name() + " are unreadable");
                long base = Positions.inLog(file.sequence, 0);
                long next = window.findNextRecord(file.file, base, position + Long.BYTES - base, limit - base);
                if (next < 0) {
                    return;
                }
                position = base + next;
                continue;
            }
            long size = window.size();
            if (window.stream() == stream && window.type() <= Journal.MAX_TYPE) {
                streams.onLogRecord(position, window, payload);
            } else if (window.stream() == stream && window.type() == RecordFraming.DROP) {
                streams.onDropInLog(stream, position);
            }
            position += size;
        }
    }
}
