package io.leveret.node.broker.schedule;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.List;
import java.util.Map;

/** Creates changes to one vhost. */
public final class Changes {
    public static final VhostName VHOST = new VhostName("v");

    private Changes() {}

    static DefinitionChange vhost() {
        return new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of()));
    }

    static DefinitionChange queue(String name, Map<String, Object> arguments) {
        return new DefinitionChange.DeclareQueue(
                new QueueDefinition(new QueueName(VHOST, name), true, false, false, arguments), null);
    }

    static DefinitionChange exchange(String name, String type, Map<String, Object> arguments) {
        return new DefinitionChange.DeclareExchange(
                new ExchangeDefinition(new ExchangeName(VHOST, name), type, true, false, false, arguments));
    }

    static DefinitionChange binding(String source, BindingDefinition.Kind kind, String destination, String key) {
        return new DefinitionChange.Bind(new BindingDefinition(
                new ExchangeName(VHOST, source), new BindingDefinition.Destination(kind, destination), key, Map.of()));
    }

    static DefinitionChange binding(String source, String queue, String key) {
        return binding(source, BindingDefinition.Kind.QUEUE, queue, key);
    }

    static DefinitionChange policy(String name, String pattern, int priority, Map<String, Object> definition) {
        return new DefinitionChange.PutPolicy(
                new PolicyDefinition(VHOST, name, pattern, ApplyTo.ALL, priority, definition));
    }

    /** Applies changes, none of which may be refused. */
    static DefinitionsImage applyAll(DefinitionsImage start, List<DefinitionChange> changes) {
        DefinitionsImage image = start;
        for (DefinitionChange change : changes) {
            DefinitionChange.AppliedChange applied = change.applyTo(image);
            if (applied.outcome().isRefused()) {
                throw new AssertionError(change + ": " + applied.outcome());
            }
            image = applied.image();
        }
        return image;
    }
}
