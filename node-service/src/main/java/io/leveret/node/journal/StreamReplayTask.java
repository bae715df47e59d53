package io.leveret.node.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Shows the owner of one stream what a restart would find of it, while the journal is in use. The background thread
 * runs it between two steps of a release, before the release is committed or after it has ended: then the owner hears
 * of every record that moves later.
 */
final class StreamReplayTask {
    private final long stream;
    private final long end;
    private final RecoveryVisitor visitor;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    /** @param end the end of the log; the owner appends nothing behind it until this is done */
    StreamReplayTask(long stream, long end, RecoveryVisitor visitor) {
        this.stream = stream;
        this.end = end;
        this.visitor = visitor;
    }

    /** The log must be durable up to here first. */
    long end() {
        return end;
    }

    CompletionStage<Void> done() {
        return done;
    }

    /** Reads the stream, in this thread. A failure goes to the owner, and the journal continues. */
    void run(Manifest manifest, SegmentStore segments, Collection<WalFile> log, FileWindow window) {
        done.completeAsync(
                () -> {
                    try {
                        read(manifest, segments, log, window);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    return null;
                },
                Runnable::run);
    }

    private void read(Manifest manifest, SegmentStore segments, Collection<WalFile> log, FileWindow window)
            throws IOException {
        RecoveryStreams streams = new RecoveryStreams(visitor);
        manifest.show(stream, streams);
        segments.show(manifest, streams, window);
        for (WalFile file : log) {
            boolean isNeeded = !file.isComplete || file.streams.count(stream) > 0 || file.isDamaged;
            if (isNeeded && file.sequence > manifest.released()) {
                read(file, streams, window);
            }
        }
    }

    private void read(WalFile file, RecoveryStreams streams, FileWindow window) throws IOException {
        // The end of a file that is still being written belongs to the writing thread.
        long until = file.isComplete ? Math.min(file.end, end) : end;
        long position = file.start();
        while (position < until) {
            ByteBuffer payload = window.record(file.file, position);
            if (payload == null) {
                streams.damage(stream, position + 1, "records in " + file.file.name() + " are unreadable");
                long base = Positions.inLog(file.sequence, 0);
                long next = window.next(file.file, base, position + Long.BYTES - base, until - base);
                if (next < 0) {
                    return;
                }
                position = base + next;
                continue;
            }
            long size = window.size();
            if (window.stream() == stream && window.type() <= Journal.TYPE_MAX) {
                streams.inLog(position, window, payload);
            } else if (window.stream() == stream && window.type() == RecordFraming.DROP) {
                streams.drop(stream, position);
            }
            position += size;
        }
    }
}
