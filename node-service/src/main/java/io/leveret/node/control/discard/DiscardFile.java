package io.leveret.node.control.discard;

import io.leveret.model.Causes;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.broker.discard.DiscardLog;
import io.leveret.node.broker.discard.DiscardPage;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.control.http.Json;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.NodeClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * Persists the {@link DiscardLog} (see docs/internals/formats.md). A file that cannot be read is ignored, because the
 * other nodes have copies. Blocking, and not thread-safe.
 */
final class DiscardFile {
    private static final Logger LOG = LoggerFactory.getLogger(DiscardFile.class);
    private static final int VERSION = 1;

    /** Exceeds the JSON of a full log, even if every character is escaped. */
    private static final int MAX_BYTES = 16 << 20;

    private final Path path;
    private final String clusterId;
    private final DiscardLog log;
    private final NodeClock clock;
    private final ConditionLog writeFailure = new ConditionLog(LOG);
    private long savedSequence;
    private long savedPurgeCount;

    DiscardFile(Path path, String clusterId, DiscardLog log, NodeClock clock) {
        this.path = path;
        this.clusterId = clusterId;
        this.log = log;
        this.clock = clock;
    }

    void load() {
        savedPurgeCount = log.purgeCount();
        try (InputStream stream = Files.newInputStream(path)) {
            RecordReader in = RecordReader.ofChecksummed(stream.readNBytes(MAX_BYTES));
            in.expectVersion("version of the discard log", VERSION);
            if (in.getText().equals(clusterId)) {
                long ageMillis = Math.max(0, clock.currentTimeMillis() - in.getFixedLong());
                log.restore(Json.MAPPER.readValue(in.getBytes(), DiscardPage.class), ageMillis);
            }
        } catch (NoSuchFileException e) {
            LOG.debug("{} does not exist yet", path);
        } catch (IOException | CodecException | JacksonException e) {
            LOG.warn("{} cannot be read, so recent discards come from the other nodes: {}", path, Causes.describe(e));
        }
    }

    /** Writes the log if it has changed. Returns the number of bytes that it tried to write. */
    int save() {
        long purgeCount = log.purgeCount();
        if (log.sequence() == savedSequence && purgeCount == savedPurgeCount) {
            return 0;
        }
        DiscardPage page = log.pageAfter(0, Long.MAX_VALUE);
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        out.putText(clusterId);
        out.putFixedLong(clock.currentTimeMillis());
        out.putBytes(Json.toBytes(page));
        byte[] bytes = out.finishWithChecksum();
        try {
            write(bytes, purgeCount != savedPurgeCount);
            savedSequence = page.last();
            savedPurgeCount = purgeCount;
            writeFailure.resolve("{} can be written again", path);
        } catch (IOException e) {
            writeFailure.report(
                    "{} cannot be written, so recent discards are only in memory for now: {}",
                    path,
                    Causes.describe(e));
        }
        return bytes.length;
    }

    private void write(byte[] bytes, boolean hasPurged) throws IOException {
        try {
            new AtomicFile(path).write(bytes);
        } catch (IOException e) {
            if (hasPurged) {
                // The old file would restore a deleted vhost's discards into a new one with its name.
                Files.deleteIfExists(path);
            }
            throw e;
        }
    }
}
