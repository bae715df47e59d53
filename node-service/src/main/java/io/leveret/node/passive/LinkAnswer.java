package io.leveret.node.passive;

import io.leveret.node.broker.definitions.History;
import io.leveret.node.broker.definitions.Replication;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.replication.core.CopyAnswer;
import io.leveret.node.cluster.replication.core.CopyCodec;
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
record LinkAnswer(Site site, @Nullable Snapshot definitions, List<CopyAnswer> answers, Changes changes) {
    LinkAnswer(Site site, @Nullable Snapshot definitions, List<CopyAnswer> answers) {
        this(site, definitions, answers, Changes.UNKNOWN);
    }

    /**
     * What has happened since the last poll.
     *
     * @param patch leads from the definitions that the asker has to the present ones
     * @param ends null if they are unknown
     */
    record Changes(@Nullable SnapshotPatch patch, @Nullable List<QueueEnds.End> ends) {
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
                    in.getFlag() ? in.getList(from -> new QueueEnds.End(from.getShortText(), from.getVar())) : null);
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
        out.putList(answers, CopyCodec::write);
        // Release 1.0.0 stops reading here.
        History history = site.history();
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
    static LinkAnswer decode(byte[] bytes) throws LinkException {
        try {
            RecordReader in = new RecordReader(bytes);
            String refusal = in.getOptionalText();
            if (refusal != null) {
                throw new LinkException("the other cluster refused the request: " + refusal);
            }
            Site site = new Site(
                    new UUID(in.getFixedLong(), in.getFixedLong()),
                    in.getConstant(Replication.Role.values()),
                    in.getVar(),
                    new Replication.Pair(in.getText(), in.getVar()),
                    in.getVar(),
                    in.getVar(),
                    in.getVar(),
                    null);
            Snapshot definitions = in.getFlag() ? new Snapshot(in.getFixedLong(), in.getBytes()) : null;
            List<CopyAnswer> answers = in.getList(CopyCodec::readAnswer);
            return in.remaining() == 0
                    ? new LinkAnswer(site, definitions, answers)
                    : new LinkAnswer(site.with(history(in)), definitions, answers, Changes.read(in));
        } catch (CodecException e) {
            throw new LinkException("malformed response from the other cluster: " + e.getMessage());
        }
    }

    private static History history(RecordReader in) {
        String follower = in.getShortText();
        long mark = in.getVar();
        Map<String, Long> marks = new HashMap<>();
        for (int left = in.getCount(); left > 0; left--) {
            marks.put(in.getShortText(), in.getVar());
        }
        return new History(follower, mark, 0, false, marks);
    }
}
