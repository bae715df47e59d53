package io.leveret.node.broker.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.diagnosis.ConsumerHistory;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Encodes individual definitions as their fields, in declaration order. Used for both log entries and snapshots. */
final class DefinitionCodec {

    /** Written before the name of a creator from an external backend. Unambiguous, as user names are never empty. */
    private static final String EXTERNAL_MARKER = "";

    private DefinitionCodec() {}

    static Object readRequiredValue(RecordReader in) {
        Object value = FieldValueCodec.read(in);
        if (value == null) {
            throw new CodecException("a required value is missing");
        }
        return value;
    }

    static void write(RecordWriter out, VhostDefinition vhost) {
        out.putText(vhost.name().value());
        out.putText(vhost.description());
        out.putList(vhost.tags(), RecordWriter::putText);
    }

    static VhostDefinition readVhost(RecordReader in) {
        return new VhostDefinition(new VhostName(in.getText()), in.getText(), in.getList(RecordReader::getText));
    }

    static void write(RecordWriter out, UserDefinition user) {
        out.putText(user.name().value());
        out.putText(user.passwordHash());
        out.putText(user.hashingAlgorithm());
        out.putList(user.tags(), RecordWriter::putText);
    }

    static UserDefinition readUser(RecordReader in) {
        return new UserDefinition(
                new UserName(in.getText()), in.getText(), in.getText(), in.getList(RecordReader::getText));
    }

    static void write(RecordWriter out, PermissionDefinition permission) {
        out.putText(permission.user().value());
        out.putText(permission.vhost().value());
        out.putText(permission.configure());
        out.putText(permission.write());
        out.putText(permission.read());
    }

    static PermissionDefinition readPermission(RecordReader in) {
        return new PermissionDefinition(
                new UserName(in.getText()), new VhostName(in.getText()), in.getText(), in.getText(), in.getText());
    }

    static void write(RecordWriter out, TopicPermissionDefinition permission) {
        out.putText(permission.user().value());
        out.putText(permission.vhost().value());
        out.putText(permission.exchange());
        out.putText(permission.write());
        out.putText(permission.read());
    }

    static TopicPermissionDefinition readTopicPermission(RecordReader in) {
        return new TopicPermissionDefinition(
                new UserName(in.getText()), new VhostName(in.getText()), in.getText(), in.getText(), in.getText());
    }

    static void write(RecordWriter out, PolicyDefinition policy) {
        out.putText(policy.vhost().value());
        out.putText(policy.name());
        out.putText(policy.pattern());
        out.putByte(policy.applyTo().ordinal());
        out.putFixedInt(policy.priority());
        FieldValueCodec.writeTable(out, policy.definition());
    }

    static PolicyDefinition readPolicy(RecordReader in) {
        return new PolicyDefinition(
                new VhostName(in.getText()),
                in.getText(),
                in.getText(),
                in.getEnum(ApplyTo.values()),
                in.getFixedInt(),
                FieldValueCodec.readTable(in));
    }

    static void write(RecordWriter out, ParameterDefinition parameter) {
        out.putText(parameter.vhost().value());
        out.putText(parameter.component());
        out.putText(parameter.name());
        FieldValueCodec.write(out, parameter.value());
        Creator creator = parameter.creator();
        Creator.Grant grant = creator == null ? null : creator.grant();
        if (creator == null || grant == null) {
            out.putOptionalText(creator == null ? null : creator.name().value());
        } else {
            out.putOptionalText(EXTERNAL_MARKER);
            out.putText(creator.name().value());
            out.putText(grant.backend());
            out.putList(grant.tags(), RecordWriter::putText);
            out.putList(grant.scopes(), RecordWriter::putText);
        }
    }

    /** Reads a parameter in format 1, which did not store the creator. */
    static ParameterDefinition readParameterV1(RecordReader in) {
        return new ParameterDefinition(
                new VhostName(in.getText()), in.getText(), in.getText(), readRequiredValue(in), null);
    }

    static ParameterDefinition readParameter(RecordReader in) {
        VhostName vhost = new VhostName(in.getText());
        String component = in.getText();
        String name = in.getText();
        Object value = readRequiredValue(in);
        return new ParameterDefinition(vhost, component, name, value, readCreator(in));
    }

    private static @Nullable Creator readCreator(RecordReader in) {
        String name = in.getOptionalText();
        if (!EXTERNAL_MARKER.equals(name)) {
            return name == null ? null : new Creator(new UserName(name));
        }
        return new Creator(
                new UserName(in.getText()),
                new Creator.Grant(in.getText(), in.getList(RecordReader::getText), in.getList(RecordReader::getText)));
    }

    static void write(RecordWriter out, ExchangeDefinition exchange) {
        out.putText(exchange.name().vhost().value());
        out.putText(exchange.name().value());
        out.putText(exchange.type());
        out.putFlag(exchange.isDurable());
        out.putFlag(exchange.isAutoDelete());
        out.putFlag(exchange.isInternal());
        FieldValueCodec.writeTable(out, exchange.arguments());
    }

    static ExchangeDefinition readExchange(RecordReader in) {
        return new ExchangeDefinition(
                new ExchangeName(new VhostName(in.getText()), in.getText()),
                in.getText(),
                in.getFlag(),
                in.getFlag(),
                in.getFlag(),
                FieldValueCodec.readTable(in));
    }

    static void write(RecordWriter out, QueueDefinition queue) {
        out.putText(queue.name().vhost().value());
        out.putText(queue.name().value());
        out.putFlag(queue.isDurable());
        out.putFlag(queue.isExclusive());
        out.putFlag(queue.isAutoDelete());
        FieldValueCodec.writeTable(out, queue.arguments());
    }

    static QueueDefinition readQueue(RecordReader in) {
        return new QueueDefinition(
                new QueueName(new VhostName(in.getSharedText()), in.getSharedText()),
                in.getFlag(),
                in.getFlag(),
                in.getFlag(),
                FieldValueCodec.readTable(in));
    }

    static void write(RecordWriter out, @Nullable QueueOwner owner) {
        out.putFlag(owner != null);
        if (owner != null) {
            out.putText(owner.node().value());
            out.putVarint(owner.boot());
            out.putVarint(owner.connection());
        }
    }

    static @Nullable QueueOwner readOwner(RecordReader in) {
        return in.getFlag() ? new QueueOwner(new NodeName(in.getSharedText()), in.getVarint(), in.getVarint()) : null;
    }

    static void write(RecordWriter out, BindingDefinition binding) {
        out.putText(binding.source().vhost().value());
        out.putText(binding.source().value());
        out.putByte(binding.destination().kind().ordinal());
        out.putText(binding.destination().name());
        out.putText(binding.bindingKey());
        FieldValueCodec.writeTable(out, binding.arguments());
    }

    static BindingDefinition readBinding(RecordReader in) {
        return new BindingDefinition(
                new ExchangeName(new VhostName(in.getSharedText()), in.getSharedText()),
                new Destination(in.getEnum(Kind.values()), in.getSharedText()),
                in.getText(),
                FieldValueCodec.readTable(in));
    }

    static void writeHistories(RecordWriter out, SortedMap<QueueName, ConsumerHistory> histories) {
        out.putList(histories.entrySet(), (writer, entry) -> {
            writer.putText(entry.getKey().vhost().value());
            writer.putText(entry.getKey().value());
            writer.putByte(entry.getValue().ordinal());
        });
    }

    static SortedMap<QueueName, ConsumerHistory> readHistories(RecordReader in) {
        SortedMap<QueueName, ConsumerHistory> histories = new TreeMap<>();
        for (int remaining = in.getCount(); remaining > 0; remaining--) {
            histories.put(QueueName.of(in.getText(), in.getText()), in.getEnum(ConsumerHistory.values()));
        }
        return histories;
    }
}
