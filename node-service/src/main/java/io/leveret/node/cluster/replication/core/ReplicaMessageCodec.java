package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.replication.core.ReplicaMessage.SessionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of {@link ReplicaMessage}s inside a peer frame.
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
    private static final int WANT = 8;
    private static final int BROUGHT = 9;
    private static final int BACKFILL = 10;
    private static final int DROP = 11;
    private static final int ANSWER = 12;
    private static final int ENDED = 13;

    private static final int MAX_VARINT_BYTES = 10;

    private ReplicaMessageCodec() {}

    /** The whole message. */
    public static byte[] encode(ReplicaMessage message) {
        RecordWriter out = new RecordWriter(128);
        encodeParts(message).forEach(out::putBuffer);
        return out.toByteArray();
    }

    /** The whole message, in parts that wrap the bodies of a backfill or merge instead of copying them. */
    public static List<ByteBuffer> encodeParts(ReplicaMessage message) {
        RecordWriter out = new RecordWriter(128);
        write(out, message);
        List<ByteBuffer> parts = new ArrayList<>();
        parts.add(out.view());
        RecordWriter head = new RecordWriter(0);
        for (MessageCopy each : copies(message)) {
            head.reset();
            ReplicaRecordCodec.writeHead(head, new ReplicaRecord.Backfilled(each));
            addRecord(parts, head.view(), each.message());
        }
        return parts;
    }

    private static List<MessageCopy> copies(ReplicaMessage message) {
        if (message instanceof ReplicaMessage.Backfill backfill) {
            return backfill.copies();
        }
        return message instanceof ReplicaMessage.MergeResponse brought ? brought.copies() : List.of();
    }

    /**
     * Adds a record and its length to the parts of a frame. The body of its message becomes the last part.
     *
     * @param head from {@link ReplicaRecordCodec#writeHead}; it is copied
     * @return the length of the record
     */
    public static int addRecord(List<ByteBuffer> parts, ByteBuffer head, @Nullable Message message) {
        int headBytes = head.remaining() + (message == null ? 0 : message.header().length);
        int size = headBytes + (message == null ? 0 : message.body().length);
        RecordWriter start = new RecordWriter(MAX_VARINT_BYTES + headBytes);
        start.putVar(size);
        start.putBuffer(head);
        if (message == null) {
            parts.add(start.view());
        } else {
            start.putRaw(message.header(), 0, message.header().length);
            parts.add(start.view());
            parts.add(ByteBuffer.wrap(message.body()));
        }
        return size;
    }

    /** Writes a message of events up to its events: each follows as its length (varint) and its record. */
    public static void writeEventsHead(
            RecordWriter out, long epoch, SessionId session, MessageId committed, int count) {
        start(out, EVENTS, epoch, session);
        out.putId(committed);
        out.putVar(count);
    }

    private static void start(RecordWriter out, int type, long epoch, SessionId session) {
        out.putByte(type);
        out.putVar(epoch);
        out.putVar(session.boot());
        out.putVar(session.generation());
        out.putVar(session.hello());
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
            start(out, HELLO, hello.epoch(), hello.session());
            hello.ends().write(out);
            out.putId(hello.baseEnd());
            out.putRuns(hello.tail());
        } else if (message instanceof ReplicaMessage.Held held) {
            start(out, HELD, held.epoch(), held.session());
            out.putId(held.from());
            out.putId(held.to());
            out.putRuns(held.live());
            out.putRuns(held.known());
        } else if (message instanceof ReplicaMessage.MergeResponse brought) {
            start(out, BROUGHT, brought.epoch(), brought.session());
            out.putRuns(brought.covered());
            out.putVar(brought.copies().size());
        } else if (message instanceof ReplicaMessage.ReplicationAck answer) {
            start(out, ANSWER, answer.epoch(), answer.session());
            out.putId(answer.received());
            out.putId(answer.durable());
            out.putVar(answer.controls());
            out.putVar(answer.durableControls());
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
            for (ReplicaRecord.Event each : events.events()) {
                byte[] record = ReplicaRecordCodec.encode(each);
                out.putBytes(record);
            }
        } else if (message instanceof ReplicaMessage.Adopt adopt) {
            start(out, ADOPT, adopt.epoch(), adopt.session());
            out.putId(adopt.point());
            out.putId(adopt.committed());
        } else if (message instanceof ReplicaMessage.CutBegin cut) {
            start(out, CUT_BEGIN, cut.epoch(), cut.session());
            out.putId(cut.end());
            out.putId(cut.committed());
            cut.ends().write(out);
            cut.dedupe().write(out);
            out.putRuns(cut.transientDuplicates());
        } else if (message instanceof ReplicaMessage.Survey survey) {
            start(out, SURVEY, survey.epoch(), survey.session());
            out.putId(survey.end());
        } else if (message instanceof ReplicaMessage.Compared compared) {
            start(out, COMPARED, compared.epoch(), compared.session());
            out.putVar(compared.control());
            out.putId(compared.from());
            out.putId(compared.to());
            out.putRuns(compared.drop());
            out.putRuns(compared.known());
        } else if (message instanceof ReplicaMessage.MergeRequest want) {
            start(out, WANT, want.epoch(), want.session());
            out.putId(want.to());
            out.putRuns(want.ids());
        } else if (message instanceof ReplicaMessage.Backfill backfill) {
            start(out, BACKFILL, backfill.epoch(), backfill.session());
            out.putVar(backfill.control());
            out.putVar(backfill.copies().size());
        } else if (message instanceof ReplicaMessage.Drop drop) {
            start(out, DROP, drop.epoch(), drop.session());
            out.putVar(drop.control());
            out.putRuns(drop.ids());
        } else if (message instanceof ReplicaMessage.Ended ended) {
            start(out, ENDED, ended.epoch(), ended.session());
        }
    }

    private static List<MessageCopy> readCopies(RecordReader in) {
        int count = in.getCount();
        List<MessageCopy> copies = new ArrayList<>(count);
        for (int at = 0; at < count; at++) {
            copies.add(ReplicaRecordCodec.readCopy(in));
        }
        return copies;
    }

    /** Reads one message. @throws CodecException when the bytes are not one */
    public static ReplicaMessage decode(byte[] bytes, int offset, int length) {
        return decode(new RecordReader(bytes, offset, length));
    }

    /** Reads one message that takes all bytes of the reader. */
    public static ReplicaMessage decode(RecordReader in) {
        int type = in.getByte();
        long epoch = in.getVar();
        SessionId session = new SessionId(in.getVar(), in.getVar(), in.getVar());
        ReplicaMessage message = switch (type) {
            case HELLO -> new ReplicaMessage.Hello(epoch, session, EpochEndIndexes.read(in), in.getId(), in.getRuns());
            case ADOPT -> new ReplicaMessage.Adopt(epoch, session, in.getId(), in.getId());
            case CUT_BEGIN ->
                new ReplicaMessage.CutBegin(
                        epoch,
                        session,
                        in.getId(),
                        in.getId(),
                        EpochEndIndexes.read(in),
                        DedupeTables.read(in),
                        in.getRuns());
            case EVENTS -> new ReplicaMessage.Events(epoch, session, in.getId(), readEvents(in));
            case SURVEY -> new ReplicaMessage.Survey(epoch, session, in.getId());
            case HELD -> new ReplicaMessage.Held(epoch, session, in.getId(), in.getId(), in.getRuns(), in.getRuns());
            case COMPARED ->
                new ReplicaMessage.Compared(
                        epoch, session, in.getVar(), in.getId(), in.getId(), in.getRuns(), in.getRuns());
            case WANT -> new ReplicaMessage.MergeRequest(epoch, session, in.getId(), in.getRuns());
            case BROUGHT -> new ReplicaMessage.MergeResponse(epoch, session, in.getRuns(), readCopies(in));
            case BACKFILL -> new ReplicaMessage.Backfill(epoch, session, in.getVar(), readCopies(in));
            case DROP -> new ReplicaMessage.Drop(epoch, session, in.getVar(), in.getRuns());
            case ANSWER ->
                new ReplicaMessage.ReplicationAck(epoch, session, in.getId(), in.getId(), in.getVar(), in.getVar());
            case ENDED -> new ReplicaMessage.Ended(epoch, session);
            default -> throw new CodecException("a replica message of type " + type);
        };
        in.expectEnd();
        return message;
    }

    private static List<ReplicaRecord.Event> readEvents(RecordReader in) {
        int count = in.getCount();
        List<ReplicaRecord.Event> events = new ArrayList<>(count);
        for (int at = 0; at < count; at++) {
            if (!(ReplicaRecordCodec.decode(in.part(in.getInt())) instanceof ReplicaRecord.Event event)) {
                throw new CodecException("not an event");
            }
            events.add(event);
        }
        return events;
    }
}
