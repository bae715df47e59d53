package io.leveret.node.cluster.metadata;

import io.leveret.model.ExchangeName;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.ImageCodec;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.Refusal;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.ClusterImage.ClientResults;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.pcollections.TreePMap;

/** Encodes the cluster metadata as a snapshot: magic, version, fields, CRC-32C. The encoding is deterministic. */
public final class SnapshotCodec {
    /** "LVMI" in ASCII. */
    private static final int MAGIC = 0x4c564d49;

    private static final int VERSION = 4;
    private static final int VERSION_WITHOUT_ADDRESSES = 3;
    private static final int V1_VERSION = 1;

    // The values of a replica's two state bytes. Without Feature.HOLDER_RELEASE, both are plain flags.
    private static final int HOLDER = 1;
    private static final int ELIGIBLE = 2;
    private static final int ABANDONED = 1;
    private static final int REDUNDANT = 2;

    private SnapshotCodec() {}

    public static byte[] encode(ClusterImage image) {
        RecordWriter out = new RecordWriter();
        out.putFixedInt(MAGIC);
        out.putByte(VERSION);
        out.putVarint(image.index);
        out.putVarint(image.generation);
        out.putVarint(image.lastNodeNumber);
        out.putVarint(image.lastReplicaGeneration);
        out.putFlag(image.isFormed);
        ImageCodec.write(out, image.definitions);
        out.putVarint(image.nodes.size());
        image.nodes.values().forEach(node -> write(out, node));
        out.putVarint(image.placements.size());
        image.placements.values().forEach(placement -> write(out, placement));
        out.putVarint(image.transientExchanges.size());
        image.transientExchanges.forEach((name, declaredAt) -> {
            out.putText(name.vhost().value());
            out.putText(name.value());
            out.putVarint(declaredAt);
        });
        out.putVarint(image.results.size());
        image.results.forEach((node, client) -> write(out, node, client));
        out.putVarint(image.tasks.size());
        image.tasks.forEach((task, owner) -> {
            out.putText(task);
            out.putText(owner.node().value());
            out.putVarint(owner.boot());
            out.putVarint(owner.since());
        });
        out.putVarint(image.addresses.size());
        image.addresses.values().forEach(address -> out.putText(address.toString()));
        return out.finishWithChecksum();
    }

    /** @throws CodecException if the bytes are not a snapshot of a known version */
    public static ClusterImage decode(byte[] bytes) {
        RecordReader in = RecordReader.ofChecksummed(bytes);
        int version = readVersion(in);
        if (version != VERSION && version != VERSION_WITHOUT_ADDRESSES) {
            throw CodecException.unknown("a snapshot of version", version);
        }
        return readImage(in, version);
    }

    /** Whether the bytes are an intact snapshot in storage format 1. */
    public static boolean isV1(byte[] bytes) {
        try {
            return readVersion(RecordReader.ofChecksummed(bytes)) == V1_VERSION;
        } catch (CodecException e) {
            return false;
        }
    }

    /** Decodes a snapshot in storage format 1. Only for upgrades, which must also convert the log and the journal. */
    public static ClusterImage decodeV1(byte[] bytes) {
        RecordReader in = RecordReader.ofChecksummed(bytes);
        int version = readVersion(in);
        if (version != V1_VERSION) {
            throw CodecException.unknown("with files of format 1, a snapshot of version", version);
        }
        return readImage(in, version);
    }

    private static int readVersion(RecordReader in) {
        if (in.getFixedInt() != MAGIC) {
            throw new CodecException("not a metadata image");
        }
        return in.getByte();
    }

    private static ClusterImage readImage(RecordReader in, int version) {
        try {
            ClusterImage image = readFields(in, version);
            in.expectEnd();
            return image;
        } catch (IllegalArgumentException e) {
            throw new CodecException("invalid value in a metadata image", e);
        }
    }

    private static ClusterImage readFields(RecordReader in, int version) {
        ClusterEdit edit = new ClusterEdit();
        edit.index = in.getVarint();
        edit.generation = in.getInt();
        edit.lastNodeNumber = in.getInt();
        edit.lastReplicaGeneration = version == V1_VERSION ? 0 : in.getVarint();
        edit.isFormed = in.getFlag();
        edit.definitions = version == V1_VERSION ? ImageCodec.readV1(in) : ImageCodec.read(in);
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            edit.put(readNode(in));
        }
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            edit.put(readPlacement(in));
        }
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            ExchangeName name = new ExchangeName(new VhostName(in.getText()), in.getText());
            edit.transientExchanges = edit.transientExchanges.plus(name, in.getVarint());
        }
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            edit.results = edit.results.plus(new NodeName(in.getText()), readClientResults(in));
        }
        if (version == V1_VERSION) {
            if (edit.index > 0) {
                V1MetadataRules.renumber(edit);
            }
            return edit.image();
        }
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            edit.tasks = edit.tasks.plus(
                    in.getText(), new TaskOwner(new NodeName(in.getText()), in.getVarint(), in.getVarint()));
        }
        for (int remaining = version == VERSION_WITHOUT_ADDRESSES ? 0 : in.getCount(); remaining > 0; remaining--) {
            edit.put(MemberAddress.parse(in.getText()));
        }
        return edit.image();
    }

    static void writeUuid(RecordWriter out, UUID id) {
        out.putFixedLong(id.getMostSignificantBits());
        out.putFixedLong(id.getLeastSignificantBits());
    }

    static UUID readUuid(RecordReader in) {
        return new UUID(in.getFixedLong(), in.getFixedLong());
    }

    private static void write(RecordWriter out, ClusterNode node) {
        out.putText(node.name().value());
        out.putVarint(node.number());
        writeUuid(out, node.storeId());
        out.putVarint(node.boot());
        out.putFlag(node.isLive());
        out.putFlag(node.isDraining());
        out.putFlag(node.isWitness());
        out.putVarint(node.upSince());
    }

    private static ClusterNode readNode(RecordReader in) {
        return new ClusterNode(
                new NodeName(in.getText()),
                in.getInt(),
                readUuid(in),
                in.getVarint(),
                in.getFlag(),
                in.getFlag(),
                NodeRole.ofFlag(in.getFlag()),
                in.getVarint());
    }

    private static void write(RecordWriter out, QueuePlacement placement) {
        out.putText(placement.queue().vhost().value());
        out.putText(placement.queue().value());
        out.putVarint(placement.incarnation());
        out.putVarint(placement.epoch());
        NodeName leader = placement.leader();
        out.putOptionalText(leader == null ? null : leader.value());
        out.putVarint(placement.version());
        out.putFlag(placement.isOpened());
        out.putVarint(placement.lossyEpoch());
        out.putFlag(placement.isStopped());
        out.putVarint(placement.replicas().size());
        for (Replica replica : placement.replicas()) {
            out.putText(replica.node().value());
            out.putVarint(replica.generation());
            out.putVarint(replica.leftAt());
            out.putFlag(replica.isInSync());
            out.putByte(replica.isEligible() ? ELIGIBLE : replica.isHolder() ? HOLDER : 0);
            out.putByte(replica.isRedundant() ? REDUNDANT : replica.isAbandoned() ? ABANDONED : 0);
        }
    }

    private static QueuePlacement readPlacement(RecordReader in) {
        QueueName queue = new QueueName(new VhostName(in.getSharedText()), in.getSharedText());
        long incarnation = in.getVarint();
        long epoch = in.getVarint();
        String leader = in.getOptionalText();
        long version = in.getVarint();
        boolean isOpened = in.getFlag();
        long lossyEpoch = in.getVarint();
        boolean isStopped = in.getFlag();
        List<Replica> replicas = new ArrayList<>();
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            replicas.add(readReplica(in));
        }
        return new QueuePlacement(
                queue,
                incarnation,
                epoch,
                leader == null ? null : new NodeName(leader),
                version,
                isOpened,
                lossyEpoch,
                isStopped,
                List.copyOf(replicas));
    }

    private static Replica readReplica(RecordReader in) {
        NodeName node = new NodeName(in.getSharedText());
        long generation = in.getVarint();
        long leftAt = in.getVarint();
        boolean isInSync = in.getFlag();
        int holding = in.getByte();
        int abandonment = in.getByte();
        if (holding > ELIGIBLE || abandonment > REDUNDANT) {
            throw CodecException.unknown("a replica with state", Math.max(holding, abandonment));
        }
        return new Replica(
                node,
                generation,
                leftAt,
                isInSync,
                holding == HOLDER,
                holding == ELIGIBLE,
                abandonment != 0,
                abandonment == REDUNDANT);
    }

    private static void write(RecordWriter out, NodeName node, ClientResults client) {
        out.putText(node.value());
        writeUuid(out, client.storeId());
        out.putVarint(client.boot());
        out.putVarint(client.floor());
        out.putVarint(client.byNumber().size());
        client.byNumber().forEach((number, outcome) -> {
            out.putVarint(number);
            writeOutcome(out, outcome);
        });
    }

    private static ClientResults readClientResults(RecordReader in) {
        UUID storeId = readUuid(in);
        long boot = in.getVarint();
        long floor = in.getVarint();
        TreePMap<Long, Outcome> byNumber = TreePMap.empty();
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            byNumber = byNumber.plus(in.getVarint(), readOutcome(in));
        }
        return new ClientResults(storeId, boot, floor, byNumber);
    }

    /** Writes a command's outcome, for a snapshot or for the response to a proposal. */
    static void writeOutcome(RecordWriter out, Outcome outcome) {
        out.putByte(outcome.kind().ordinal());
        Refusal refusal = outcome.refusal();
        if (refusal != null) {
            out.putByte(refusal.kind().ordinal());
            out.putText(refusal.reason());
        }
    }

    static Outcome readOutcome(RecordReader in) {
        return switch (in.getEnum(Outcome.Kind.values())) {
            case CREATED -> Outcome.CREATED;
            case UPDATED -> Outcome.UPDATED;
            case UNCHANGED -> Outcome.UNCHANGED;
            case DELETED -> Outcome.DELETED;
            case REFUSED -> Outcome.refused(in.getEnum(RefusalKind.values()), in.getText());
        };
    }
}
