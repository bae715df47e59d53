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
 * The bytes of log entries: a version, the proposal's id, a tag, the fields of the command, CRC-32C. A tag is never
 * reused, and the fields of a tag never change. A command with other fields gets a new tag.
 */
public final class CommandCodec {
    private static final int VERSION = 1;

    /** In place of the version: an entry with several proposals. */
    private static final int GROUP = 2;

    private static final Map<Integer, Layout<?>> BY_TAG = new HashMap<>();
    private static final Map<Class<?>, Layout<?>> BY_CLASS = new HashMap<>();

    static {
        cluster();
        tasks();
        members();
        leadership();
        evictions();
        placement();
    }

    private CommandCodec() {}

    /** A command and the id of its proposal. */
    public record Proposal(ProposalId op, ClusterCommand command) {}

    private record Layout<C>(
            int tag, BiConsumer<RecordWriter, C> write, Function<RecordReader, ? extends ClusterCommand> read) {}

    public static byte[] encode(Proposal proposal) {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        ProposalId op = proposal.op();
        out.putText(op.node().value());
        SnapshotCodec.writeUuid(out, op.storeId());
        out.putVar(op.boot());
        out.putVar(op.number());
        out.putVar(op.floor());
        write(out, proposal.command());
        return out.sealed();
    }

    /**
     * Encodes a proposal, and reads it back. An entry that no node can read would stop all of them at every start.
     *
     * @throws CodecException when the command has a value that cannot be written or read
     */
    @SuppressWarnings("IllegalCatch") // the values come from users
    public static byte[] encodeReadable(Proposal proposal) {
        try {
            byte[] bytes = encode(proposal);
            decode(bytes);
            return bytes;
        } catch (RuntimeException e) {
            Throwable first = e;
            while (first.getCause() != null) {
                first = first.getCause();
            }
            throw new CodecException(String.valueOf(first.getMessage()), e);
        }
    }

    /** One entry for proposals that {@link #encode} has written. */
    public static byte[] group(List<byte[]> proposals) {
        if (proposals.size() == 1) {
            return proposals.get(0);
        }
        RecordWriter out = new RecordWriter();
        out.putByte(GROUP);
        out.putList(proposals, RecordWriter::putBytes);
        return out.sealed();
    }

    /** The proposals of an entry that is not empty. @throws CodecException when it is not of {@link #group} */
    public static List<Proposal> ungroup(byte[] entry) {
        if (entry[0] != GROUP) {
            return List.of(decode(entry));
        }
        RecordReader in = RecordReader.ofSealed(entry);
        in.getByte();
        List<Proposal> proposals = in.getList(each -> decode(each.getBytes()));
        in.expectEnd();
        return proposals;
    }

    /** @throws CodecException when the bytes are not a log entry of this version */
    public static Proposal decode(byte[] bytes) {
        return decode(bytes, CommandCodec::read);
    }

    /** @throws CodecException when the bytes are not a log entry that release 0.1.0 can have written */
    public static Proposal decodeFormatOne(byte[] bytes) {
        return decode(bytes, in -> {
            int tag = in.getByte();
            if (tag > 29 || (tag > 9 && tag < 20)) {
                throw CodecException.unknown("beside files of format 1, a command with tag", tag);
            }
            return tag == 1 ? new Define(ChangeCodec.readFormatOne(in)) : read(in, tag);
        });
    }

    private static Proposal decode(byte[] bytes, Function<RecordReader, ClusterCommand> command) {
        RecordReader in = RecordReader.ofSealed(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw CodecException.unknown("a command of version", version);
        }
        try {
            ProposalId op = new ProposalId(node(in), SnapshotCodec.uuid(in), in.getVar(), in.getVar(), in.getVar());
            Proposal proposal = new Proposal(op, command.apply(in));
            in.expectEnd();
            return proposal;
        } catch (IllegalArgumentException e) {
            throw new CodecException("invalid value in a metadata command", e);
        }
    }

    private static void write(RecordWriter out, ClusterCommand command) {
        @SuppressWarnings("unchecked") // the table maps each class to the layout of its own commands
        Layout<ClusterCommand> form = (Layout<ClusterCommand>) Objects.requireNonNull(BY_CLASS.get(command.getClass()));
        out.putByte(form.tag);
        form.write.accept(out, command);
    }

    private static ClusterCommand read(RecordReader in) {
        return read(in, in.getByte());
    }

    private static ClusterCommand read(RecordReader in, int tag) {
        Layout<?> form = BY_TAG.get(tag);
        if (form == null) {
            throw CodecException.unknown("a command with tag", tag);
        }
        return form.read.apply(in);
    }

    private static <C extends ClusterCommand> void form(
            int tag, Class<C> type, BiConsumer<RecordWriter, C> write, Function<RecordReader, C> read) {
        Layout<C> form = new Layout<>(tag, write, read);
        BY_TAG.put(tag, form);
        BY_CLASS.put(type, form);
    }

    private static void cluster() {
        form(1, Define.class, (out, c) -> ChangeCodec.write(out, c.change()), in -> new Define(ChangeCodec.read(in)));
        form(
                2,
                Declare.class,
                (out, c) -> {
                    ChangeCodec.write(out, c.change());
                    out.putList(c.replicas(), (to, each) -> to.putText(each.value()));
                },
                CommandCodec::declare);
        form(
                3,
                Form.class,
                (out, c) -> out.putList(c.changes(), ChangeCodec::write),
                in -> new Form(in.getList(ChangeCodec::read)));
        form(4, NodeUp.class, CommandCodec::writeUp, CommandCodec::up);
        form(
                15,
                ClusterCommand.NodeBack.class,
                (out, c) -> {
                    writeUp(out, c.up());
                    out.putList(
                            new TreeMap<>(c.replicas()).entrySet(),
                            (to, each) -> numbers(to, each.getKey(), each.getValue()));
                },
                in -> new ClusterCommand.NodeBack(
                        up(in),
                        in.getList(from -> Map.entry(from.getVar(), from.getVar())).stream()
                                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
        form(
                16,
                ClusterCommand.DeleteTransientExchanges.class,
                (out, c) -> out.putList(
                        new TreeMap<>(c.exitedBoots()).entrySet(),
                        (to, each) -> nodeBoot(to, each.getKey(), each.getValue())),
                in -> new ClusterCommand.DeleteTransientExchanges(
                        in.getList(from -> Map.entry(node(from), from.getVar())).stream()
                                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
        form(
                5,
                NodeDown.class,
                (out, c) -> nodeBoot(out, c.node(), c.boot()),
                in -> new NodeDown(node(in), in.getVar()));
        form(
                6,
                NodeLeaving.class,
                (out, c) -> nodeBoot(out, c.node(), c.boot()),
                in -> new NodeLeaving(node(in), in.getVar()));
        form(
                7,
                SetDraining.class,
                (out, c) -> {
                    out.putText(c.node().value());
                    out.putFlag(c.isDraining());
                },
                in -> new SetDraining(node(in), in.getFlag()));
        form(8, ForgetNode.class, (out, c) -> out.putText(c.node().value()), in -> new ForgetNode(node(in)));
        form(9, RaiseGeneration.class, (out, c) -> out.putVar(c.generation()), in -> new RaiseGeneration(in.getInt()));
        form(99, OfFormatOne.class, (out, c) -> write(out, c.command()), in -> new OfFormatOne(read(in)));
    }

    private static void members() {
        form(
                12,
                PutAddress.class,
                (out, c) -> {
                    out.putText(c.own().toString());
                    out.putList(c.founders(), (to, each) -> to.putText(each.toString()));
                },
                in -> new PutAddress(
                        MemberAddress.parse(in.getText()), in.getList(from -> MemberAddress.parse(from.getText()))));
        form(13, LeaveCluster.class, (out, c) -> out.putText(c.node().value()), in -> new LeaveCluster(node(in)));
        form(
                14,
                RenameNode.class,
                (out, c) -> {
                    out.putText(c.from().value());
                    out.putText(c.to().value());
                },
                in -> new RenameNode(node(in), node(in)));
    }

    private static void tasks() {
        form(
                10,
                TakeTask.class,
                (out, c) -> {
                    out.putText(c.task());
                    nodeBoot(out, c.node(), c.boot());
                },
                in -> new TakeTask(in.getText(), node(in), in.getVar()));
        form(
                11,
                LeaveTask.class,
                (out, c) -> {
                    out.putText(c.task());
                    nodeBoot(out, c.node(), c.boot());
                },
                in -> new LeaveTask(in.getText(), node(in), in.getVar()));
    }

    private static void leadership() {
        form(
                20,
                Open.class,
                (out, c) -> out.putList(c.steps(), (to, s) -> numbers(to, s.incarnation(), s.epoch())),
                in -> new Open(in.getList(from -> new Open.Step(from.getVar(), from.getVar()))));
        form(
                21,
                Join.class,
                (out, c) -> out.putList(c.steps(), (to, s) -> {
                    to.putVar(s.incarnation());
                    to.putText(s.node().value());
                    numbers(to, s.epoch(), s.version(), s.boot(), s.generation());
                }),
                in -> new Join(in.getList(from -> new Join.Step(
                        from.getVar(), node(from), from.getVar(), from.getVar(), from.getVar(), from.getVar()))));
        form(
                22,
                Shrink.class,
                (out, c) -> out.putList(c.steps(), (to, s) -> step(to, s.incarnation(), s.node(), s.epoch())),
                in -> new Shrink(in.getList(from -> new Shrink.Step(from.getVar(), node(from), from.getVar()))));
        form(
                23,
                Move.class,
                (out, c) ->
                        out.putList(c.steps(), (to, s) -> step(to, s.incarnation(), s.to(), s.epoch(), s.version())),
                in -> new Move(
                        in.getList(from -> new Move.Step(from.getVar(), node(from), from.getVar(), from.getVar()))));
        form(
                24,
                MergeDone.class,
                (out, c) ->
                        out.putList(c.steps(), (to, s) -> step(to, s.incarnation(), s.node(), s.epoch(), s.version())),
                in -> new MergeDone(in.getList(
                        from -> new MergeDone.Step(from.getVar(), node(from), from.getVar(), from.getVar()))));
    }

    private static void evictions() {
        form(
                40,
                ClusterCommand.Evict.class,
                (out, c) -> {
                    nodeBoot(out, c.node(), c.boot());
                    out.putText(c.leader().value());
                },
                in -> new ClusterCommand.Evict(node(in), in.getVar(), node(in)));
        form(
                41,
                ClusterCommand.TakeOver.class,
                (out, c) -> nodeBoot(out, c.node(), c.boot()),
                in -> new ClusterCommand.TakeOver(node(in), in.getVar()));
    }

    private static void placement() {
        form(
                25,
                AddReplica.class,
                (out, c) -> out.putList(c.steps(), (to, s) -> step(to, s.incarnation(), s.node(), s.version())),
                in -> new AddReplica(
                        in.getList(from -> new AddReplica.Step(from.getVar(), node(from), from.getVar()))));
        form(
                26,
                RemoveReplica.class,
                (out, c) -> out.putList(c.steps(), (to, s) -> {
                    step(to, s.incarnation(), s.node(), s.version());
                    to.putFlag(s.isForced());
                }),
                in -> new RemoveReplica(in.getList(
                        from -> new RemoveReplica.Step(from.getVar(), node(from), from.getVar(), from.getFlag()))));
        form(
                27,
                Delete.class,
                (out, c) -> out.putList(c.incarnations(), RecordWriter::putVar),
                in -> new Delete(in.getList(RecordReader::getVar)));
        form(28, ForceLeader.class, (out, c) -> out.putVar(c.incarnation()), in -> new ForceLeader(in.getVar()));
        form(
                29,
                Expire.class,
                (out, c) -> out.putList(c.steps(), (to, s) -> numbers(to, s.incarnation(), s.epoch())),
                in -> new Expire(in.getList(from -> new Expire.Step(from.getVar(), from.getVar()))));
        form(
                30,
                Rebuild.class,
                (out, c) -> out.putList(
                        c.steps(), (to, s) -> step(to, s.incarnation(), s.node(), s.epoch(), s.generation())),
                in -> new Rebuild(
                        in.getList(from -> new Rebuild.Step(from.getVar(), node(from), from.getVar(), from.getVar()))));
    }

    private static void writeUp(RecordWriter out, NodeUp command) {
        out.putText(command.node().value());
        out.putVar(command.boot());
        SnapshotCodec.writeUuid(out, command.storeId());
        out.putFlag(command.role() == NodeRole.WITNESS);
        out.putList(command.damaged().stream().sorted().toList(), RecordWriter::putVar);
    }

    private static NodeUp up(RecordReader in) {
        return new NodeUp(
                node(in),
                in.getVar(),
                SnapshotCodec.uuid(in),
                NodeRole.ofFlag(in.getFlag()),
                new LinkedHashSet<>(in.getList(RecordReader::getVar)));
    }

    private static Declare declare(RecordReader in) {
        if (ChangeCodec.read(in) instanceof DefinitionChange.DeclareQueue change) {
            return new Declare(change, in.getList(CommandCodec::node));
        }
        throw new CodecException("a declaration of something else than a queue");
    }

    private static void nodeBoot(RecordWriter out, NodeName node, long boot) {
        out.putText(node.value());
        out.putVar(boot);
    }

    private static void step(RecordWriter out, long incarnation, NodeName node, long... rest) {
        out.putVar(incarnation);
        out.putText(node.value());
        numbers(out, rest);
    }

    private static void numbers(RecordWriter out, long... numbers) {
        for (long each : numbers) {
            out.putVar(each);
        }
    }

    private static NodeName node(RecordReader in) {
        return new NodeName(in.getText());
    }
}
