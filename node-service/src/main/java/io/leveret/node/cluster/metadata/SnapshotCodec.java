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

/** The bytes of a whole image, for snapshots: magic, version, fields, CRC-32C. Equal images have equal bytes. */
public final class SnapshotCodec {
    /** "LVMI" */
    private static final int MAGIC = 0x4c564d49;

    private static final int VERSION = 4;
    private static final int VERSION_WITHOUT_ADDRESSES = 3;
    private static final int VERSION_OF_FORMAT_ONE = 1;

    private SnapshotCodec() {}

    public static byte[] encode(ClusterImage image) {
        RecordWriter out = new RecordWriter();
        out.putFixedInt(MAGIC);
        out.putByte(VERSION);
        out.putVar(image.index);
        out.putVar(image.generation);
        out.putVar(image.lastNumber);
        out.putVar(image.lastReplica);
        out.putFlag(image.isFormed);
        ImageCodec.write(out, image.definitions);
        out.putVar(image.nodes.size());
        image.nodes.values().forEach(node -> write(out, node));
        out.putVar(image.placements.size());
        image.placements.values().forEach(placement -> write(out, placement));
        out.putVar(image.transientExchanges.size());
        image.transientExchanges.forEach((name, declared) -> {
            out.putText(name.vhost().value());
            out.putText(name.value());
            out.putVar(declared);
        });
        out.putVar(image.results.size());
        image.results.forEach((node, client) -> write(out, node, client));
        out.putVar(image.tasks.size());
        image.tasks.forEach((task, owner) -> {
            out.putText(task);
            out.putText(owner.node().value());
            out.putVar(owner.boot());
            out.putVar(owner.since());
        });
        out.putVar(image.addresses.size());
        image.addresses.values().forEach(each -> out.putText(each.toString()));
        return out.sealed();
    }

    /** @throws CodecException when the bytes are not an image of a known version */
    public static ClusterImage decode(byte[] bytes) {
        RecordReader in = RecordReader.ofSealed(bytes);
        int version = version(in);
        if (version != VERSION && version != VERSION_WITHOUT_ADDRESSES) {
            throw CodecException.unknown("a snapshot of version", version);
        }
        return image(in, version);
    }

    /** Whether the bytes are an intact image of format 1. */
    public static boolean isFormatOne(byte[] bytes) {
        try {
            return version(RecordReader.ofSealed(bytes)) == VERSION_OF_FORMAT_ONE;
        } catch (CodecException e) {
            return false;
        }
    }

    /** Only a conversion may read these bytes, because the log and the journal beside them must change, too. */
    public static ClusterImage decodeFormatOne(byte[] bytes) {
        RecordReader in = RecordReader.ofSealed(bytes);
        int version = version(in);
        if (version != VERSION_OF_FORMAT_ONE) {
            throw CodecException.unknown("beside files of format 1, a snapshot of version", version);
        }
        return image(in, version);
    }

    private static int version(RecordReader in) {
        if (in.getFixedInt() != MAGIC) {
            throw new CodecException("not a metadata image");
        }
        return in.getByte();
    }

    private static ClusterImage image(RecordReader in, int version) {
        try {
            ClusterImage image = fields(in, version);
            in.expectEnd();
            return image;
        } catch (IllegalArgumentException e) {
            throw new CodecException("invalid value in a metadata image", e);
        }
    }

    private static ClusterImage fields(RecordReader in, int version) {
        ClusterEdit edit = new ClusterEdit();
        edit.index = in.getVar();
        edit.generation = in.getInt();
        edit.lastNumber = in.getInt();
        edit.lastReplica = version == VERSION_OF_FORMAT_ONE ? 0 : in.getVar();
        edit.isFormed = in.getFlag();
        edit.definitions = version == VERSION_OF_FORMAT_ONE ? ImageCodec.readFormatOne(in) : ImageCodec.read(in);
        for (int left = in.getCount(); left > 0; left--) {
            edit.put(node(in));
        }
        for (int left = in.getCount(); left > 0; left--) {
            edit.put(placement(in));
        }
        for (int left = in.getCount(); left > 0; left--) {
            ExchangeName name = new ExchangeName(new VhostName(in.getText()), in.getText());
            edit.transientExchanges = edit.transientExchanges.plus(name, in.getVar());
        }
        for (int left = in.getCount(); left > 0; left--) {
            edit.results = edit.results.plus(new NodeName(in.getText()), client(in));
        }
        if (version == VERSION_OF_FORMAT_ONE) {
            if (edit.index > 0) {
                V1MetadataRules.renumber(edit);
            }
            return edit.image();
        }
        for (int left = in.getCount(); left > 0; left--) {
            edit.tasks =
                    edit.tasks.plus(in.getText(), new TaskOwner(new NodeName(in.getText()), in.getVar(), in.getVar()));
        }
        for (int left = version == VERSION_WITHOUT_ADDRESSES ? 0 : in.getCount(); left > 0; left--) {
            edit.put(MemberAddress.parse(in.getText()));
        }
        return edit.image();
    }

    static void writeUuid(RecordWriter out, UUID id) {
        out.putFixedLong(id.getMostSignificantBits());
        out.putFixedLong(id.getLeastSignificantBits());
    }

    static UUID uuid(RecordReader in) {
        return new UUID(in.getFixedLong(), in.getFixedLong());
    }

    private static void write(RecordWriter out, ClusterNode node) {
        out.putText(node.name().value());
        out.putVar(node.number());
        writeUuid(out, node.storeId());
        out.putVar(node.boot());
        out.putFlag(node.isLive());
        out.putFlag(node.isDraining());
        out.putFlag(node.isWitness());
        out.putVar(node.upSince());
    }

    private static ClusterNode node(RecordReader in) {
        return new ClusterNode(
                new NodeName(in.getText()),
                in.getInt(),
                uuid(in),
                in.getVar(),
                in.getFlag(),
                in.getFlag(),
                NodeRole.ofFlag(in.getFlag()),
                in.getVar());
    }

    private static void write(RecordWriter out, QueuePlacement placement) {
        out.putText(placement.queue().vhost().value());
        out.putText(placement.queue().value());
        out.putVar(placement.incarnation());
        out.putVar(placement.epoch());
        NodeName leader = placement.leader();
        out.putOptionalText(leader == null ? null : leader.value());
        out.putVar(placement.version());
        out.putFlag(placement.isOpened());
        out.putVar(placement.lossyEpoch());
        out.putFlag(placement.isStopped());
        out.putVar(placement.replicas().size());
        for (Replica each : placement.replicas()) {
            out.putText(each.node().value());
            out.putVar(each.generation());
            out.putVar(each.leftAt());
            out.putFlag(each.isInSync());
            out.putFlag(each.isHolder());
            out.putFlag(each.isAbandoned());
        }
    }

    private static QueuePlacement placement(RecordReader in) {
        QueueName queue = new QueueName(new VhostName(in.getText()), in.getText());
        long incarnation = in.getVar();
        long epoch = in.getVar();
        String leader = in.getOptionalText();
        long version = in.getVar();
        boolean isOpened = in.getFlag();
        long lossyEpoch = in.getVar();
        boolean isStopped = in.getFlag();
        List<Replica> replicas = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            replicas.add(new Replica(
                    new NodeName(in.getText()), in.getVar(), in.getVar(), in.getFlag(), in.getFlag(), in.getFlag()));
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

    private static void write(RecordWriter out, NodeName node, ClientResults client) {
        out.putText(node.value());
        writeUuid(out, client.storeId());
        out.putVar(client.boot());
        out.putVar(client.floor());
        out.putVar(client.byNumber().size());
        client.byNumber().forEach((number, outcome) -> {
            out.putVar(number);
            writeOutcome(out, outcome);
        });
    }

    private static ClientResults client(RecordReader in) {
        UUID storeId = uuid(in);
        long boot = in.getVar();
        long floor = in.getVar();
        TreePMap<Long, Outcome> byNumber = TreePMap.empty();
        for (int left = in.getCount(); left > 0; left--) {
            byNumber = byNumber.plus(in.getVar(), outcome(in));
        }
        return new ClientResults(storeId, boot, floor, byNumber);
    }

    /** Also used for the answer to a proposal. */
    static void writeOutcome(RecordWriter out, Outcome outcome) {
        out.putByte(outcome.kind().ordinal());
        Refusal refusal = outcome.refusal();
        if (refusal != null) {
            out.putByte(refusal.kind().ordinal());
            out.putText(refusal.reason());
        }
    }

    static Outcome outcome(RecordReader in) {
        return switch (in.getConstant(Outcome.Kind.values())) {
            case CREATED -> Outcome.CREATED;
            case UPDATED -> Outcome.UPDATED;
            case UNCHANGED -> Outcome.UNCHANGED;
            case DELETED -> Outcome.DELETED;
            case REFUSED -> Outcome.refused(in.getConstant(RefusalKind.values()), in.getText());
        };
    }
}
