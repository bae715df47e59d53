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
import io.leveret.node.broker.definitions.DefinitionChange.PauseQueue;
import io.leveret.node.broker.definitions.DefinitionChange.PutGlobalParameter;
import io.leveret.node.broker.definitions.DefinitionChange.PutOperatorPolicy;
import io.leveret.node.broker.definitions.DefinitionChange.PutParameter;
import io.leveret.node.broker.definitions.DefinitionChange.PutPermission;
import io.leveret.node.broker.definitions.DefinitionChange.PutPolicy;
import io.leveret.node.broker.definitions.DefinitionChange.PutTopicPermission;
import io.leveret.node.broker.definitions.DefinitionChange.PutUser;
import io.leveret.node.broker.definitions.DefinitionChange.PutVhost;
import io.leveret.node.broker.definitions.DefinitionChange.ResumeQueue;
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
 * Encodes a definition change as a tag followed by its fields. The enclosing log and snapshot have a version and a
 * checksum, so a change has neither. A tag always denotes the same change with the same fields; a change that needs
 * different fields gets a new tag.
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
        registerAccessChanges();
        registerSettingChanges();
        registerTopologyChanges();
        registerPauseChanges();
        registerConditionalChanges();
        registerDiagnosisChanges();
    }

    private ChangeCodec() {}

    private record Layout<C>(
            int tag, BiConsumer<RecordWriter, C> write, Function<RecordReader, ? extends DefinitionChange> read) {}

    public static void write(RecordWriter out, DefinitionChange change) {
        if (change instanceof DefinitionChange.Internal internal) {
            writeInternal(out, internal);
            return;
        }
        @SuppressWarnings("unchecked") // BY_CLASS maps each class to its own layout
        Layout<DefinitionChange> layout =
                (Layout<DefinitionChange>) Objects.requireNonNull(BY_CLASS.get(change.getClass()));
        out.putByte(layout.tag);
        layout.write.accept(out, change);
    }

    private static void writeInternal(RecordWriter out, DefinitionChange.Internal change) {
        if (change instanceof DefinitionChange.SetFeatureFlag flag) {
            writeGlobal(out, InternalStateCodec.encode(flag));
        } else if (change instanceof DefinitionChange.SetRelease release) {
            writeGlobal(out, InternalStateCodec.encode(release));
        } else if (change instanceof DefinitionChange.SetMigration migration) {
            writeGlobal(out, InternalStateCodec.encode(migration));
        } else if (change instanceof DefinitionChange.SetReplication set) {
            out.putByte(PUT_PARAMETER);
            DefinitionCodec.write(out, InternalStateCodec.encode(set.vhost(), set.replication()));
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
            writeName(out, change.vhost(), ReservedNames.SETTINGS_COMPONENT);
            out.putText(ReservedNames.SETTINGS);
        } else {
            out.putByte(PUT_PARAMETER);
            DefinitionCodec.write(out, InternalStateCodec.encode(change.vhost(), settings));
        }
    }

    /** Reads one change, or throws {@link CodecException} if the bytes are invalid. */
    public static DefinitionChange read(RecordReader in) {
        return read(in, in.getByte());
    }

    /** Reads a change that was written by release 0.1.0. */
    public static DefinitionChange readV1(RecordReader in) {
        int tag = in.getByte();
        return tag == PUT_PARAMETER ? InternalStateCodec.decodePut(DefinitionCodec.readParameterV1(in)) : read(in, tag);
    }

    private static DefinitionChange read(RecordReader in, int tag) {
        Layout<?> layout = BY_TAG.get(tag);
        if (layout == null) {
            throw CodecException.unknown("a change of definitions with tag", tag);
        }
        try {
            return layout.read.apply(in);
        } catch (IllegalArgumentException e) {
            throw new CodecException("invalid value in a definition change", e);
        }
    }

    private static <C extends DefinitionChange> void register(
            int tag, Class<C> type, BiConsumer<RecordWriter, C> write, Function<RecordReader, DefinitionChange> read) {
        Layout<C> layout = new Layout<>(tag, write, read);
        BY_TAG.put(tag, layout);
        BY_CLASS.put(type, layout);
    }

    private static void registerAccessChanges() {
        register(
                1,
                PutVhost.class,
                (out, change) -> DefinitionCodec.write(out, change.vhost()),
                in -> new PutVhost(DefinitionCodec.readVhost(in)));
        register(
                2,
                DeleteVhost.class,
                (out, change) -> out.putText(change.vhost().value()),
                in -> new DeleteVhost(readVhostName(in)));
        register(
                3,
                PutUser.class,
                (out, change) -> DefinitionCodec.write(out, change.user()),
                in -> new PutUser(DefinitionCodec.readUser(in)));
        register(
                4,
                DeleteUser.class,
                (out, change) -> out.putText(change.user().value()),
                in -> new DeleteUser(readUserName(in)));
        register(
                5,
                SetUserLimit.class,
                (out, change) -> {
                    out.putText(change.user().value());
                    out.putText(change.limit());
                    FieldValueCodec.write(out, change.value());
                },
                in -> new SetUserLimit(
                        readUserName(in), in.getText(), FieldValueCodec.read(in) instanceof Long value ? value : null));
        register(
                6,
                PutPermission.class,
                (out, change) -> DefinitionCodec.write(out, change.permission()),
                in -> new PutPermission(DefinitionCodec.readPermission(in)));
        register(
                7,
                DeletePermission.class,
                (out, change) -> {
                    out.putText(change.user().value());
                    out.putText(change.vhost().value());
                },
                in -> new DeletePermission(readUserName(in), readVhostName(in)));
        register(
                8,
                PutTopicPermission.class,
                (out, change) -> DefinitionCodec.write(out, change.permission()),
                in -> new PutTopicPermission(DefinitionCodec.readTopicPermission(in)));
        register(
                9,
                DeleteTopicPermission.class,
                (out, change) -> {
                    out.putText(change.user().value());
                    out.putText(change.vhost().value());
                    out.putOptionalText(change.exchange());
                },
                in -> new DeleteTopicPermission(readUserName(in), readVhostName(in), in.getOptionalText()));
    }

    private static void registerSettingChanges() {
        register(
                20,
                PutPolicy.class,
                (out, change) -> DefinitionCodec.write(out, change.policy()),
                in -> new PutPolicy(DefinitionCodec.readPolicy(in)));
        register(
                21,
                DeletePolicy.class,
                (out, change) -> writeName(out, change.vhost(), change.name()),
                in -> new DeletePolicy(readVhostName(in), in.getText()));
        register(
                22,
                PutOperatorPolicy.class,
                (out, change) -> DefinitionCodec.write(out, change.policy()),
                in -> new PutOperatorPolicy(DefinitionCodec.readPolicy(in)));
        register(
                23,
                DeleteOperatorPolicy.class,
                (out, change) -> writeName(out, change.vhost(), change.name()),
                in -> new DeleteOperatorPolicy(readVhostName(in), in.getText()));
        register(
                PUT_PARAMETER,
                PutParameter.class,
                (out, change) -> DefinitionCodec.write(out, change.parameter()),
                in -> InternalStateCodec.decodePut(DefinitionCodec.readParameter(in)));
        register(
                DELETE_PARAMETER,
                DeleteParameter.class,
                (out, change) -> {
                    writeName(out, change.vhost(), change.component());
                    out.putText(change.name());
                },
                in -> InternalStateCodec.decodeDelete(readVhostName(in), in.getText(), in.getText()));
        register(
                PUT_GLOBAL,
                PutGlobalParameter.class,
                (out, change) -> {
                    out.putText(change.name());
                    FieldValueCodec.write(out, change.value());
                },
                in -> InternalStateCodec.decodeGlobal(in.getText(), DefinitionCodec.readRequiredValue(in)));
        register(
                DELETE_GLOBAL,
                DeleteGlobalParameter.class,
                (out, change) -> out.putText(change.name()),
                in -> InternalStateCodec.decodeGlobal(in.getText(), null));
    }

    private static void registerTopologyChanges() {
        register(
                REPLICATED,
                DefinitionChange.Replicated.class,
                (out, change) -> {
                    out.putText(change.vhost().value());
                    write(out, change.change());
                },
                ChangeCodec::readReplicated);
        register(
                40,
                DeclareExchange.class,
                (out, change) -> DefinitionCodec.write(out, change.exchange()),
                in -> new DeclareExchange(DefinitionCodec.readExchange(in)));
        register(
                41,
                DeleteExchange.class,
                (out, change) -> {
                    writeName(out, change.exchange().vhost(), change.exchange().value());
                    out.putFlag(change.ifUnused());
                },
                in -> new DeleteExchange(new ExchangeName(readVhostName(in), in.getText()), in.getFlag()));
        register(
                42,
                Bind.class,
                (out, change) -> DefinitionCodec.write(out, change.binding()),
                in -> new Bind(DefinitionCodec.readBinding(in)));
        register(
                43,
                Unbind.class,
                (out, change) -> DefinitionCodec.write(out, change.binding()),
                in -> new Unbind(DefinitionCodec.readBinding(in)));
        register(
                44,
                DeclareQueue.class,
                (out, change) -> {
                    DefinitionCodec.write(out, change.queue());
                    DefinitionCodec.write(out, change.owner());
                },
                in -> new DeclareQueue(DefinitionCodec.readQueue(in), DefinitionCodec.readOwner(in)));
        register(
                45,
                DeleteQueue.class,
                (out, change) ->
                        writeName(out, change.queue().vhost(), change.queue().value()),
                in -> new DeleteQueue(new QueueName(readVhostName(in), in.getText())));
        register(
                46,
                DeleteLost.class,
                (out, change) -> {
                    out.putVarint(change.queues().size());
                    change.queues().forEach(item -> writeName(out, item.vhost(), item.value()));
                    out.putVarint(change.exchanges().size());
                    change.exchanges().forEach(item -> writeName(out, item.vhost(), item.value()));
                },
                in -> new DeleteLost(
                        in.getList(item -> new QueueName(readVhostName(item), item.getText())),
                        in.getList(item -> new ExchangeName(readVhostName(item), item.getText()))));
    }

    private static void registerConditionalChanges() {
        register(
                50,
                DefinitionChange.DeleteQueueIfOwner.class,
                (out, change) -> {
                    writeName(out, change.queue().vhost(), change.queue().value());
                    DefinitionCodec.write(out, change.owner());
                },
                in -> new DefinitionChange.DeleteQueueIfOwner(
                        new QueueName(readVhostName(in), in.getText()), DefinitionCodec.readOwner(in)));
        register(
                56,
                DefinitionChange.SetQueueExpiry.class,
                (out, change) -> {
                    writeName(out, change.queue().vhost(), change.queue().value());
                    out.putFixedLong(change.millis());
                },
                in -> new DefinitionChange.SetQueueExpiry(
                        new QueueName(readVhostName(in), in.getText()), in.getFixedLong()));
        register(
                51,
                DefinitionChange.DeleteParameterIfEqual.class,
                (out, change) -> DefinitionCodec.write(out, change.expected()),
                in -> new DefinitionChange.DeleteParameterIfEqual(DefinitionCodec.readParameter(in)));
        register(
                52,
                DefinitionChange.ReplacePolicies.class,
                (out, change) -> out.putList(change.replacements(), (writer, replacement) -> replacement.write(writer)),
                in -> new DefinitionChange.ReplacePolicies(in.getList(PolicyReplacement::read)));
    }

    private static void registerPauseChanges() {
        register(
                48,
                PauseQueue.class,
                (out, change) -> {
                    writeName(out, change.queue().vhost(), change.queue().value());
                    change.pause().write(out);
                },
                in -> new PauseQueue(new QueueName(readVhostName(in), in.getText()), QueuePause.read(in)));
        register(
                49,
                ResumeQueue.class,
                (out, change) -> {
                    writeName(out, change.queue().vhost(), change.queue().value());
                    QueuePause expected = change.expected();
                    out.putFlag(expected != null);
                    if (expected != null) {
                        expected.write(out);
                    }
                },
                in -> new ResumeQueue(
                        new QueueName(readVhostName(in), in.getText()), in.getFlag() ? QueuePause.read(in) : null));
    }

    private static void registerDiagnosisChanges() {
        register(
                53,
                DefinitionChange.PutSilence.class,
                (out, change) -> change.silence().write(out),
                in -> new DefinitionChange.PutSilence(Silence.read(in)));
        register(
                54,
                DefinitionChange.DeleteSilence.class,
                (out, change) -> change.key().write(out),
                in -> new DefinitionChange.DeleteSilence(Silence.Key.read(in)));
        register(
                55,
                DefinitionChange.RecordConsumers.class,
                (out, change) -> DefinitionCodec.writeHistories(out, change.histories()),
                in -> new DefinitionChange.RecordConsumers(DefinitionCodec.readHistories(in)));
    }

    private static DefinitionChange readReplicated(RecordReader in) {
        VhostName vhost = readVhostName(in);
        int tag = in.getByte();
        if (tag == REPLICATED) {
            throw new CodecException("a replicated change within another");
        }
        return new DefinitionChange.Replicated(vhost, read(in, tag));
    }

    private static void writeName(RecordWriter out, VhostName vhost, String name) {
        out.putText(vhost.value());
        out.putText(name);
    }

    private static VhostName readVhostName(RecordReader in) {
        return new VhostName(in.getText());
    }

    private static UserName readUserName(RecordReader in) {
        return new UserName(in.getText());
    }
}
