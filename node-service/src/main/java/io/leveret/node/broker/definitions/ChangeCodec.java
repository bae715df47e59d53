package io.leveret.node.broker.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionChange.Bind;
import io.leveret.node.broker.definitions.DefinitionChange.DeclareExchange;
import io.leveret.node.broker.definitions.DefinitionChange.DeclareQueue;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteExchange;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteGlobalParameter;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteLost;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteOperatorPolicy;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteParameter;
import io.leveret.node.broker.definitions.DefinitionChange.DeletePermission;
import io.leveret.node.broker.definitions.DefinitionChange.DeletePolicy;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteQueue;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteTopicPermission;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteUser;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteVhost;
import io.leveret.node.broker.definitions.DefinitionChange.PutGlobalParameter;
import io.leveret.node.broker.definitions.DefinitionChange.PutOperatorPolicy;
import io.leveret.node.broker.definitions.DefinitionChange.PutParameter;
import io.leveret.node.broker.definitions.DefinitionChange.PutPermission;
import io.leveret.node.broker.definitions.DefinitionChange.PutPolicy;
import io.leveret.node.broker.definitions.DefinitionChange.PutTopicPermission;
import io.leveret.node.broker.definitions.DefinitionChange.PutUser;
import io.leveret.node.broker.definitions.DefinitionChange.PutVhost;
import io.leveret.node.broker.definitions.DefinitionChange.SetUserLimit;
import io.leveret.node.broker.definitions.DefinitionChange.Unbind;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Encodes changes of the definitions as a tag, followed by the fields. The log and snapshot around them have a version
 * and a checksum, so a change has neither. A tag always stands for the same change with the same fields. If a change
 * needs other fields, it gets a new tag.
 */
public final class ChangeCodec {
    private static final int PUT_PARAMETER = 24;
    private static final int DELETE_PARAMETER = 25;
    private static final int PUT_GLOBAL = 26;
    private static final int DELETE_GLOBAL = 27;
    private static final int REPLICATED = 47;
    private static final Map<Integer, Layout<?>> BY_TAG = new HashMap<>();
    private static final Map<Class<?>, Layout<?>> BY_CLASS = new HashMap<>();

    static {
        access();
        settings();
        topology();
    }

    private ChangeCodec() {}

    private record Layout<C>(
            int tag, BiConsumer<RecordWriter, C> write, Function<RecordReader, ? extends DefinitionChange> read) {}

    public static void write(RecordWriter out, DefinitionChange change) {
        if (change instanceof DefinitionChange.Internal internal) {
            writeInternal(out, internal);
            return;
        }
        @SuppressWarnings("unchecked") // the table maps each class to the layout of its own changes
        Layout<DefinitionChange> form =
                (Layout<DefinitionChange>) Objects.requireNonNull(BY_CLASS.get(change.getClass()));
        out.putByte(form.tag);
        form.write.accept(out, change);
    }

    private static void writeInternal(RecordWriter out, DefinitionChange.Internal change) {
        if (change instanceof DefinitionChange.SetFeatureFlag flag) {
            writeGlobal(out, InternalStateCodec.stored(flag));
        } else if (change instanceof DefinitionChange.SetRelease release) {
            writeGlobal(out, InternalStateCodec.stored(release));
        } else if (change instanceof DefinitionChange.SetMigration migration) {
            writeGlobal(out, InternalStateCodec.stored(migration));
        } else if (change instanceof DefinitionChange.SetReplication set) {
            out.putByte(PUT_PARAMETER);
            DefinitionCodec.write(out, InternalStateCodec.stored(set.vhost(), set.replication()));
        } else {
            writeSettings(out, (DefinitionChange.SetVhostSettings) change);
        }
    }

    private static void writeGlobal(RecordWriter out, InternalStateCodec.StoredGlobal global) {
        out.putByte(global.value() == null ? DELETE_GLOBAL : PUT_GLOBAL);
        out.putText(global.name());
        if (global.value() != null) {
            FieldValueCodec.write(out, global.value());
        }
    }

    private static void writeSettings(RecordWriter out, DefinitionChange.SetVhostSettings change) {
        VhostSettings settings = change.settings();
        if (settings == null) {
            out.putByte(DELETE_PARAMETER);
            writeNamed(out, change.vhost(), ReservedNames.SETTINGS_COMPONENT);
            out.putText(ReservedNames.SETTINGS);
        } else {
            out.putByte(PUT_PARAMETER);
            DefinitionCodec.write(out, InternalStateCodec.stored(change.vhost(), settings));
        }
    }

    /**
     * Reads one change.
     *
     * @throws CodecException if the bytes are not a valid change
     */
    public static DefinitionChange read(RecordReader in) {
        return read(in, in.getByte());
    }

    /** The same for a change that release 0.1.0 has written. */
    public static DefinitionChange readFormatOne(RecordReader in) {
        int tag = in.getByte();
        return tag == PUT_PARAMETER ? InternalStateCodec.put(DefinitionCodec.parameterOfFormatOne(in)) : read(in, tag);
    }

    private static DefinitionChange read(RecordReader in, int tag) {
        Layout<?> form = BY_TAG.get(tag);
        if (form == null) {
            throw CodecException.unknown("a change of definitions with tag", tag);
        }
        try {
            return form.read.apply(in);
        } catch (IllegalArgumentException e) {
            throw new CodecException("invalid value in a definition change", e);
        }
    }

    private static <C extends DefinitionChange> void form(
            int tag, Class<C> type, BiConsumer<RecordWriter, C> write, Function<RecordReader, DefinitionChange> read) {
        Layout<C> form = new Layout<>(tag, write, read);
        BY_TAG.put(tag, form);
        BY_CLASS.put(type, form);
    }

    private static void access() {
        form(
                1,
                PutVhost.class,
                (out, c) -> DefinitionCodec.write(out, c.vhost()),
                in -> new PutVhost(DefinitionCodec.vhost(in)));
        form(2, DeleteVhost.class, (out, c) -> out.putText(c.vhost().value()), in -> new DeleteVhost(vhost(in)));
        form(
                3,
                PutUser.class,
                (out, c) -> DefinitionCodec.write(out, c.user()),
                in -> new PutUser(DefinitionCodec.user(in)));
        form(4, DeleteUser.class, (out, c) -> out.putText(c.user().value()), in -> new DeleteUser(user(in)));
        form(
                5,
                SetUserLimit.class,
                (out, c) -> {
                    out.putText(c.user().value());
                    out.putText(c.limit());
                    FieldValueCodec.write(out, c.value());
                },
                in -> new SetUserLimit(
                        user(in), in.getText(), FieldValueCodec.read(in) instanceof Long value ? value : null));
        form(
                6,
                PutPermission.class,
                (out, c) -> DefinitionCodec.write(out, c.permission()),
                in -> new PutPermission(DefinitionCodec.permission(in)));
        form(
                7,
                DeletePermission.class,
                (out, c) -> {
                    out.putText(c.user().value());
                    out.putText(c.vhost().value());
                },
                in -> new DeletePermission(user(in), vhost(in)));
        form(
                8,
                PutTopicPermission.class,
                (out, c) -> DefinitionCodec.write(out, c.permission()),
                in -> new PutTopicPermission(DefinitionCodec.topicPermission(in)));
        form(
                9,
                DeleteTopicPermission.class,
                (out, c) -> {
                    out.putText(c.user().value());
                    out.putText(c.vhost().value());
                    out.putOptionalText(c.exchange());
                },
                in -> new DeleteTopicPermission(user(in), vhost(in), in.getOptionalText()));
    }

    private static void settings() {
        form(
                20,
                PutPolicy.class,
                (out, c) -> DefinitionCodec.write(out, c.policy()),
                in -> new PutPolicy(DefinitionCodec.policy(in)));
        form(
                21,
                DeletePolicy.class,
                (out, c) -> writeNamed(out, c.vhost(), c.name()),
                in -> new DeletePolicy(vhost(in), in.getText()));
        form(
                22,
                PutOperatorPolicy.class,
                (out, c) -> DefinitionCodec.write(out, c.policy()),
                in -> new PutOperatorPolicy(DefinitionCodec.policy(in)));
        form(
                23,
                DeleteOperatorPolicy.class,
                (out, c) -> writeNamed(out, c.vhost(), c.name()),
                in -> new DeleteOperatorPolicy(vhost(in), in.getText()));
        form(
                PUT_PARAMETER,
                PutParameter.class,
                (out, c) -> DefinitionCodec.write(out, c.parameter()),
                in -> InternalStateCodec.put(DefinitionCodec.parameter(in)));
        form(
                DELETE_PARAMETER,
                DeleteParameter.class,
                (out, c) -> {
                    writeNamed(out, c.vhost(), c.component());
                    out.putText(c.name());
                },
                in -> InternalStateCodec.delete(vhost(in), in.getText(), in.getText()));
        form(
                PUT_GLOBAL,
                PutGlobalParameter.class,
                (out, c) -> {
                    out.putText(c.name());
                    FieldValueCodec.write(out, c.value());
                },
                in -> InternalStateCodec.global(in.getText(), DefinitionCodec.present(in)));
        form(
                DELETE_GLOBAL,
                DeleteGlobalParameter.class,
                (out, c) -> out.putText(c.name()),
                in -> InternalStateCodec.global(in.getText(), null));
    }

    private static void topology() {
        form(
                REPLICATED,
                DefinitionChange.Replicated.class,
                (out, c) -> {
                    out.putText(c.vhost().value());
                    write(out, c.change());
                },
                ChangeCodec::replicated);
        form(
                40,
                DeclareExchange.class,
                (out, c) -> DefinitionCodec.write(out, c.exchange()),
                in -> new DeclareExchange(DefinitionCodec.exchange(in)));
        form(
                41,
                DeleteExchange.class,
                (out, c) -> {
                    writeNamed(out, c.exchange().vhost(), c.exchange().value());
                    out.putFlag(c.ifUnused());
                },
                in -> new DeleteExchange(new ExchangeName(vhost(in), in.getText()), in.getFlag()));
        form(
                42,
                Bind.class,
                (out, c) -> DefinitionCodec.write(out, c.binding()),
                in -> new Bind(DefinitionCodec.binding(in)));
        form(
                43,
                Unbind.class,
                (out, c) -> DefinitionCodec.write(out, c.binding()),
                in -> new Unbind(DefinitionCodec.binding(in)));
        form(
                44,
                DeclareQueue.class,
                (out, c) -> {
                    DefinitionCodec.write(out, c.queue());
                    DefinitionCodec.write(out, c.owner());
                },
                in -> new DeclareQueue(DefinitionCodec.queue(in), DefinitionCodec.owner(in)));
        form(
                45,
                DeleteQueue.class,
                (out, c) -> writeNamed(out, c.queue().vhost(), c.queue().value()),
                in -> new DeleteQueue(new QueueName(vhost(in), in.getText())));
        form(
                46,
                DeleteLost.class,
                (out, c) -> {
                    out.putVar(c.queues().size());
                    c.queues().forEach(each -> writeNamed(out, each.vhost(), each.value()));
                    out.putVar(c.exchanges().size());
                    c.exchanges().forEach(each -> writeNamed(out, each.vhost(), each.value()));
                },
                in -> new DeleteLost(
                        in.getList(each -> new QueueName(vhost(each), each.getText())),
                        in.getList(each -> new ExchangeName(vhost(each), each.getText()))));
    }

    private static DefinitionChange replicated(RecordReader in) {
        VhostName vhost = vhost(in);
        int tag = in.getByte();
        if (tag == REPLICATED) {
            throw new CodecException("a replicated change within another");
        }
        return new DefinitionChange.Replicated(vhost, read(in, tag));
    }

    private static void writeNamed(RecordWriter out, VhostName vhost, String name) {
        out.putText(vhost.value());
        out.putText(name);
    }

    private static VhostName vhost(RecordReader in) {
        return new VhostName(in.getText());
    }

    private static UserName user(RecordReader in) {
        return new UserName(in.getText());
    }
}
