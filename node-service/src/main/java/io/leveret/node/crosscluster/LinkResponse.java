package io.leveret.node.crosscluster;

import io.leveret.model.LosslessUtf8;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.ReplicationLineage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.cluster.replication.core.copy.MessageFragment;
import io.leveret.node.cluster.replication.core.copy.QueueCopyCodec;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The response to a {@link LinkRequest}. {@code definitions} is null if they are unchanged or sent as a patch. */
record LinkResponse(
        VhostSiteInfo site,
        @Nullable DefinitionsSnapshot definitions,
        List<QueueCopyResponse> responses,
        Changes changes) {
    LinkResponse(VhostSiteInfo site, @Nullable DefinitionsSnapshot definitions, List<QueueCopyResponse> responses) {
        this(site, definitions, responses, Changes.UNKNOWN);
    }

    /**
     * Changes since the last poll: a patch to the definitions, and the deleted or lost queues (null if unknown).
     *
     * @param offersRequeues whether a pull may ask for delivery counts and due times
     * @param offersBinaryKeys whether a poll may ask for messages whose routing key is not UTF-8
     * @param offersSessions whether a poll may ask for stored MQTT sessions
     */
    record Changes(
            @Nullable SnapshotPatch patch,
            @Nullable List<QueueTombstones.Tombstone> tombstones,
            boolean offersRequeues,
            boolean offersBinaryKeys,
            boolean offersSessions) {
        static final Changes UNKNOWN = new Changes(null, null, false, false, false);

        private void write(RecordWriter out) {
            out.putFlag(patch != null);
            if (patch != null) {
                patch.write(out);
            }
            out.putFlag(tombstones != null);
            if (tombstones != null) {
                out.putList(tombstones, (writer, tombstone) -> {
                    writer.putShortText(tombstone.queue());
                    writer.putVarint(tombstone.deletedEpoch());
                });
            }
            if (offersRequeues || offersBinaryKeys) {
                out.putFlag(offersRequeues); // release 1.1.0 ignores it
            }
            if (offersBinaryKeys) {
                out.putFlag(true); // release 1.2.0 ignores it
                out.putFlag(offersSessions); // release 1.3.0 ignores it
            }
        }

        private static Changes read(RecordReader in) {
            return new Changes(
                    in.getFlag() ? SnapshotPatch.read(in) : null,
                    in.getFlag()
                            ? in.getList(
                                    reader -> new QueueTombstones.Tombstone(reader.getShortText(), reader.getVarint()))
                            : null,
                    in.remaining() > 0 && in.getFlag(),
                    in.remaining() > 0 && in.getFlag(),
                    in.remaining() > 0 && in.getFlag());
        }
    }

    /** Refuses each batch with a routing key that is not UTF-8, which a cluster of release 1.2.0 would corrupt. */
    LinkResponse withoutBinaryKeys() {
        QueueCopyResponse refusal = new QueueCopyResponse.Refused("it has a routing key that is not UTF-8, for which"
                + " the passive cluster needs the feature flag " + Feature.BINARY_ROUTING_KEYS.flag());
        return new LinkResponse(
                site,
                definitions,
                responses.stream()
                        .map(response -> hasBinaryKey(response) ? refusal : response)
                        .toList(),
                changes);
    }

    /**
     * Omits stored MQTT sessions, which a cluster of release 1.3.0 could not read when promoted. To it they look like
     * messages that have left the queue. A refusal would prevent a switchover, and hold back the acks of all queues.
     */
    LinkResponse withoutSessions(List<QueueCopyRequest.Addressed> requests) {
        List<QueueCopyResponse> readable = new ArrayList<>(responses);
        for (int i = 0; i < readable.size(); i++) {
            if (requests.get(i).queue().equals(QueueKind.MQTT_SESSIONS_NAME)
                    && readable.get(i) instanceof QueueCopyResponse.Batch batch) {
                readable.set(i, withoutSessions(batch));
            }
        }
        return new LinkResponse(site, definitions, readable, changes);
    }

    private static QueueCopyResponse withoutSessions(QueueCopyResponse.Batch batch) {
        List<MessageFragment> kept = new ArrayList<>();
        IdRangeSet removed = batch.removed().copy();
        for (MessageFragment fragment : batch.fragments()) {
            if (mayHaveSession(fragment)) {
                removed.add(fragment.copy().id());
            } else {
                kept.add(fragment);
            }
        }
        return new QueueCopyResponse.Batch(
                kept, batch.known(), removed, batch.sentUpTo(), batch.committed(), batch.status(), batch.requeued());
    }

    /** Only the first fragment of a large message shows its version, so all of them count. */
    private static boolean mayHaveSession(MessageFragment fragment) {
        Message message = fragment.copy().message();
        return message.body().length < fragment.bodyBytes()
                || SessionRecord.needsFeatureFlag(message.routingKey(), message.body());
    }

    private static boolean hasBinaryKey(QueueCopyResponse response) {
        return response instanceof QueueCopyResponse.Batch batch
                && batch.fragments().stream()
                        .anyMatch(fragment ->
                                LosslessUtf8.isBinary(fragment.copy().message().routingKey()));
    }

    static byte[] encodeRefusal(String reason) {
        RecordWriter out = new RecordWriter();
        out.putOptionalText(reason);
        return out.toByteArray();
    }

    byte[] encode() {
        RecordWriter out = new RecordWriter();
        out.putOptionalText(null);
        out.putFixedLong(site.storeId().getMostSignificantBits());
        out.putFixedLong(site.storeId().getLeastSignificantBits());
        out.putByte(site.role().ordinal());
        out.putVarint(site.revision());
        out.putText(site.pair().id());
        out.putVarint(site.pair().term());
        out.putVarint(site.epochBase());
        out.putVarint(site.metadataIndex());
        out.putVarint(site.activeEpochBase());
        out.putFlag(definitions != null);
        if (definitions != null) {
            out.putFixedLong(definitions.digest());
            out.putBytes(definitions.bytes());
        }
        out.putList(responses, QueueCopyCodec::write);
        // The remaining fields are optional, and release 1.0.0 ignores them.
        ReplicationLineage lineage = site.history();
        if (lineage != null) {
            out.putShortText(lineage.follower());
            out.putVarint(lineage.mark());
            out.putList(lineage.marks().entrySet(), (writer, entry) -> {
                writer.putShortText(entry.getKey());
                writer.putVarint(entry.getValue());
            });
            changes.write(out);
        }
        return out.toByteArray();
    }

    /** @throws LinkException if the response is a refusal or is malformed */
    static LinkResponse decode(byte[] bytes) throws LinkException {
        try {
            RecordReader in = new RecordReader(bytes);
            String refusal = in.getOptionalText();
            if (refusal != null) {
                throw new LinkException("the other cluster refused the request: " + refusal);
            }
            VhostSiteInfo site = new VhostSiteInfo(
                    new UUID(in.getFixedLong(), in.getFixedLong()),
                    in.getEnum(VhostReplicationState.Role.values()),
                    in.getVarint(),
                    new VhostReplicationState.Pair(in.getText(), in.getVarint()),
                    in.getVarint(),
                    in.getVarint(),
                    in.getVarint(),
                    null);
            DefinitionsSnapshot definitions =
                    in.getFlag() ? new DefinitionsSnapshot(in.getFixedLong(), in.getBytes()) : null;
            List<QueueCopyResponse> responses = in.getList(QueueCopyCodec::readResponse);
            return in.remaining() == 0
                    ? new LinkResponse(site, definitions, responses)
                    : new LinkResponse(site.with(readLineage(in)), definitions, responses, Changes.read(in));
        } catch (CodecException e) {
            throw new LinkException("malformed response from the other cluster: " + e.getMessage());
        }
    }

    private static ReplicationLineage readLineage(RecordReader in) {
        String follower = in.getShortText();
        long mark = in.getVarint();
        Map<String, Long> marks = new HashMap<>();
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            marks.put(in.getShortText(), in.getVarint());
        }
        return new ReplicationLineage(follower, mark, 0, false, marks);
    }
}
