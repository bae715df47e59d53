package io.leveret.node.crosscluster;

import io.leveret.node.broker.definitions.ReplicationLineage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.replication.core.copy.QueueCopyCodec;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link LinkRequest}.
 *
 * @param definitions of the vhost; null unless a poll had another digest, and no patch leads from there
 */
record LinkResponse(
        VhostSiteInfo site,
        @Nullable DefinitionsSnapshot definitions,
        List<QueueCopyResponse> answers,
        Changes changes) {
    LinkResponse(VhostSiteInfo site, @Nullable DefinitionsSnapshot definitions, List<QueueCopyResponse> answers) {
        this(site, definitions, answers, Changes.UNKNOWN);
    }

    /**
     * What has happened since the last poll.
     *
     * @param patch leads from the definitions that the asker has to the present ones
     * @param ends null if they are unknown
     */
    record Changes(@Nullable SnapshotPatch patch, @Nullable List<QueueTombstones.Tombstone> ends) {
        static final Changes UNKNOWN = new Changes(null, null);

        private void write(RecordWriter out) {
            out.putFlag(patch != null);
            if (patch != null) {
                patch.write(out);
            }
            out.putFlag(ends != null);
            if (ends != null) {
                out.putList(ends, (to, each) -> {
                    to.putShortText(each.queue());
                    to.putVar(each.deletedEpoch());
                });
            }
        }

        private static Changes read(RecordReader in) {
            return new Changes(
                    in.getFlag() ? SnapshotPatch.read(in) : null,
                    in.getFlag()
                            ? in.getList(from -> new QueueTombstones.Tombstone(from.getShortText(), from.getVar()))
                            : null);
        }
    }

    static byte[] refusal(String reason) {
        RecordWriter out = new RecordWriter();
        out.putOptionalText(reason);
        return out.toByteArray();
    }

    byte[] encode() {
        RecordWriter out = new RecordWriter();
        out.putOptionalText(null);
        out.putFixedLong(site.store().getMostSignificantBits());
        out.putFixedLong(site.store().getLeastSignificantBits());
        out.putByte(site.role().ordinal());
        out.putVar(site.revision());
        out.putText(site.pair().id());
        out.putVar(site.pair().term());
        out.putVar(site.epochBase());
        out.putVar(site.index());
        out.putVar(site.activeBase());
        out.putFlag(definitions != null);
        if (definitions != null) {
            out.putFixedLong(definitions.digest());
            out.putBytes(definitions.bytes());
        }
        out.putList(answers, QueueCopyCodec::write);
        // Release 1.0.0 stops reading here.
        ReplicationLineage history = site.history();
        if (history != null) {
            out.putShortText(history.follower());
            out.putVar(history.mark());
            out.putList(history.marks().entrySet(), (to, each) -> {
                to.putShortText(each.getKey());
                to.putVar(each.getValue());
            });
            changes.write(out);
        }
        return out.toByteArray();
    }

    /** @throws LinkException when it is a refusal, or cannot be read */
    static LinkResponse decode(byte[] bytes) throws LinkException {
        try {
            RecordReader in = new RecordReader(bytes);
            String refusal = in.getOptionalText();
            if (refusal != null) {
                throw new LinkException("the other cluster refused the request: " + refusal);
            }
            VhostSiteInfo site = new VhostSiteInfo(
                    new UUID(in.getFixedLong(), in.getFixedLong()),
                    in.getConstant(VhostReplicationState.Role.values()),
                    in.getVar(),
                    new VhostReplicationState.Pair(in.getText(), in.getVar()),
                    in.getVar(),
                    in.getVar(),
                    in.getVar(),
                    null);
            DefinitionsSnapshot definitions =
                    in.getFlag() ? new DefinitionsSnapshot(in.getFixedLong(), in.getBytes()) : null;
            List<QueueCopyResponse> answers = in.getList(QueueCopyCodec::readAnswer);
            return in.remaining() == 0
                    ? new LinkResponse(site, definitions, answers)
                    : new LinkResponse(site.with(history(in)), definitions, answers, Changes.read(in));
        } catch (CodecException e) {
            throw new LinkException("malformed response from the other cluster: " + e.getMessage());
        }
    }

    private static ReplicationLineage history(RecordReader in) {
        String follower = in.getShortText();
        long mark = in.getVar();
        Map<String, Long> marks = new HashMap<>();
        for (int left = in.getCount(); left > 0; left--) {
            marks.put(in.getShortText(), in.getVar());
        }
        return new ReplicationLineage(follower, mark, 0, false, marks);
    }
}
