package io.leveret.node.passive;

import io.leveret.node.broker.definitions.Replication;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.replication.core.CopyAnswer;
import io.leveret.node.cluster.replication.core.CopyCodec;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link LinkRequest}.
 *
 * @param definitions of the vhost; null unless a poll had another digest
 */
record LinkAnswer(Site site, @Nullable Snapshot definitions, List<CopyAnswer> answers) {
    /** Encoded by {@link VhostDefinitions}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared: the digest is
    record Snapshot(long digest, byte[] bytes) {}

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
            out.putFixedLong(definitions.digest);
            out.putBytes(definitions.bytes);
        }
        out.putList(answers, CopyCodec::write);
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
                    in.getVar());
            return new LinkAnswer(
                    site,
                    in.getFlag() ? new Snapshot(in.getFixedLong(), in.getBytes()) : null,
                    in.getList(CopyCodec::readAnswer));
        } catch (CodecException e) {
            throw new LinkException("malformed response from the other cluster: " + e.getMessage());
        }
    }
}
