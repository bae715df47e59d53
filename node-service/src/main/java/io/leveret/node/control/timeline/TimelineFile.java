package io.leveret.node.control.timeline;

import io.leveret.model.Causes;
import io.leveret.model.server.ConditionLog;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.node.control.http.Json;
import io.leveret.node.runtime.AtomicFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * Persists the timeline (see docs/internals/formats.md). Corrupt lines are skipped, as other nodes have copies, and
 * failed writes are retried. The file is compacted at {@link #MAX_BYTES}. Blocking, and not thread-safe.
 */
final class TimelineFile {
    private static final Logger LOG = LoggerFactory.getLogger(TimelineFile.class);

    /** File size that triggers a rewrite: twice the topics in memory. Release 1.1.0 loads at most 24 MiB. */
    static final int MAX_BYTES = 2 * TimelineLog.MAX_TOTAL_BYTES;

    private static final int CHECKSUM_CHARS = 8;

    private final Path path;
    private final ConditionLog writeFailure = new ConditionLog(LOG);
    private final TimelineLog log;
    private long savedSequence;
    private boolean isCorrupt;
    private boolean isFailing;

    TimelineFile(Path path, TimelineLog log) {
        this.path = path;
        this.log = log;
    }

    /** Reads the file's entries into the in-memory {@link TimelineLog}, which must be empty. */
    void load() {
        try (InputStream in = Files.newInputStream(path)) {
            String text = new String(in.readNBytes(2 * MAX_BYTES), StandardCharsets.UTF_8);
            isCorrupt = !text.isEmpty() && !text.endsWith("\n");
            text.lines().forEach(this::loadLine);
            if (isCorrupt) {
                LOG.warn("{} has corrupt lines, which are skipped. The other nodes have copies of them", path);
            }
        } catch (NoSuchFileException e) {
            LOG.debug("{} does not exist yet", path);
        } catch (IOException e) {
            isCorrupt = true;
            LOG.warn(
                    "{} cannot be read, so the timeline starts with the other nodes' copies: {}",
                    path,
                    Causes.describe(e));
        }
        TimelineLog.Slice slice;
        do {
            slice = log.readAfter(savedSequence);
            savedSequence = slice.last();
        } while (slice.hasMore());
    }

    private void loadLine(String line) {
        TimelineEntry entry = parseLine(line);
        if (entry == null) {
            isCorrupt = true;
        } else {
            log.add(entry);
        }
    }

    private static @Nullable TimelineEntry parseLine(String line) {
        if (line.length() <= CHECKSUM_CHARS) {
            return null;
        }
        byte[] json = line.substring(CHECKSUM_CHARS + 1).getBytes(StandardCharsets.UTF_8);
        try {
            return line.startsWith(checksum(json)) ? Json.MAPPER.readValue(json, TimelineEntry.class) : null;
        } catch (JacksonException e) {
            return null;
        }
    }

    /** Writes the entries that were added to the in-memory {@link TimelineLog} since the last call. */
    void save() {
        try {
            TimelineLog.Slice slice = log.readAfter(savedSequence);
            if (slice.entries().isEmpty() && !isCorrupt) {
                return;
            }
            boolean canAppend = !isCorrupt && !slice.hasMore() && (!Files.exists(path) || Files.size(path) < MAX_BYTES);
            // Assume corruption until the write succeeds, because a failed write may leave a partial line.
            isCorrupt = true;
            if (canAppend) {
                append(slice);
            } else {
                rewrite();
            }
            isCorrupt = false;
            isFailing = false;
            writeFailure.resolve("{} can be written again", path);
        } catch (IOException e) {
            writeFailure.report(
                    "{} cannot be written, so the timeline is only in memory for now: {}", path, Causes.describe(e));
            isFailing = true;
        }
    }

    boolean isFailing() {
        return isFailing;
    }

    private void append(TimelineLog.Slice slice) throws IOException {
        Files.write(
                path,
                encodeLines(slice.entries()),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND,
                StandardOpenOption.DSYNC);
        savedSequence = slice.last();
    }

    private void rewrite() throws IOException {
        ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        TimelineLog.Slice slice = new TimelineLog.Slice(List.of(), 0, true);
        while (slice.hasMore()) {
            slice = log.readAfter(slice.last());
            buffer.writeBytes(encodeLines(slice.entries()));
        }
        new AtomicFile(path).write(buffer.toByteArray());
        savedSequence = slice.last();
    }

    private static byte[] encodeLines(List<TimelineEntry> entries) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (TimelineEntry entry : entries) {
            byte[] json = Json.toBytes(entry);
            out.writeBytes((checksum(json) + " ").getBytes(StandardCharsets.UTF_8));
            out.writeBytes(json);
            out.write('\n');
        }
        return out.toByteArray();
    }

    private static String checksum(byte[] json) {
        CRC32C crc = new CRC32C();
        crc.update(json);
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
