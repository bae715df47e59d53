package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.RequeueStateCodec;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.cluster.replication.core.ReplicaRecordCodec;
import java.util.List;

/** Encodes a replication link's requests and responses. See docs/internals/formats.md, "Replication link". */
public final class QueueCopyCodec {
    private static final int MAX_BODY_BYTES = 128 << 20;

    private static final int SURVEY = 1;
    private static final int COMPARE = 2;
    private static final int PULL = 3;
    private static final int PUT = 4;
    private static final int READ = 5;

    private static final int REFUSED = 1;
    private static final int SESSION_ENDED = 2;
    private static final int LIVE_IDS = 3;
    private static final int COMPARED = 4;
    private static final int BATCH = 5;
    private static final int STORED = 6;
    private static final int PAGE = 7;

    private static final int CHECKSUM = 32;
    private static final int GET_CONSUMER_STATUS = 33;
    private static final int SET_CONSUMER_STATUS = 34;
    private static final int PULL_WITH_REQUEUES = 35;
    private static final int PUT_WITH_REQUEUES = 36;
    private static final int BATCH_WITH_REQUEUES = 34;
    private static final int CHECKSUMS = 32;
    private static final int CONSUMER_STATUS = 33;

    private QueueCopyCodec() {}

    public static void write(RecordWriter out, QueueCopyRequest request) {
        if (request instanceof QueueCopyRequest.Survey survey) {
            writeHeader(out, SURVEY, survey.session());
            out.putId(survey.from());
        } else if (request instanceof QueueCopyRequest.Compare compare) {
            writeHeader(out, COMPARE, compare.session());
            writeLiveIds(out, compare.liveIds());
        } else if (request instanceof QueueCopyRequest.Checksum checksum) {
            out.putByte(CHECKSUM);
            out.putRanges(checksum.ids());
        } else if (request instanceof QueueCopyRequest.GetConsumerStatus) {
            out.putByte(GET_CONSUMER_STATUS);
        } else if (request instanceof QueueCopyRequest.SetConsumerStatus update) {
            out.putByte(SET_CONSUMER_STATUS);
            out.putFlag(update.isInUse());
        } else if (request instanceof QueueCopyRequest.Pull pull) {
            writeHeader(out, pull.wantsRequeues() ? PULL_WITH_REQUEUES : PULL, pull.session());
        } else if (request instanceof QueueCopyRequest.Put put) {
            writeHeader(out, put.requeued().isEmpty() ? PUT : PUT_WITH_REQUEUES, put.session());
            writeChanges(out, put.fragments(), put.known(), put.removed());
            writeRequeued(out, put.requeued());
        } else if (request instanceof QueueCopyRequest.Read read) {
            out.putByte(READ);
            out.putRanges(read.ids());
            out.putFlag(false);
        }
    }

    private static void writeHeader(RecordWriter out, int type, long session) {
        out.putByte(type);
        out.putFixedLong(session);
    }

    /** @throws CodecException if the bytes are not a valid request */
    public static QueueCopyRequest readRequest(RecordReader in) {
        int type = in.getByte();
        return switch (type) {
            case SURVEY -> new QueueCopyRequest.Survey(in.getFixedLong(), readId(in));
            case COMPARE -> new QueueCopyRequest.Compare(in.getFixedLong(), readLiveIds(in));
            case PULL, PULL_WITH_REQUEUES -> new QueueCopyRequest.Pull(in.getFixedLong(), type != PULL);
            case PUT, PUT_WITH_REQUEUES ->
                new QueueCopyRequest.Put(
                        in.getFixedLong(),
                        in.getList(QueueCopyCodec::readFragment),
                        in.getRanges(),
                        readMessageIds(in),
                        type == PUT ? List.of() : in.getList(QueueCopyCodec::readRequeued));
            case READ -> skipUnusedFlag(new QueueCopyRequest.Read(in.getRanges()), in);
            case CHECKSUM -> new QueueCopyRequest.Checksum(in.getRanges());
            case GET_CONSUMER_STATUS -> new QueueCopyRequest.GetConsumerStatus();
            case SET_CONSUMER_STATUS -> new QueueCopyRequest.SetConsumerStatus(in.getFlag());
            default -> throw CodecException.unknown("a replication call of type", type);
        };
    }

    public static void write(RecordWriter out, QueueCopyResponse response) {
        if (response instanceof QueueCopyResponse.Refused refused) {
            out.putByte(REFUSED);
            out.putText(refused.reason());
        } else if (response instanceof QueueCopyResponse.LiveIds liveIds) {
            out.putByte(LIVE_IDS);
            writeLiveIds(out, liveIds);
        } else if (response instanceof QueueCopyResponse.Compared compared) {
            out.putByte(COMPARED);
            out.putId(compared.to());
            out.putRanges(compared.settled());
            out.putRanges(compared.unknown());
            out.putRanges(compared.known());
            out.putFlag(false);
        } else if (response instanceof QueueCopyResponse.Batch batch) {
            out.putByte(batch.requeued().isEmpty() ? BATCH : BATCH_WITH_REQUEUES);
            writeChanges(out, batch.fragments(), batch.known(), batch.removed());
            out.putId(batch.sentUpTo());
            out.putId(batch.committed());
            out.putVarint(batch.status().messages());
            out.putVarint(batch.status().unsent());
            out.putByte(batch.status().quiescentMode().ordinal());
            writeRequeued(out, batch.requeued());
        } else if (response instanceof QueueCopyResponse.Checksums page) {
            out.putByte(CHECKSUMS);
            out.putVarint(page.incarnation());
            out.putId(page.to());
            out.putId(page.last());
            out.putList(page.checksums(), (writer, checksum) -> {
                writer.putId(checksum.id());
                writer.putFixedLong(checksum.checksum());
            });
        } else if (response instanceof QueueCopyResponse.ConsumerStatus status) {
            out.putByte(CONSUMER_STATUS);
            out.putFlag(status.isInUse());
        } else if (response instanceof QueueCopyResponse.Page page) {
            out.putByte(PAGE);
            out.putList(page.copies(), ReplicaRecordCodec::writeCopy);
            out.putId(page.to());
        } else {
            out.putByte(response instanceof QueueCopyResponse.Stored ? STORED : SESSION_ENDED);
        }
    }

    /** @throws CodecException if the bytes are not a valid response */
    public static QueueCopyResponse readResponse(RecordReader in) {
        int type = in.getByte();
        return switch (type) {
            case REFUSED -> new QueueCopyResponse.Refused(in.getText());
            case SESSION_ENDED -> new QueueCopyResponse.SessionEnded();
            case LIVE_IDS -> readLiveIds(in);
            case COMPARED ->
                skipUnusedFlag(
                        new QueueCopyResponse.Compared(
                                readId(in), readMessageIds(in), readMessageIds(in), in.getRanges()),
                        in);
            case BATCH, BATCH_WITH_REQUEUES ->
                new QueueCopyResponse.Batch(
                        in.getList(QueueCopyCodec::readFragment),
                        in.getRanges(),
                        readMessageIds(in),
                        readId(in),
                        readId(in),
                        new QueueCopyResponse.QueueStatus(
                                in.getVarint(), in.getVarint(), in.getEnum(QueueMode.values())),
                        type == BATCH ? List.of() : in.getList(QueueCopyCodec::readRequeued));
            case STORED -> new QueueCopyResponse.Stored();
            case PAGE -> new QueueCopyResponse.Page(in.getList(ReplicaRecordCodec::readCopy), readId(in));
            case CHECKSUMS ->
                new QueueCopyResponse.Checksums(
                        in.getVarint(),
                        readId(in),
                        readId(in),
                        in.getList(reader ->
                                new QueueCopyResponse.MessageChecksum(readId(reader), reader.getFixedLong())));
            case CONSUMER_STATUS -> new QueueCopyResponse.ConsumerStatus(in.getFlag());
            default -> throw CodecException.unknown("a replication response of type", type);
        };
    }

    /** Skips an obsolete flag. It is always sent as false, since true lets release 1.0.0 drop messages unsafely. */
    private static <T> T skipUnusedFlag(T value, RecordReader in) {
        in.getFlag();
        return value;
    }

    private static void writeLiveIds(RecordWriter out, QueueCopyResponse.LiveIds liveIds) {
        out.putId(liveIds.from());
        out.putId(liveIds.to());
        out.putRanges(liveIds.live());
        out.putFlag(liveIds.isLast());
        out.putByte(liveIds.mode().ordinal());
    }

    private static QueueCopyResponse.LiveIds readLiveIds(RecordReader in) {
        return new QueueCopyResponse.LiveIds(
                readId(in), readId(in), readMessageIds(in), in.getFlag(), in.getEnum(QueueMode.values()));
    }

    private static void writeChanges(
            RecordWriter out, List<MessageFragment> fragments, IdRangeSet known, IdRangeSet removed) {
        out.putList(fragments, (writer, fragment) -> {
            ReplicaRecordCodec.writeCopy(writer, fragment.copy());
            writer.putVarint(fragment.offset());
            writer.putVarint(fragment.bodyBytes());
        });
        out.putRanges(known);
        out.putRanges(removed);
    }

    /** Writes nothing for an empty list, which has the type that older releases know. */
    private static void writeRequeued(RecordWriter out, List<QueueEvent.Requeued> events) {
        if (!events.isEmpty()) {
            out.putList(events, (writer, event) -> {
                writer.putRanges(event.ids());
                writer.putVarint(event.state().count());
                writer.putVarint(RequeueStateCodec.encodeTime(event.state()));
            });
        }
    }

    private static QueueEvent.Requeued readRequeued(RecordReader in) {
        return new QueueEvent.Requeued(readMessageIds(in), RequeueStateCodec.decode(in.getVarint(), in.getVarint()));
    }

    private static MessageFragment readFragment(RecordReader in) {
        MessageFragment fragment = new MessageFragment(ReplicaRecordCodec.readCopy(in), in.getInt(), in.getInt());
        MessageId id = fragment.copy().id();
        boolean isInBounds = fragment.bodyBytes() <= MAX_BODY_BYTES
                && fragment.offset() <= fragment.bodyBytes()
                && fragment.endOffset() <= fragment.bodyBytes();
        if (!isInBounds || id.epoch() < 1 || id.index() < 1 || fragment.copy().publishId() != null) {
            throw new CodecException("an invalid part of message " + id);
        }
        return fragment;
    }

    private static MessageId readId(RecordReader in) {
        MessageId id = in.getId();
        if (id.epoch() < 0 || id.index() < 0 || id.index() == Long.MAX_VALUE) {
            throw new CodecException("an impossible id " + id);
        }
        return id;
    }

    /** Reads a set of message ids, whose ranges must not span epochs. */
    private static IdRangeSet readMessageIds(RecordReader in) {
        IdRangeSet ids = in.getRanges();
        if (ids.size() == Long.MAX_VALUE) {
            throw new CodecException("a run of messages crosses epochs");
        }
        return ids;
    }
}
