package io.leveret.node.broker.definitions;

import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage.TopicKey;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pcollections.TreePMap;

/** Encodes all definitions for a snapshot, which adds the checksum. Equal definitions produce equal bytes. */
public final class ImageCodec {
    private static final int VERSION = 1;

    /** Version 1 followed by the quorum groups. Written only if there are any, so that older releases can read it. */
    private static final int VERSION_WITH_GROUPS = 2;
    /** Version 2 followed by the pauses of queues. Written only if there are any. */
    private static final int VERSION_WITH_PAUSES = 3;

    /** Version 3 followed by the silences and the consumer histories. Written only if there are any. */
    private static final int VERSION_WITH_SILENCES = 4;

    private ImageCodec() {}

    public static void write(RecordWriter out, DefinitionsImage image) {
        int version = lowestVersionFor(image);
        out.putByte(version);
        out.putList(image.vhosts.values(), DefinitionCodec::write);
        out.putList(image.users.values(), DefinitionCodec::write);
        out.putList(image.userLimits.entrySet(), (writer, entry) -> {
            writer.putText(entry.getKey().value());
            FieldValueCodec.writeTable(writer, entry.getValue());
        });
        writeByVhost(out, image.permissions, DefinitionCodec::write);
        writeByVhost(out, image.topicPermissions, DefinitionCodec::write);
        writeByVhost(out, image.policies, DefinitionCodec::write);
        writeByVhost(out, image.operatorPolicies, DefinitionCodec::write);
        out.putList(InternalStateCodec.storedParameters(image), DefinitionCodec::write);
        out.putList(InternalStateCodec.storedGlobals(image), (writer, global) -> {
            writer.putText(global.name());
            FieldValueCodec.write(writer, global.value());
        });
        writeByVhost(out, image.exchanges, DefinitionCodec::write);
        List<QueueDefinition> queues = image.vhosts.keySet().stream()
                .flatMap(vhost -> image.allQueues(vhost).values().stream())
                .toList();
        out.putList(queues, (writer, queue) -> {
            DefinitionCodec.write(writer, queue);
            DefinitionCodec.write(writer, image.owners.get(queue.name()));
        });
        out.putList(image.bySource.values().stream().flatMap(Collection::stream).toList(), DefinitionCodec::write);
        if (version >= VERSION_WITH_GROUPS) {
            out.putList(image.quorumGroups.entrySet(), (writer, entry) -> {
                writer.putText(entry.getKey().vhost().value());
                writer.putText(entry.getKey().value());
                writer.putVarint(entry.getValue().size());
                writer.putVarint(entry.getValue().minInSync());
            });
        }
        if (version >= VERSION_WITH_PAUSES) {
            out.putList(image.pauses().entrySet(), (writer, entry) -> {
                writer.putText(entry.getKey().vhost().value());
                writer.putText(entry.getKey().value());
                entry.getValue().write(writer);
            });
        }
        if (version >= VERSION_WITH_SILENCES) {
            writeByVhost(out, image.silences, (writer, silence) -> silence.write(writer));
            DefinitionCodec.writeHistories(out, image.consumerHistories);
        }
    }

    private static int lowestVersionFor(DefinitionsImage image) {
        if (!image.silences.isEmpty() || !image.consumerHistories.isEmpty()) {
            return VERSION_WITH_SILENCES;
        }
        if (!image.pauses.isEmpty()) {
            return VERSION_WITH_PAUSES;
        }
        return image.quorumGroups.isEmpty() ? VERSION : VERSION_WITH_GROUPS;
    }

    /** Reads all definitions, or throws {@link CodecException} if the bytes are invalid. */
    public static DefinitionsImage read(RecordReader in) {
        return read(in, DefinitionCodec::readParameter);
    }

    /** Reads definitions that were written by release 0.1.0. */
    public static DefinitionsImage readV1(RecordReader in) {
        return read(in, DefinitionCodec::readParameterV1);
    }

    private static DefinitionsImage read(RecordReader in, Function<RecordReader, ParameterDefinition> readParam) {
        int version = in.getByte();
        if (version < VERSION || version > VERSION_WITH_SILENCES) {
            throw CodecException.unknown("definitions of version", version);
        }
        try {
            ImageEdit edit = readFields(in, readParam);
            for (int remaining = version == VERSION ? 0 : in.getCount(); remaining > 0; remaining--) {
                edit.quorumGroups = edit.quorumGroups.plus(
                        QueueName.of(in.getText(), in.getText()), new QuorumGroup(in.getInt(), in.getInt()));
            }
            for (int remaining = version < VERSION_WITH_PAUSES ? 0 : in.getCount(); remaining > 0; remaining--) {
                edit.setPause(QueueName.of(in.getText(), in.getText()), QueuePause.read(in));
            }
            if (version >= VERSION_WITH_SILENCES) {
                readEach(in, Silence::read, silence -> DiagnosisRules.putSilence(edit, silence));
                DiagnosisRules.recordConsumers(edit, DefinitionCodec.readHistories(in));
            }
            return edit.image();
        } catch (IllegalArgumentException e) {
            throw new CodecException("invalid value in a definition", e);
        }
    }

    private static ImageEdit readFields(RecordReader in, Function<RecordReader, ParameterDefinition> readParam) {
        ImageEdit edit = new ImageEdit();
        readEach(in, DefinitionCodec::readVhost, vhost -> edit.vhosts = edit.vhosts.plus(vhost.name(), vhost));
        readEach(in, DefinitionCodec::readUser, user -> edit.users = edit.users.plus(user.name(), user));
        readEach(
                in,
                reader -> Map.entry(new UserName(reader.getText()), FieldValueCodec.readTable(reader)),
                entry -> edit.userLimits = edit.userLimits.plus(entry.getKey(), entry.getValue()));
        readEach(
                in,
                DefinitionCodec::readPermission,
                permission -> edit.permissions =
                        ImageEdit.plus(edit.permissions, permission.vhost(), permission.user(), permission));
        readEach(in, DefinitionCodec::readTopicPermission, permission -> {
            TopicKey key = new TopicKey(permission.user(), permission.exchange());
            edit.topicPermissions = ImageEdit.plus(edit.topicPermissions, permission.vhost(), key, permission);
        });
        readEach(
                in,
                DefinitionCodec::readPolicy,
                policy -> edit.policies = ImageEdit.plus(edit.policies, policy.vhost(), policy.name(), policy));
        readEach(
                in,
                DefinitionCodec::readPolicy,
                policy -> edit.operatorPolicies =
                        ImageEdit.plus(edit.operatorPolicies, policy.vhost(), policy.name(), policy));
        readEach(
                in,
                readParam,
                parameter -> InternalStateCodec.decodePut(parameter).perform(edit));
        readEach(
                in,
                reader -> InternalStateCodec.decodeGlobal(reader.getText(), DefinitionCodec.readRequiredValue(reader)),
                change -> change.perform(edit));
        readEach(in, DefinitionCodec::readExchange, edit::addExchange);
        edit.addMissingPredeclaredExchanges();
        readEach(
                in,
                reader -> new DefinitionChange.DeclareQueue(
                        DefinitionCodec.readQueue(reader), DefinitionCodec.readOwner(reader)),
                queue -> edit.addQueue(queue.queue(), queue.owner()));
        readEach(in, DefinitionCodec::readBinding, edit::addBinding);
        return edit;
    }

    private static <K, T> void writeByVhost(
            RecordWriter out, TreePMap<VhostName, TreePMap<K, T>> byVhost, BiConsumer<RecordWriter, T> write) {
        out.putList(
                byVhost.values().stream()
                        .flatMap(inner -> inner.values().stream())
                        .toList(),
                write);
    }

    private static <T> void readEach(RecordReader in, Function<RecordReader, T> read, Consumer<T> consumer) {
        int count = in.getCount();
        for (int i = 0; i < count; i++) {
            consumer.accept(read.apply(in));
        }
    }
}
