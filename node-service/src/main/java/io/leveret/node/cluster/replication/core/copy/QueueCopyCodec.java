package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.replication.core.ReplicaRecordCodec;
import java.util.List;

/** Encodes the calls of a replication link and their answers: see docs/internals/formats.md, "Replication link". */
public final class QueueCopyCodec {
    private static final int BODY_BYTES_MAX = 128 << 20;

    private static final int SURVEY = 1;
    private static final int COMPARE = 2;
    private static final int PULL = 3;
    private static final int PUT = 4;
    private static final int READ = 5;

    private static final int REFUSED = 1;
    private static final int ENDED = 2;
    private static final int HELD = 3;
    private static final int COMPARED = 4;
    private static final int BATCH = 5;
    private static final int STORED = 6;
    private static final int PAGE = 7;

    private static final int CHECKSUM = 32;
    private static final int ASK_CONSUMED = 33;
    private static final int MARK_CONSUMED = 34;
    private static final int CHECKSUMS = 32;
    private static final int CONSUMED = 33;

    private QueueCopyCodec() {}

    public static void write(RecordWriter out, QueueCopyRequest call) {
        if (call instanceof QueueCopyRequest.Survey survey) {
            begin(out, SURVEY, survey.session());
            out.putId(survey.from());
        } else if (call instanceof QueueCopyRequest.Compare compare) {
            begin(out, COMPARE, compare.session());
            writeHeld(out, compare.held());
        } else if (call instanceof QueueCopyRequest.Checksum checksum) {
            out.putByte(CHECKSUM);
            out.putRuns(checksum.ids());
        } else if (call instanceof QueueCopyRequest.GetConsumerStatus) {
            out.putByte(ASK_CONSUMED);
        } else if (call instanceof QueueCopyRequest.SetConsumerStatus mark) {
            out.putByte(MARK_CONSUMED);
            out.putFlag(mark.isConsumed());
        } else if (call instanceof QueueCopyRequest.Pull pull) {
            begin(out, PULL, pull.session());
        } else if (call instanceof QueueCopyRequest.Put put) {
            begin(out, PUT, put.session());
            writeChanges(out, put.parts(), put.known(), put.removed());
        } else if (call instanceof QueueCopyRequest.Read read) {
            out.putByte(READ);
            out.putRuns(read.ids());
            out.putFlag(false);
        }
    }

    private static void begin(RecordWriter out, int type, long session) {
        out.putByte(type);
        out.putFixedLong(session);
    }

    /** @throws CodecException when the bytes are no call */
    public static QueueCopyRequest readCall(RecordReader in) {
        int type = in.getByte();
        return switch (type) {
            case SURVEY -> new QueueCopyRequest.Survey(in.getFixedLong(), id(in));
            case COMPARE -> new QueueCopyRequest.Compare(in.getFixedLong(), held(in));
            case PULL -> new QueueCopyRequest.Pull(in.getFixedLong());
            case PUT ->
                new QueueCopyRequest.Put(
                        in.getFixedLong(), in.getList(QueueCopyCodec::part), in.getRuns(), messages(in));
            case READ -> beforeUnusedFlag(new QueueCopyRequest.Read(in.getRuns()), in);
            case CHECKSUM -> new QueueCopyRequest.Checksum(in.getRuns());
            case ASK_CONSUMED -> new QueueCopyRequest.GetConsumerStatus();
            case MARK_CONSUMED -> new QueueCopyRequest.SetConsumerStatus(in.getFlag());
            default -> throw CodecException.unknown("a replication call of type", type);
        };
    }

    public static void write(RecordWriter out, QueueCopyResponse answer) {
        if (answer instanceof QueueCopyResponse.Refused refused) {
            out.putByte(REFUSED);
            out.putText(refused.reason());
        } else if (answer instanceof QueueCopyResponse.LiveIds held) {
            out.putByte(HELD);
            writeHeld(out, held);
        } else if (answer instanceof QueueCopyResponse.Compared compared) {
            out.putByte(COMPARED);
            out.putId(compared.to());
            out.putRuns(compared.settled());
            out.putRuns(compared.unknown());
            out.putRuns(compared.known());
            out.putFlag(false);
        } else if (answer instanceof QueueCopyResponse.Batch batch) {
            out.putByte(BATCH);
            writeChanges(out, batch.parts(), batch.known(), batch.removed());
            out.putId(batch.sentTo());
            out.putId(batch.committed());
            out.putVar(batch.counts().messages());
            out.putVar(batch.counts().waiting());
            out.putByte(batch.counts().stillIn().ordinal());
        } else if (answer instanceof QueueCopyResponse.Checksums page) {
            out.putByte(CHECKSUMS);
            out.putVar(page.incarnation());
            out.putId(page.to());
            out.putId(page.last());
            out.putList(page.sums(), (to, each) -> {
                to.putId(each.id());
                to.putFixedLong(each.checksum());
            });
        } else if (answer instanceof QueueCopyResponse.ConsumerStatus consumed) {
            out.putByte(CONSUMED);
            out.putFlag(consumed.isConsumed());
        } else if (answer instanceof QueueCopyResponse.Page page) {
            out.putByte(PAGE);
            out.putList(page.copies(), ReplicaRecordCodec::writeCopy);
            out.putId(page.to());
        } else {
            out.putByte(answer instanceof QueueCopyResponse.Stored ? STORED : ENDED);
        }
    }

    /** @throws CodecException when the bytes are no answer */
    public static QueueCopyResponse readAnswer(RecordReader in) {
        int type = in.getByte();
        return switch (type) {
            case REFUSED -> new QueueCopyResponse.Refused(in.getText());
            case ENDED -> new QueueCopyResponse.SessionEnded();
            case HELD -> held(in);
            case COMPARED ->
                beforeUnusedFlag(new QueueCopyResponse.Compared(id(in), messages(in), messages(in), in.getRuns()), in);
            case BATCH ->
                new QueueCopyResponse.Batch(
                        in.getList(QueueCopyCodec::part),
                        in.getRuns(),
                        messages(in),
                        id(in),
                        id(in),
                        new QueueCopyResponse.QueueStatus(
                                in.getVar(), in.getVar(), in.getConstant(QueueMode.values())));
            case STORED -> new QueueCopyResponse.Stored();
            case PAGE -> new QueueCopyResponse.Page(in.getList(ReplicaRecordCodec::readCopy), id(in));
            case CHECKSUMS ->
                new QueueCopyResponse.Checksums(
                        in.getVar(),
                        id(in),
                        id(in),
                        in.getList(from -> new QueueCopyResponse.MessageChecksum(id(from), from.getFixedLong())));
            case CONSUMED -> new QueueCopyResponse.ConsumerStatus(in.getFlag());
            default -> throw CodecException.unknown("a replication answer of type", type);
        };
    }

    /** With this flag, release 1.0.0 drops messages without evidence. */
    private static <T> T beforeUnusedFlag(T value, RecordReader in) {
        in.getFlag();
        return value;
    }

    private static void writeHeld(RecordWriter out, QueueCopyResponse.LiveIds held) {
        out.putId(held.from());
        out.putId(held.to());
        out.putRuns(held.live());
        out.putFlag(held.isLast());
        out.putByte(held.mode().ordinal());
    }

    private static QueueCopyResponse.LiveIds held(RecordReader in) {
        return new QueueCopyResponse.LiveIds(
                id(in), id(in), messages(in), in.getFlag(), in.getConstant(QueueMode.values()));
    }

    private static void writeChanges(
            RecordWriter out, List<MessageFragment> parts, IdRangeSet known, IdRangeSet removed) {
        out.putList(parts, (to, part) -> {
            ReplicaRecordCodec.writeCopy(to, part.copy());
            to.putVar(part.offset());
            to.putVar(part.bodyBytes());
        });
        out.putRuns(known);
        out.putRuns(removed);
    }

    private static MessageFragment part(RecordReader in) {
        MessageFragment part = new MessageFragment(ReplicaRecordCodec.readCopy(in), in.getInt(), in.getInt());
        MessageId id = part.copy().id();
        boolean isInside = part.bodyBytes() <= BODY_BYTES_MAX
                && part.offset() <= part.bodyBytes()
                && part.end() <= part.bodyBytes();
        if (!isInside || id.epoch() < 1 || id.index() < 1 || part.copy().origin() != null) {
            throw new CodecException("an impossible part of message " + id);
        }
        return part;
    }

    private static MessageId id(RecordReader in) {
        MessageId id = in.getId();
        if (id.epoch() < 0 || id.index() < 0 || id.index() == Long.MAX_VALUE) {
            throw new CodecException("an impossible id " + id);
        }
        return id;
    }

    /** Ids of messages, whose runs never cross epochs. */
    private static IdRangeSet messages(RecordReader in) {
        IdRangeSet ids = in.getRuns();
        if (ids.size() == Long.MAX_VALUE) {
            throw new CodecException("a run of messages crosses epochs");
        }
        return ids;
    }
}
