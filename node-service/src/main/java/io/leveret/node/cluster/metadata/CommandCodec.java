package io.leveret.node.cluster.metadata;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.node.broker.definitions.ChangeCodec;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.ClusterCommand.AddReplica;
import io.leveret.node.cluster.metadata.ClusterCommand.Declare;
import io.leveret.node.cluster.metadata.ClusterCommand.Define;
import io.leveret.node.cluster.metadata.ClusterCommand.Delete;
import io.leveret.node.cluster.metadata.ClusterCommand.Expire;
import io.leveret.node.cluster.metadata.ClusterCommand.ForceLeader;
import io.leveret.node.cluster.metadata.ClusterCommand.ForgetNode;
import io.leveret.node.cluster.metadata.ClusterCommand.Form;
import io.leveret.node.cluster.metadata.ClusterCommand.Join;
import io.leveret.node.cluster.metadata.ClusterCommand.LeaveCluster;
import io.leveret.node.cluster.metadata.ClusterCommand.LeaveTask;
import io.leveret.node.cluster.metadata.ClusterCommand.MergeDone;
import io.leveret.node.cluster.metadata.ClusterCommand.Move;
import io.leveret.node.cluster.metadata.ClusterCommand.NodeDown;
import io.leveret.node.cluster.metadata.ClusterCommand.NodeLeaving;
import io.leveret.node.cluster.metadata.ClusterCommand.NodeUp;
import io.leveret.node.cluster.metadata.ClusterCommand.OfFormatOne;
import io.leveret.node.cluster.metadata.ClusterCommand.Open;
import io.leveret.node.cluster.metadata.ClusterCommand.PutAddress;
import io.leveret.node.cluster.metadata.ClusterCommand.RaiseGeneration;
import io.leveret.node.cluster.metadata.ClusterCommand.Rebuild;
import io.leveret.node.cluster.metadata.ClusterCommand.RemoveReplica;
import io.leveret.node.cluster.metadata.ClusterCommand.RenameNode;
import io.leveret.node.cluster.metadata.ClusterCommand.SetDraining;
import io.leveret.node.cluster.metadata.ClusterCommand.SetSuccessor;
import io.leveret.node.cluster.metadata.ClusterCommand.Shrink;
import io.leveret.node.cluster.metadata.ClusterCommand.TakeTask;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Encodes log entries as version, proposal id, tag, command fields and CRC-32C. Tags are never reused, and the fields
 * of a tag never change: a command with different fields gets a new tag.
 */
public final class CommandCodec {
    private static final int VERSION = 1;

    /** Written in place of the version to mark an entry with several proposals. */
    private static final int GROUP_MARKER = 2;

    private static final Map<Integer, Layout<?>> BY_TAG = new HashMap<>();
    private static final Map<Class<?>, Layout<?>> BY_CLASS = new HashMap<>();

    static {
        registerDefinitionCommands();
        registerClusterCommands();
        registerTaskCommands();
        registerMemberCommands();
        registerLeadershipCommands();
        registerEvictionCommands();
        registerPlacementCommands();
    }

    private CommandCodec() {}

    /** A command and the id of its proposal. */
    public record Proposal(ProposalId proposalId, ClusterCommand command) {}

    private record Layout<C>(
            int tag, BiConsumer<RecordWriter, C> encoder, Function<RecordReader, ? extends ClusterCommand> decoder) {}

    public static byte[] encode(Proposal proposal) {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        ProposalId id = proposal.proposalId();
        out.putText(id.node().value());
        SnapshotCodec.writeUuid(out, id.storeId());
        out.putVarint(id.boot());
        out.putVarint(id.number());
        out.putVarint(id.floor());
        write(out, proposal.command());
        return out.finishWithChecksum();
    }

    /**
     * Encodes a proposal and verifies that it can be decoded. An unreadable entry would stop every node on every
     * restart.
     *
     * @throws CodecException if the command contains a value that cannot be encoded or decoded
     */
    @SuppressWarnings("IllegalCatch") // the values come from users
    public static byte[] encodeAndVerify(Proposal proposal) {
        try {
            byte[] bytes = encode(proposal);
            decode(bytes);
            return bytes;
        } catch (RuntimeException e) {
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            throw new CodecException(String.valueOf(cause.getMessage()), e);
        }
    }

    /** Combines proposals encoded by {@link #encode} into one entry. */
    public static byte[] group(List<byte[]> proposals) {
        if (proposals.size() == 1) {
            return proposals.get(0);
        }
        RecordWriter out = new RecordWriter();
        out.putByte(GROUP_MARKER);
        out.putList(proposals, RecordWriter::putBytes);
        return out.finishWithChecksum();
    }

    /** Decodes the proposals of a non-empty log entry, or throws {@link CodecException} if it is malformed. */
    public static List<Proposal> ungroup(byte[] entry) {
        if (entry[0] != GROUP_MARKER) {
            return List.of(decode(entry));
        }
        RecordReader in = RecordReader.ofChecksummed(entry);
        in.getByte();
        List<Proposal> proposals = in.getList(reader -> decode(reader.getBytes()));
        in.expectEnd();
        return proposals;
    }

    /** @throws CodecException if the bytes are not a log entry of this version */
    public static Proposal decode(byte[] bytes) {
        return decode(bytes, CommandCodec::read);
    }

    /** @throws CodecException if the bytes are not a log entry that release 0.1.0 could have written */
    public static Proposal decodeV1(byte[] bytes) {
        return decode(bytes, in -> {
            int tag = in.getByte();
            if (tag > 29 || (tag > 9 && tag < 20)) {
                throw CodecException.unknown("with files of format 1, a command with tag", tag);
            }
            return tag == 1 ? new Define(ChangeCodec.readV1(in)) : read(in, tag);
        });
    }

    private static Proposal decode(byte[] bytes, Function<RecordReader, ClusterCommand> parser) {
        RecordReader in = RecordReader.ofChecksummed(bytes);
        in.expectVersion("a command of version", VERSION);
        try {
            ProposalId id = new ProposalId(
                    readNode(in), SnapshotCodec.readUuid(in), in.getVarint(), in.getVarint(), in.getVarint());
            Proposal proposal = new Proposal(id, parser.apply(in));
            in.expectEnd();
            return proposal;
        } catch (IllegalArgumentException e) {
            throw new CodecException("invalid value in a metadata command", e);
        }
    }

    private static void write(RecordWriter out, ClusterCommand command) {
        @SuppressWarnings("unchecked") // the table maps each class to the layout of its own commands
        Layout<ClusterCommand> layout =
                (Layout<ClusterCommand>) Objects.requireNonNull(BY_CLASS.get(command.getClass()));
        out.putByte(layout.tag);
        layout.encoder.accept(out, command);
    }

    private static ClusterCommand read(RecordReader in) {
        return read(in, in.getByte());
    }

    private static ClusterCommand read(RecordReader in, int tag) {
        Layout<?> layout = BY_TAG.get(tag);
        if (layout == null) {
            throw CodecException.unknown("a command with tag", tag);
        }
        return layout.decoder.apply(in);
    }

    private static <C extends ClusterCommand> void register(
            int tag, Class<C> type, BiConsumer<RecordWriter, C> encoder, Function<RecordReader, C> decoder) {
        Layout<C> layout = new Layout<>(tag, encoder, decoder);
        BY_TAG.put(tag, layout);
        BY_CLASS.put(type, layout);
    }

    private static void registerDefinitionCommands() {
        register(
                1,
                Define.class,
                (out, c) -> ChangeCodec.write(out, c.change()),
                in -> new Define(ChangeCodec.read(in)));
        register(
                2,
                Declare.class,
                (out, c) -> {
                    ChangeCodec.write(out, c.change());
                    out.putList(c.replicas(), (writer, node) -> writer.putText(node.value()));
                },
                CommandCodec::readDeclare);
        register(
                3,
                Form.class,
                (out, c) -> out.putList(c.changes(), ChangeCodec::write),
                in -> new Form(in.getList(ChangeCodec::read)));
        register(
                32,
                ClusterCommand.DeleteChecked.class,
                (out, c) -> {
                    writeNumbers(out, c.incarnation(), c.epoch());
                    out.putFlag(c.ifEmpty());
                },
                in -> new ClusterCommand.DeleteChecked(in.getVarint(), in.getVarint(), in.getFlag()));
        register(
                33,
                ClusterCommand.DeclareAll.class,
                (out, c) -> out.putList(c.steps(), CommandCodec::write),
                in -> new ClusterCommand.DeclareAll(in.getList(CommandCodec::read)));
    }

    private static void registerClusterCommands() {
        register(4, NodeUp.class, CommandCodec::writeNodeUp, CommandCodec::readNodeUp);
        register(
                15,
                ClusterCommand.NodeBack.class,
                (out, c) -> {
                    writeNodeUp(out, c.up());
                    out.putList(
                            new TreeMap<>(c.replicas()).entrySet(),
                            (writer, entry) -> writeNumbers(writer, entry.getKey(), entry.getValue()));
                },
                in -> new ClusterCommand.NodeBack(
                        readNodeUp(in),
                        in.getList(reader -> Map.entry(reader.getVarint(), reader.getVarint())).stream()
                                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
        register(
                16,
                ClusterCommand.DeleteTransientExchanges.class,
                (out, c) -> out.putList(
                        new TreeMap<>(c.exitedBoots()).entrySet(),
                        (writer, entry) -> writeNodeAndBoot(writer, entry.getKey(), entry.getValue())),
                in -> new ClusterCommand.DeleteTransientExchanges(
                        in.getList(reader -> Map.entry(readNode(reader), reader.getVarint())).stream()
                                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
        register(
                5,
                NodeDown.class,
                (out, c) -> writeNodeAndBoot(out, c.node(), c.boot()),
                in -> new NodeDown(readNode(in), in.getVarint()));
        register(
                6,
                NodeLeaving.class,
                (out, c) -> writeNodeAndBoot(out, c.node(), c.boot()),
                in -> new NodeLeaving(readNode(in), in.getVarint()));
        register(
                7,
                SetDraining.class,
                (out, c) -> {
                    out.putText(c.node().value());
                    out.putFlag(c.isDraining());
                },
                in -> new SetDraining(readNode(in), in.getFlag()));
        register(8, ForgetNode.class, (out, c) -> out.putText(c.node().value()), in -> new ForgetNode(readNode(in)));
        register(
                9,
                RaiseGeneration.class,
                (out, c) -> out.putVarint(c.generation()),
                in -> new RaiseGeneration(in.getInt()));
        register(99, OfFormatOne.class, (out, c) -> write(out, c.command()), in -> new OfFormatOne(read(in)));
    }

    private static void registerMemberCommands() {
        register(
                12,
                PutAddress.class,
                (out, c) -> {
                    out.putText(c.address().toString());
                    out.putList(c.founders(), (writer, address) -> writer.putText(address.toString()));
                },
                in -> new PutAddress(
                        MemberAddress.parse(in.getText()),
                        in.getList(reader -> MemberAddress.parse(reader.getText()))));
        register(
                13,
                LeaveCluster.class,
                (out, c) -> out.putText(c.node().value()),
                in -> new LeaveCluster(readNode(in)));
        register(
                19,
                ClusterCommand.ForgetUnchanged.class,
                (out, c) -> {
                    out.putText(c.node().value());
                    out.putFixedLong(c.fingerprint());
                },
                in -> new ClusterCommand.ForgetUnchanged(readNode(in), in.getFixedLong()));
        register(
                14,
                RenameNode.class,
                (out, c) -> {
                    out.putText(c.from().value());
                    out.putText(c.to().value());
                },
                in -> new RenameNode(readNode(in), readNode(in)));
    }

    private static void registerTaskCommands() {
        register(
                10,
                TakeTask.class,
                (out, c) -> {
                    out.putText(c.task());
                    writeNodeAndBoot(out, c.node(), c.boot());
                },
                in -> new TakeTask(in.getText(), readNode(in), in.getVarint()));
        register(
                11,
                LeaveTask.class,
                (out, c) -> {
                    out.putText(c.task());
                    writeNodeAndBoot(out, c.node(), c.boot());
                },
                in -> new LeaveTask(in.getText(), readNode(in), in.getVarint()));
    }

    private static void registerLeadershipCommands() {
        register(
                20,
                Open.class,
                (out, c) -> out.putList(c.steps(), (writer, s) -> writeNumbers(writer, s.incarnation(), s.epoch())),
                in -> new Open(in.getList(reader -> new Open.Step(reader.getVarint(), reader.getVarint()))));
        register(
                21,
                Join.class,
                (out, c) -> out.putList(c.steps(), (writer, s) -> {
                    writer.putVarint(s.incarnation());
                    writer.putText(s.node().value());
                    writeNumbers(writer, s.epoch(), s.version(), s.boot(), s.generation());
                }),
                in -> new Join(in.getList(reader -> new Join.Step(
                        reader.getVarint(),
                        readNode(reader),
                        reader.getVarint(),
                        reader.getVarint(),
                        reader.getVarint(),
                        reader.getVarint()))));
        register(
                22,
                Shrink.class,
                (out, c) ->
                        out.putList(c.steps(), (writer, s) -> writeStep(writer, s.incarnation(), s.node(), s.epoch())),
                in -> new Shrink(in.getList(
                        reader -> new Shrink.Step(reader.getVarint(), readNode(reader), reader.getVarint()))));
        register(
                23,
                Move.class,
                (out, c) -> out.putList(
                        c.steps(), (writer, s) -> writeStep(writer, s.incarnation(), s.to(), s.epoch(), s.version())),
                in -> new Move(in.getList(reader ->
                        new Move.Step(reader.getVarint(), readNode(reader), reader.getVarint(), reader.getVarint()))));
        register(
                24,
                MergeDone.class,
                (out, c) -> out.putList(
                        c.steps(), (writer, s) -> writeStep(writer, s.incarnation(), s.node(), s.epoch(), s.version())),
                in -> new MergeDone(in.getList(reader -> new MergeDone.Step(
                        reader.getVarint(), readNode(reader), reader.getVarint(), reader.getVarint()))));
    }

    private static void registerEvictionCommands() {
        register(
                42,
                ClusterCommand.Release.class,
                (out, c) -> out.putList(c.steps(), (writer, s) -> {
                    writeNumbers(writer, s.incarnation(), s.epoch(), s.version());
                    writer.putFlag(s.isConfirming());
                }),
                in -> new ClusterCommand.Release(in.getList(reader -> new ClusterCommand.Release.Step(
                        reader.getVarint(), reader.getVarint(), reader.getVarint(), reader.getFlag()))));
        register(
                40,
                ClusterCommand.Evict.class,
                (out, c) -> {
                    writeNodeAndBoot(out, c.node(), c.boot());
                    out.putText(c.leader().value());
                },
                in -> new ClusterCommand.Evict(readNode(in), in.getVarint(), readNode(in)));
        register(
                41,
                ClusterCommand.TakeOver.class,
                (out, c) -> writeNodeAndBoot(out, c.node(), c.boot()),
                in -> new ClusterCommand.TakeOver(readNode(in), in.getVarint()));
    }

    private static void registerPlacementCommands() {
        register(
                25,
                AddReplica.class,
                (out, c) -> out.putList(
                        c.steps(), (writer, s) -> writeStep(writer, s.incarnation(), s.node(), s.version())),
                in -> new AddReplica(in.getList(
                        reader -> new AddReplica.Step(reader.getVarint(), readNode(reader), reader.getVarint()))));
        register(
                26,
                RemoveReplica.class,
                (out, c) -> out.putList(c.steps(), (writer, s) -> {
                    writeStep(writer, s.incarnation(), s.node(), s.version());
                    writer.putFlag(s.isForced());
                }),
                in -> new RemoveReplica(in.getList(reader -> new RemoveReplica.Step(
                        reader.getVarint(), readNode(reader), reader.getVarint(), reader.getFlag()))));
        register(
                34,
                SetSuccessor.class,
                (out, c) ->
                        out.putList(c.steps(), (writer, s) -> writeStep(writer, s.incarnation(), s.node(), s.epoch())),
                in -> new SetSuccessor(in.getList(
                        reader -> new SetSuccessor.Step(reader.getVarint(), readNode(reader), reader.getVarint()))));
        register(
                31,
                ClusterCommand.ChangeMember.class,
                (out, c) -> {
                    out.putVarint(c.incarnation());
                    out.putText(c.node().value());
                    out.putFlag(c.isAdded());
                },
                in -> new ClusterCommand.ChangeMember(in.getVarint(), readNode(in), in.getFlag()));
        register(
                27,
                Delete.class,
                (out, c) -> out.putList(c.incarnations(), RecordWriter::putVarint),
                in -> new Delete(in.getList(RecordReader::getVarint)));
        register(
                28,
                ForceLeader.class,
                (out, c) -> out.putVarint(c.incarnation()),
                in -> new ForceLeader(in.getVarint()));
        register(
                29,
                Expire.class,
                (out, c) -> out.putList(c.steps(), (writer, s) -> writeNumbers(writer, s.incarnation(), s.epoch())),
                in -> new Expire(in.getList(reader -> new Expire.Step(reader.getVarint(), reader.getVarint()))));
        register(
                30,
                Rebuild.class,
                (out, c) -> out.putList(
                        c.steps(),
                        (writer, s) -> writeStep(writer, s.incarnation(), s.node(), s.epoch(), s.generation())),
                in -> new Rebuild(in.getList(reader -> new Rebuild.Step(
                        reader.getVarint(), readNode(reader), reader.getVarint(), reader.getVarint()))));
    }

    private static void writeNodeUp(RecordWriter out, NodeUp command) {
        out.putText(command.node().value());
        out.putVarint(command.boot());
        SnapshotCodec.writeUuid(out, command.storeId());
        out.putFlag(command.role() == NodeRole.WITNESS);
        out.putList(command.corruptQueues().stream().sorted().toList(), RecordWriter::putVarint);
    }

    private static NodeUp readNodeUp(RecordReader in) {
        return new NodeUp(
                readNode(in),
                in.getVarint(),
                SnapshotCodec.readUuid(in),
                NodeRole.ofFlag(in.getFlag()),
                new LinkedHashSet<>(in.getList(RecordReader::getVarint)));
    }

    private static Declare readDeclare(RecordReader in) {
        if (ChangeCodec.read(in) instanceof DefinitionChange.DeclareQueue change) {
            return new Declare(change, in.getList(CommandCodec::readNode));
        }
        throw new CodecException("a declaration of something else than a queue");
    }

    private static void writeNodeAndBoot(RecordWriter out, NodeName node, long boot) {
        out.putText(node.value());
        out.putVarint(boot);
    }

    private static void writeStep(RecordWriter out, long incarnation, NodeName node, long... rest) {
        out.putVarint(incarnation);
        out.putText(node.value());
        writeNumbers(out, rest);
    }

    private static void writeNumbers(RecordWriter out, long... numbers) {
        for (long number : numbers) {
            out.putVarint(number);
        }
    }

    private static NodeName readNode(RecordReader in) {
        return new NodeName(in.getSharedText());
    }
}
