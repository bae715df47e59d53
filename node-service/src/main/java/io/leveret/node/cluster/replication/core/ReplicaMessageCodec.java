package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.core.AuxiliaryState;
import io.leveret.node.cluster.replication.core.ReplicaMessage.SessionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes {@link ReplicaMessage}s inside a peer frame.
 *
 * <pre>
 * message = type(1) epoch session …        session = boot generation hello, all varints
 * events  = 4 epoch session committed count, then per event: length record
 * </pre>
 */
public final class ReplicaMessageCodec {
    private static final int HELLO = 1;
    private static final int ADOPT = 2;
    private static final int CUT_BEGIN = 3;
    private static final int EVENTS = 4;
    private static final int SURVEY = 5;
    private static final int HELD = 6;
    private static final int COMPARED = 7;
    private static final int MERGE_REQUEST = 8;
    private static final int MERGE_RESPONSE = 9;
    private static final int BACKFILL = 10;
    private static final int DROP = 11;
    private static final int REPLICATION_ACK = 12;
    private static final int ENDED = 13;
    private static final int CUT_BEGIN_V2 = 14;

    private static final int MAX_VARINT_BYTES = 10;

    private ReplicaMessageCodec() {}

    /** Encodes a message as a list of buffers, which wrap the bodies of a backfill or merge without copying them. */
    public static List<ByteBuffer> encodeToBuffers(ReplicaMessage message) {
        RecordWriter out = new RecordWriter(128);
        write(out, message);
        List<ByteBuffer> buffers = new ArrayList<>();
        buffers.add(out.view());
        RecordWriter head = new RecordWriter(0);
        for (MessageCopy copy : copiesOf(message)) {
            head.reset();
            ReplicaRecordCodec.writeHead(head, new ReplicaRecord.Backfilled(copy));
            addRecord(buffers, head.view(), copy.message());
        }
        return buffers;
    }

    private static List<MessageCopy> copiesOf(ReplicaMessage message) {
        if (message instanceof ReplicaMessage.Backfill backfill) {
            return backfill.copies();
        }
        return message instanceof ReplicaMessage.MergeResponse response ? response.copies() : List.of();
    }

    /**
     * Adds a length-prefixed record to a frame's buffers, and returns its length. Copies {@code head}, the output of
     * {@link ReplicaRecordCodec#writeHead}. The message body becomes the last buffer.
     */
    public static int addRecord(List<ByteBuffer> buffers, ByteBuffer head, @Nullable Message message) {
        int headBytes = head.remaining() + (message == null ? 0 : message.header().length);
        int size = headBytes + (message == null ? 0 : message.body().length);
        RecordWriter prefix = new RecordWriter(MAX_VARINT_BYTES + headBytes);
        prefix.putVarint(size);
        prefix.putBuffer(head);
        if (message == null) {
            buffers.add(prefix.view());
        } else {
            prefix.putRaw(message.header(), 0, message.header().length);
            buffers.add(prefix.view());
            buffers.add(ByteBuffer.wrap(message.body()));
        }
        return size;
    }

    /** Writes the start of an Events message. Each event must follow as a varint length and a record. */
    public static void writeEventsHead(
            RecordWriter out, long epoch, SessionId session, MessageId committed, int count) {
        writePrefix(out, EVENTS, epoch, session);
        out.putId(committed);
        out.putVarint(count);
    }

    private static void writePrefix(RecordWriter out, int type, long epoch, SessionId session) {
        out.putByte(type);
        out.putVarint(epoch);
        out.putVarint(session.boot());
        out.putVarint(session.generation());
        out.putVarint(session.helloNumber());
    }

    private static void write(RecordWriter out, ReplicaMessage message) {
        if (message instanceof ReplicaMessage.ToLeader toLeader) {
            writeToLeader(out, toLeader);
        } else if (message instanceof ReplicaMessage.ToMirror toMirror) {
            writeToMirror(out, toMirror);
        }
    }

    private static void writeToLeader(RecordWriter out, ReplicaMessage.ToLeader message) {
        if (message instanceof ReplicaMessage.Hello hello) {
            writePrefix(out, HELLO, hello.epoch(), hello.session());
            hello.epochEnds().write(out);
            out.putId(hello.baseEnd());
            out.putRanges(hello.tail());
        } else if (message instanceof ReplicaMessage.Held held) {
            writePrefix(out, HELD, held.epoch(), held.session());
            out.putId(held.from());
            out.putId(held.to());
            out.putRanges(held.live());
            out.putRanges(held.known());
        } else if (message instanceof ReplicaMessage.MergeResponse response) {
            writePrefix(out, MERGE_RESPONSE, response.epoch(), response.session());
            out.putRanges(response.coveredIds());
            out.putVarint(response.copies().size());
        } else if (message instanceof ReplicaMessage.ReplicationAck ack) {
            writePrefix(out, REPLICATION_ACK, ack.epoch(), ack.session());
            out.putId(ack.received());
            out.putId(ack.durable());
            out.putVarint(ack.controlCount());
            out.putVarint(ack.durableControlCount());
        }
    }

    private static void writeToMirror(RecordWriter out, ReplicaMessage.ToMirror message) {
        if (message instanceof ReplicaMessage.Events events) {
            writeEventsHead(
                    out,
                    events.epoch(),
                    events.session(),
                    events.committed(),
                    events.events().size());
            for (ReplicaRecord.Event event : events.events()) {
                byte[] record = ReplicaRecordCodec.encode(event);
                out.putBytes(record);
            }
        } else if (message instanceof ReplicaMessage.Adopt adopt) {
            writePrefix(out, ADOPT, adopt.epoch(), adopt.session());
            out.putId(adopt.truncationPoint());
            out.putId(adopt.committed());
        } else if (message instanceof ReplicaMessage.CutBegin cut) {
            writePrefix(out, cut.auxiliary().isEmpty() ? CUT_BEGIN : CUT_BEGIN_V2, cut.epoch(), cut.session());
            out.putId(cut.end());
            out.putId(cut.committed());
            cut.epochEnds().write(out);
            cut.dedupeTables().write(out);
            out.putRanges(cut.transientDuplicates());
            if (!cut.auxiliary().isEmpty()) {
                cut.auxiliary().write(out);
            }
        } else if (message instanceof ReplicaMessage.Survey survey) {
            writePrefix(out, SURVEY, survey.epoch(), survey.session());
            out.putId(survey.end());
        } else if (message instanceof ReplicaMessage.Compared compared) {
            writePrefix(out, COMPARED, compared.epoch(), compared.session());
            out.putVarint(compared.controlNumber());
            out.putId(compared.from());
            out.putId(compared.to());
            out.putRanges(compared.idsToDrop());
            out.putRanges(compared.known());
        } else if (message instanceof ReplicaMessage.MergeRequest request) {
            writePrefix(out, MERGE_REQUEST, request.epoch(), request.session());
            out.putId(request.to());
            out.putRanges(request.ids());
        } else if (message instanceof ReplicaMessage.Backfill backfill) {
            writePrefix(out, BACKFILL, backfill.epoch(), backfill.session());
            out.putVarint(backfill.controlNumber());
            out.putVarint(backfill.copies().size());
        } else if (message instanceof ReplicaMessage.Drop drop) {
            writePrefix(out, DROP, drop.epoch(), drop.session());
            out.putVarint(drop.controlNumber());
            out.putRanges(drop.ids());
        } else if (message instanceof ReplicaMessage.Ended ended) {
            writePrefix(out, ENDED, ended.epoch(), ended.session());
        }
    }

    private static List<MessageCopy> readCopies(RecordReader in) {
        int count = in.getCount();
        List<MessageCopy> copies = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            copies.add(ReplicaRecordCodec.readCopy(in));
        }
        return copies;
    }

    /** Decodes one message, which must consume all of the reader's bytes, or throws {@link CodecException}. */
    public static ReplicaMessage decode(RecordReader in) {
        int type = in.getByte();
        long epoch = in.getVarint();
        SessionId session = new SessionId(in.getVarint(), in.getVarint(), in.getVarint());
        ReplicaMessage message = switch (type) {
            case HELLO ->
                new ReplicaMessage.Hello(epoch, session, EpochEndIndexes.read(in), in.getId(), in.getRanges());
            case ADOPT -> new ReplicaMessage.Adopt(epoch, session, in.getId(), in.getId());
            case CUT_BEGIN, CUT_BEGIN_V2 ->
                new ReplicaMessage.CutBegin(
                        epoch,
                        session,
                        in.getId(),
                        in.getId(),
                        EpochEndIndexes.read(in),
                        DedupeTables.read(in),
                        in.getRanges(),
                        type == CUT_BEGIN ? new AuxiliaryState() : AuxiliaryState.read(in));
            case EVENTS -> new ReplicaMessage.Events(epoch, session, in.getId(), readEvents(in));
            case SURVEY -> new ReplicaMessage.Survey(epoch, session, in.getId());
            case HELD ->
                new ReplicaMessage.Held(epoch, session, in.getId(), in.getId(), in.getRanges(), in.getRanges());
            case COMPARED ->
                new ReplicaMessage.Compared(
                        epoch, session, in.getVarint(), in.getId(), in.getId(), in.getRanges(), in.getRanges());
            case MERGE_REQUEST -> new ReplicaMessage.MergeRequest(epoch, session, in.getId(), in.getRanges());
            case MERGE_RESPONSE -> new ReplicaMessage.MergeResponse(epoch, session, in.getRanges(), readCopies(in));
            case BACKFILL -> new ReplicaMessage.Backfill(epoch, session, in.getVarint(), readCopies(in));
            case DROP -> new ReplicaMessage.Drop(epoch, session, in.getVarint(), in.getRanges());
            case REPLICATION_ACK ->
                new ReplicaMessage.ReplicationAck(
                        epoch, session, in.getId(), in.getId(), in.getVarint(), in.getVarint());
            case ENDED -> new ReplicaMessage.Ended(epoch, session);
            default -> throw new CodecException("a replica message of type " + type);
        };
        in.expectEnd();
        return message;
    }

    private static List<ReplicaRecord.Event> readEvents(RecordReader in) {
        int count = in.getCount();
        List<ReplicaRecord.Event> events = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            if (!(ReplicaRecordCodec.decode(in.slice(in.getInt())) instanceof ReplicaRecord.Event event)) {
                throw new CodecException("not an event");
            }
            events.add(event);
        }
        return events;
    }
}
