package io.leveret.node.crosscluster;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.replication.core.copy.QueueCopyCodec;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import java.util.List;

/** A request from a passive cluster to the active one: see docs/internals/formats.md, "Replication link". */
sealed interface LinkRequest {
    int VERSION = 1;

    /** Requests only the vhost's replication state ({@link VhostSiteInfo}), which every response includes. */
    record Hello() implements LinkRequest {}

    /** Pairs the remote vhost as the active side. If already paired, bumps its revision so a rollback shows. */
    record Attach() implements LinkRequest {}

    /**
     * Requests one round of replication. The response includes the vhost's definitions if they do not match
     * {@code digest}, and includes messages only if {@code acceptsMessages} is set.
     */
    record Poll(long digest, boolean acceptsMessages, List<QueueCopyRequest.Addressed> requests)
            implements LinkRequest {}

    /**
     * A {@link Poll} that also requests the changed definitions, and the queues deleted after {@code sinceIndex} in the
     * active cluster's metadata log. Only for peers whose {@link VhostSiteInfo} has a history.
     *
     * @param acceptsBinaryKeys whether the requester can store routing keys that are not UTF-8; only if the peer offers them
     * @param acceptsSessions whether the requester can also read stored MQTT sessions; only if the peer offers them
     */
    record PollChanges(Poll poll, long sinceIndex, boolean acceptsBinaryKeys, boolean acceptsSessions)
            implements LinkRequest {}

    /**
     * Stores a marker in the active cluster's metadata, and bumps the vhost's revision. If the marker is later missing,
     * that cluster was rolled back. Only for peers whose {@link VhostSiteInfo} has a history.
     */
    record Mark(String follower) implements LinkRequest {}

    /** Starts a switchover. {@code returnUris} are the requester's AMQP URIs; if empty, the stored ones are used. */
    record Yield(List<String> returnUris) implements LinkRequest {}

    /** Ends a switchover by making the active vhost passive. {@code epochBase} identifies the new active cluster. */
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
            out.putByte(changes.acceptsSessions() ? 19 : changes.acceptsBinaryKeys() ? 18 : 16);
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

    /** @throws CodecException if the bytes are not a valid request of this version */
    static LinkRequest decode(byte[] bytes) {
        RecordReader in = new RecordReader(bytes);
        in.expectVersion("a replication request of version", VERSION);
        int type = in.getByte();
        LinkRequest request = switch (type) {
            case 1 -> new Hello();
            case 2 -> new Attach();
            case 3 -> readPoll(in);
            case 4 -> new Yield(in.getList(RecordReader::getText));
            case 5 -> new HandOver(in.getVarint(), in.getVarint());
            case 6 -> new Resume(in.getVarint());
            case 16, 18, 19 -> new PollChanges(readPoll(in), in.getVarint(), type >= 18, type == 19);
            case 17 -> new Mark(in.getShortText());
            default -> throw CodecException.unknown("a replication request of type", type);
        };
        in.expectEnd();
        return request;
    }

    private static void writePoll(RecordWriter out, Poll poll) {
        out.putFixedLong(poll.digest());
        out.putFlag(poll.acceptsMessages());
        out.putList(poll.requests(), (writer, addressed) -> {
            writer.putShortText(addressed.queue());
            QueueCopyCodec.write(writer, addressed.request());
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
