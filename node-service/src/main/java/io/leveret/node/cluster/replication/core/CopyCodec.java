package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.message.RunSet;
import java.util.List;

/** Encodes the calls of a replication link and their answers: see docs/internals/formats.md, "Replication link". */
public final class CopyCodec {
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

    private CopyCodec() {}

    public static void write(RecordWriter out, CopyCall call) {
        if (call instanceof CopyCall.Survey survey) {
            begin(out, SURVEY, survey.session());
            out.putId(survey.from());
        } else if (call instanceof CopyCall.Compare compare) {
            begin(out, COMPARE, compare.session());
            writeHeld(out, compare.held());
        } else if (call instanceof CopyCall.Checksum checksum) {
            out.putByte(CHECKSUM);
            out.putRuns(checksum.ids());
        } else if (call instanceof CopyCall.AskConsumed) {
            out.putByte(ASK_CONSUMED);
        } else if (call instanceof CopyCall.MarkConsumed mark) {
            out.putByte(MARK_CONSUMED);
            out.putFlag(mark.isConsumed());
        } else if (call instanceof CopyCall.Pull pull) {
            begin(out, PULL, pull.session());
        } else if (call instanceof CopyCall.Put put) {
            begin(out, PUT, put.session());
            writeChanges(out, put.parts(), put.known(), put.removed());
        } else if (call instanceof CopyCall.Read read) {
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
    public static CopyCall readCall(RecordReader in) {
        int type = in.getByte();
        return switch (type) {
            case SURVEY -> new CopyCall.Survey(in.getFixedLong(), id(in));
            case COMPARE -> new CopyCall.Compare(in.getFixedLong(), held(in));
            case PULL -> new CopyCall.Pull(in.getFixedLong());
            case PUT -> new CopyCall.Put(in.getFixedLong(), in.getList(CopyCodec::part), in.getRuns(), messages(in));
            case READ -> beforeUnusedFlag(new CopyCall.Read(in.getRuns()), in);
            case CHECKSUM -> new CopyCall.Checksum(in.getRuns());
            case ASK_CONSUMED -> new CopyCall.AskConsumed();
            case MARK_CONSUMED -> new CopyCall.MarkConsumed(in.getFlag());
            default -> throw CodecException.unknown("a replication call of type", type);
        };
    }

    public static void write(RecordWriter out, CopyAnswer answer) {
        if (answer instanceof CopyAnswer.Refused refused) {
            out.putByte(REFUSED);
            out.putText(refused.reason());
        } else if (answer instanceof CopyAnswer.Held held) {
            out.putByte(HELD);
            writeHeld(out, held);
        } else if (answer instanceof CopyAnswer.Compared compared) {
            out.putByte(COMPARED);
            out.putId(compared.to());
            out.putRuns(compared.settled());
            out.putRuns(compared.unknown());
            out.putRuns(compared.known());
            out.putFlag(false);
        } else if (answer instanceof CopyAnswer.Batch batch) {
            out.putByte(BATCH);
            writeChanges(out, batch.parts(), batch.known(), batch.removed());
            out.putId(batch.sentTo());
            out.putId(batch.committed());
            out.putVar(batch.counts().messages());
            out.putVar(batch.counts().waiting());
            out.putByte(batch.counts().stillIn().ordinal());
        } else if (answer instanceof CopyAnswer.Checksums page) {
            out.putByte(CHECKSUMS);
            out.putVar(page.incarnation());
            out.putId(page.to());
            out.putId(page.last());
            out.putList(page.sums(), (to, each) -> {
                to.putId(each.id());
                to.putFixedLong(each.checksum());
            });
        } else if (answer instanceof CopyAnswer.Consumed consumed) {
            out.putByte(CONSUMED);
            out.putFlag(consumed.isConsumed());
        } else if (answer instanceof CopyAnswer.Page page) {
            out.putByte(PAGE);
            out.putList(page.copies(), ReplicaRecordCodec::writeCopy);
            out.putId(page.to());
        } else {
            out.putByte(answer instanceof CopyAnswer.Stored ? STORED : ENDED);
        }
    }

    /** @throws CodecException when the bytes are no answer */
    public static CopyAnswer readAnswer(RecordReader in) {
        int type = in.getByte();
        return switch (type) {
            case REFUSED -> new CopyAnswer.Refused(in.getText());
            case ENDED -> new CopyAnswer.Ended();
            case HELD -> held(in);
            case COMPARED ->
                beforeUnusedFlag(new CopyAnswer.Compared(id(in), messages(in), messages(in), in.getRuns()), in);
            case BATCH ->
                new CopyAnswer.Batch(
                        in.getList(CopyCodec::part),
                        in.getRuns(),
                        messages(in),
                        id(in),
                        id(in),
                        new CopyAnswer.Counts(in.getVar(), in.getVar(), in.getConstant(QueueMode.values())));
            case STORED -> new CopyAnswer.Stored();
            case PAGE -> new CopyAnswer.Page(in.getList(ReplicaRecordCodec::readCopy), id(in));
            case CHECKSUMS ->
                new CopyAnswer.Checksums(
                        in.getVar(),
                        id(in),
                        id(in),
                        in.getList(from -> new CopyAnswer.Sum(id(from), from.getFixedLong())));
            case CONSUMED -> new CopyAnswer.Consumed(in.getFlag());
            default -> throw CodecException.unknown("a replication answer of type", type);
        };
    }

    /** With this flag, release 1.0.0 drops messages without evidence. */
    private static <T> T beforeUnusedFlag(T value, RecordReader in) {
        in.getFlag();
        return value;
    }

    private static void writeHeld(RecordWriter out, CopyAnswer.Held held) {
        out.putId(held.from());
        out.putId(held.to());
        out.putRuns(held.live());
        out.putFlag(held.isLast());
        out.putByte(held.mode().ordinal());
    }

    private static CopyAnswer.Held held(RecordReader in) {
        return new CopyAnswer.Held(id(in), id(in), messages(in), in.getFlag(), in.getConstant(QueueMode.values()));
    }

    private static void writeChanges(RecordWriter out, List<CopyPart> parts, RunSet known, RunSet removed) {
        out.putList(parts, (to, part) -> {
            ReplicaRecordCodec.writeCopy(to, part.copy());
            to.putVar(part.offset());
            to.putVar(part.bodyBytes());
        });
        out.putRuns(known);
        out.putRuns(removed);
    }

    private static CopyPart part(RecordReader in) {
        CopyPart part = new CopyPart(ReplicaRecordCodec.readCopy(in), in.getInt(), in.getInt());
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
    private static RunSet messages(RecordReader in) {
        RunSet ids = in.getRuns();
        if (ids.size() == Long.MAX_VALUE) {
            throw new CodecException("a run of messages crosses epochs");
        }
        return ids;
    }
}
