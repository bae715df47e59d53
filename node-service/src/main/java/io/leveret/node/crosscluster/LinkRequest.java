package io.leveret.node.crosscluster;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.replication.core.copy.QueueCopyCodec;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import java.util.List;

/** What a passive cluster asks the active one: see docs/internals/formats.md, "Replication link". */
sealed interface LinkRequest {
    int VERSION = 1;

    /** Asks for the {@link VhostSiteInfo}, which every answer has. */
    record Hello() implements LinkRequest {}

    /** Makes the vhost the active one of a pair, unless it is in one. It raises the revision, which a restore sets back. */
    record Attach() implements LinkRequest {}

    /**
     * One round.
     *
     * @param digest of the definitions that the asker has; others are sent
     * @param acceptsMessages whether pulls may bring messages
     */
    record Poll(long digest, boolean acceptsMessages, List<QueueCopyRequest.Addressed> requests)
            implements LinkRequest {}

    /**
     * A poll that is answered with {@link LinkResponse.Changes}. Needs a {@link VhostSiteInfo} with a history.
     *
     * @param sinceIndex of the active cluster's metadata; the asker has heard the ends of queues up to there
     */
    record PollChanges(Poll poll, long sinceIndex) implements LinkRequest {}

    /** An {@link Attach} that also leaves a mark in the history. Needs a {@link VhostSiteInfo} with a history. */
    record Mark(String follower) implements LinkRequest {}

    /** Begins a switchover. @param returnUris the URIs of the asker; empty for those that the active cluster has stored */
    record Yield(List<String> returnUris) implements LinkRequest {}

    /** Makes the yielding vhost passive. @param epochBase the asker's, which names it as the successor */
    record HandOver(long revision, long epochBase) implements LinkRequest {}

    /** Cancels a switchover. */
    record Resume(long revision) implements LinkRequest {}

    default byte[] encode() {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        if (this instanceof Poll poll) {
            out.putByte(3);
            writePoll(out, poll);
        } else if (this instanceof PollChanges changes) {
            out.putByte(16);
            writePoll(out, changes.poll());
            out.putVarint(changes.sinceIndex());
        } else if (this instanceof Mark mark) {
            out.putByte(17);
            out.putShortText(mark.follower());
        } else if (this instanceof Yield yieldRequest) {
            out.putByte(4);
            out.putList(yieldRequest.returnUris(), RecordWriter::putText);
        } else if (this instanceof HandOver handOver) {
            out.putByte(5);
            out.putVarint(handOver.revision());
            out.putVarint(handOver.epochBase());
        } else if (this instanceof Resume resume) {
            out.putByte(6);
            out.putVarint(resume.revision());
        } else {
            out.putByte(this instanceof Hello ? 1 : 2);
        }
        return out.toByteArray();
    }

    /** @throws CodecException when the bytes are no request of this version */
    static LinkRequest decode(byte[] bytes) {
        RecordReader in = new RecordReader(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw CodecException.unknown("a replication request of version", version);
        }
        int type = in.getByte();
        LinkRequest request = switch (type) {
            case 1 -> new Hello();
            case 2 -> new Attach();
            case 3 -> readPoll(in);
            case 4 -> new Yield(in.getList(RecordReader::getText));
            case 5 -> new HandOver(in.getVarint(), in.getVarint());
            case 6 -> new Resume(in.getVarint());
            case 16 -> new PollChanges(readPoll(in), in.getVarint());
            case 17 -> new Mark(in.getShortText());
            default -> throw CodecException.unknown("a replication request of type", type);
        };
        in.expectEnd();
        return request;
    }

    private static void writePoll(RecordWriter out, Poll poll) {
        out.putFixedLong(poll.digest());
        out.putFlag(poll.acceptsMessages());
        out.putList(poll.requests(), (writer, each) -> {
            writer.putShortText(each.queue());
            QueueCopyCodec.write(writer, each.request());
        });
    }

    private static Poll readPoll(RecordReader in) {
        return new Poll(
                in.getFixedLong(),
                in.getFlag(),
                in.getList(reader ->
                        new QueueCopyRequest.Addressed(reader.getShortText(), QueueCopyCodec.readRequest(reader))));
    }
}
