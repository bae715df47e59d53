package io.leveret.node.crosscluster;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A status or verification request between an active and a passive cluster. Changes no stored state. See
 * docs/internals/formats.md, "Requests beside the link".
 */
sealed interface PairRequest {
    int VERSION = 1;

    /** The lowest wire type code of these requests. Lower codes belong to {@link LinkRequest}. */
    int FIRST_TYPE = 32;

    int MAX_TEXT_LENGTH = 1000;
    int MAX_QUEUES = 1000;
    int MAX_ID_RANGES = 8192;

    /** Reports the sender's status. {@code state} is its replication link's state, or empty if the sender is active. */
    record Report(
            String clusterId,
            String name,
            String pairId,
            String state,
            @Nullable Long lagMillis,
            @Nullable String reason)
            implements PairRequest {
        public Report {
            clusterId = truncate(clusterId);
            name = truncate(name);
            pairId = truncate(pairId);
            state = truncate(state);
            reason = reason == null ? null : truncate(reason);
        }

        private static String truncate(String text) {
            return text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) : text;
        }

        boolean isActive() {
            return state.isEmpty();
        }
    }

    /** Requests the consumer status of the auto-delete queues. */
    record ConsumerPresence() implements PairRequest {}

    /** Requests the names of up to {@link #MAX_QUEUES} replicated queues that sort after the given name. */
    record ListQueues(String after) implements PairRequest {}

    /** Requests one page of message checksums from a queue, for the lowest of the given message ids. */
    record Checksum(String queue, IdRangeSet ids) implements PairRequest {}

    static boolean isPairRequest(byte[] bytes) {
        return bytes.length > 1 && bytes[0] == VERSION && bytes[1] >= FIRST_TYPE;
    }

    default byte[] encode() {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        if (this instanceof Report report) {
            out.putByte(FIRST_TYPE);
            List.of(report.clusterId(), report.name(), report.pairId(), report.state())
                    .forEach(out::putText);
            Long lag = report.lagMillis();
            out.putVarint(lag == null ? 0 : lag + 1);
            out.putOptionalText(report.reason());
        } else if (this instanceof ListQueues queues) {
            out.putByte(FIRST_TYPE + 2);
            out.putShortText(queues.after());
        } else if (this instanceof Checksum checksum) {
            out.putByte(FIRST_TYPE + 3);
            out.putShortText(checksum.queue());
            out.putRanges(checksum.ids());
        } else {
            out.putByte(FIRST_TYPE + 1);
        }
        return out.toByteArray();
    }

    /** @throws CodecException if the bytes are not a valid request */
    static PairRequest decode(byte[] bytes) {
        RecordReader in = new RecordReader(bytes, 1, bytes.length - 1);
        int type = in.getByte();
        PairRequest request = switch (type - FIRST_TYPE) {
            case 0 ->
                new Report(in.getText(), in.getText(), in.getText(), in.getText(), readLag(in), in.getOptionalText());
            case 1 -> new ConsumerPresence();
            case 2 -> new ListQueues(in.getShortText());
            case 3 -> new Checksum(in.getShortText(), in.getRanges());
            default -> throw CodecException.unknown("a replication request of type", type);
        };
        in.expectEnd();
        if (request instanceof Checksum checksum && checksum.ids().rangeCount() > MAX_ID_RANGES) {
            throw new CodecException("a request for checksums has too many runs of ids");
        }
        return request;
    }

    private static @Nullable Long readLag(RecordReader in) {
        long encoded = in.getVarint();
        return encoded <= 0 ? null : encoded - 1;
    }
}
