package io.leveret.node.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recovers one segment from its index, or by scanning the data file if the index is corrupt. */
final class SegmentRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentRecovery.class);

    private final Segment segment;
    private final RecoveryStreams streams;
    private final FileWindow window;
    private final List<Segment.Run> runs = new ArrayList<>();

    SegmentRecovery(Segment segment, RecoveryStreams streams, FileWindow window) {
        this.segment = segment;
        this.streams = streams;
        this.window = window;
    }

    Segment.Run[] run(Manifest.Extent extent) throws IOException {
        LogFile index = segment.index.file();
        int offset = LogFileHeader.BYTES;
        int dataOffset = LogFileHeader.BYTES;
        while (offset < extent.indexEnd()) {
            ByteBuffer payload = window.readRecord(index, Positions.inSegment(segment.number, offset));
            if (payload == null || window.type() != RecordFraming.INDEX) {
                LOG.warn("journal index {} is corrupt; reading its segment instead", index.name());
                scan(dataOffset, extent.dataEnd());
                break;
            }
            offset += window.size();
            dataOffset = visitRun(window.stream(), payload);
        }
        return runs.toArray(new Segment.Run[0]);
    }

    /** Replays the index entries of one stream's consecutive records. Returns their end offset in the segment. */
    private int visitRun(long stream, ByteBuffer payload) {
        long stamp = payload.getLong();
        int metaBytes = payload.getInt();
        int count = payload.getInt();
        int live = 0;
        int start = -1;
        int end = 0;
        for (int i = 0; i < count; i++) {
            int offset = payload.getInt();
            int length = payload.getInt();
            int type = payload.get() & 0xFF;
            ByteBuffer meta = payload.slice(payload.position(), metaBytes);
            payload.position(payload.position() + metaBytes);
            start = start < 0 ? offset : start;
            end = offset + RecordFraming.aligned(length);
            live += visitEntry(stream, stamp, offset, type, meta, length);
        }
        runs.add(new Segment.Run(stream, start, end, count, live));
        return end;
    }

    private int visitEntry(long stream, long stamp, int offset, int type, ByteBuffer meta, int length) {
        long position = Positions.inSegment(segment.number, offset);
        int payloadBytes = length - RecordFraming.HEADER_BYTES;
        return streams.onSegmentEntry(stream, stamp, position, type, meta, payloadBytes) ? 1 : 0;
    }

    /** Scans the data file instead of the index. MARK records supply the log position at the time of copying. */
    private void scan(int from, int end) throws IOException {
        LogFile data = segment.data.file();
        long base = Positions.inSegment(segment.number, 0);
        long stamp = lastStamp(data, from);
        int offset = from;
        while (offset < end) {
            ByteBuffer payload = window.readRecord(data, Positions.inSegment(segment.number, offset));
            if (payload == null) {
                // Skip the corrupt range. Each queue replica detects by itself which of its messages are missing.
                int next = (int) window.findNextRecord(data, base, offset + Long.BYTES, end);
                LOG.error(
                        "journal file {} is corrupt from offset {} to {}", data.name(), offset, next < 0 ? end : next);
                if (next < 0) {
                    return;
                }
                offset = next;
                continue;
            }
            int size = window.size();
            if (window.type() == RecordFraming.MARK) {
                stamp = payload.getLong();
            } else {
                int length = payload.remaining() + RecordFraming.HEADER_BYTES;
                ByteBuffer meta = payload.limit(payload.position() + window.metaBytes());
                long stream = window.stream();
                int live = visitEntry(stream, stamp, offset, window.type(), meta, length);
                runs.add(new Segment.Run(stream, offset, offset + size, 1, live));
            }
            offset += size;
        }
    }

    private long lastStamp(LogFile data, int endOffset) throws IOException {
        long stamp = 0;
        int offset = LogFileHeader.BYTES;
        while (offset < endOffset) {
            offset = (int) window.findMark(data, Positions.inSegment(segment.number, 0), offset, endOffset);
            if (offset < 0) {
                break;
            }
            stamp = window.markDurablePosition();
            offset += RecordFraming.MARK_BYTES;
        }
        return stamp;
    }
}
