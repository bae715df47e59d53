package io.leveret.node.broker.definitions;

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

/**
 * Encodes all definitions: for each kind, their number and a list. Equal images have equal bytes. The snapshot around
 * them has a checksum, so an image has none.
 */
public final class ImageCodec {
    private static final int VERSION = 1;

    private ImageCodec() {}

    public static void write(RecordWriter out, DefinitionsImage image) {
        out.putByte(VERSION);
        out.putList(image.vhosts.values(), DefinitionCodec::write);
        out.putList(image.users.values(), DefinitionCodec::write);
        out.putList(image.userLimits.entrySet(), (to, entry) -> {
            to.putText(entry.getKey().value());
            FieldValueCodec.writeTable(to, entry.getValue());
        });
        nested(out, image.permissions, DefinitionCodec::write);
        nested(out, image.topicPermissions, DefinitionCodec::write);
        nested(out, image.policies, DefinitionCodec::write);
        nested(out, image.operatorPolicies, DefinitionCodec::write);
        out.putList(InternalStateCodec.storedParameters(image), DefinitionCodec::write);
        out.putList(InternalStateCodec.storedGlobals(image), (to, global) -> {
            to.putText(global.name());
            FieldValueCodec.write(to, global.value());
        });
        nested(out, image.exchanges, DefinitionCodec::write);
        List<QueueDefinition> queues = image.vhosts.keySet().stream()
                .flatMap(vhost -> image.allQueues(vhost).values().stream())
                .toList();
        out.putList(queues, (to, queue) -> {
            DefinitionCodec.write(to, queue);
            DefinitionCodec.write(to, image.owners.get(queue.name()));
        });
        out.putList(image.bySource.values().stream().flatMap(Collection::stream).toList(), DefinitionCodec::write);
    }

    /**
     * Reads an image.
     *
     * @throws CodecException if the bytes are not a valid image
     */
    public static DefinitionsImage read(RecordReader in) {
        return read(in, DefinitionCodec::parameter);
    }

    /** The same for an image that release 0.1.0 has written. */
    public static DefinitionsImage readFormatOne(RecordReader in) {
        return read(in, DefinitionCodec::parameterOfFormatOne);
    }

    private static DefinitionsImage read(RecordReader in, Function<RecordReader, ParameterDefinition> parameter) {
        int version = in.getByte();
        if (version != VERSION) {
            throw CodecException.unknown("definitions of version", version);
        }
        try {
            return readFields(in, parameter);
        } catch (IllegalArgumentException e) {
            throw new CodecException("invalid value in a definition", e);
        }
    }

    private static DefinitionsImage readFields(RecordReader in, Function<RecordReader, ParameterDefinition> parameter) {
        ImageEdit edit = new ImageEdit();
        all(in, DefinitionCodec::vhost, each -> edit.vhosts = edit.vhosts.plus(each.name(), each));
        all(in, DefinitionCodec::user, each -> edit.users = edit.users.plus(each.name(), each));
        all(
                in,
                from -> Map.entry(new UserName(from.getText()), FieldValueCodec.readTable(from)),
                each -> edit.userLimits = edit.userLimits.plus(each.getKey(), each.getValue()));
        all(
                in,
                DefinitionCodec::permission,
                each -> edit.permissions = ImageEdit.plus(edit.permissions, each.vhost(), each.user(), each));
        all(in, DefinitionCodec::topicPermission, each -> {
            TopicKey key = new TopicKey(each.user(), each.exchange());
            edit.topicPermissions = ImageEdit.plus(edit.topicPermissions, each.vhost(), key, each);
        });
        all(
                in,
                DefinitionCodec::policy,
                each -> edit.policies = ImageEdit.plus(edit.policies, each.vhost(), each.name(), each));
        all(
                in,
                DefinitionCodec::policy,
                each -> edit.operatorPolicies = ImageEdit.plus(edit.operatorPolicies, each.vhost(), each.name(), each));
        all(in, parameter, each -> InternalStateCodec.put(each).perform(edit));
        all(
                in,
                from -> InternalStateCodec.global(from.getText(), DefinitionCodec.present(from)),
                each -> each.perform(edit));
        all(in, DefinitionCodec::exchange, edit::addExchange);
        edit.completePredeclared();
        all(
                in,
                from -> new DefinitionChange.DeclareQueue(DefinitionCodec.queue(from), DefinitionCodec.owner(from)),
                each -> edit.addQueue(each.queue(), each.owner()));
        all(in, DefinitionCodec::binding, edit::addBinding);
        return edit.image();
    }

    private static <K, T> void nested(
            RecordWriter out, TreePMap<VhostName, TreePMap<K, T>> byVhost, BiConsumer<RecordWriter, T> write) {
        out.putList(
                byVhost.values().stream()
                        .flatMap(each -> each.values().stream())
                        .toList(),
                write);
    }

    private static <T> void all(RecordReader in, Function<RecordReader, T> read, Consumer<T> add) {
        int count = in.getCount();
        for (int i = 0; i < count; i++) {
            add.accept(read.apply(in));
        }
    }
}
