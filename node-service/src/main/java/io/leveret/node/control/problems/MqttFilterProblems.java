package io.leveret.node.control.problems;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ProblemKind;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.mqtt.TopicMapping;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Reports the MQTT sessions that have a subscription from before a change of the {@link TopicMapping}. */
public record MqttFilterProblems(TopicMapping topics, Supplier<DefinitionsImage> definitions) implements ProblemSource {
    @Override
    public List<Finding> find() {
        DefinitionsImage image = definitions.get();
        List<Finding> findings = new ArrayList<>();
        for (VhostName vhost : image.vhosts().keySet()) {
            for (BindingDefinition binding : image.bindingsFrom(new ExchangeName(vhost, topics.exchange()))) {
                if (topics.isOutdated(binding)
                        && MqttQueueNames.isSubscription(binding.destination().name())) {
                    findings.add(describe(binding, image).causedBy(ProblemKind.SETTINGS_DIFFER));
                }
            }
        }
        return findings;
    }

    private Finding describe(BindingDefinition binding, DefinitionsImage image) {
        QueueName queue = new QueueName(binding.vhost(), binding.destination().name());
        BindingDefinition current = topics.remap(binding);
        String evidence = "Its filter '" + TopicMapping.filterOf(binding) + "' has the binding key '"
                + binding.bindingKey() + "', from the other value of LEVERET_MQTT_LITERAL_TOPICS. ";
        if (current.equals(binding)) {
            return Finding.ofQueue(
                            ProblemKind.MQTT_FILTERS_OUTDATED, queue, evidence + "The new key would be too long.")
                    .nextStep(NextStep.of("Give the client a shorter filter, and remove this binding."));
        } else if (image.hasBinding(current)) {
            return Finding.ofQueue(ProblemKind.MQTT_FILTERS_OUTDATED, queue, evidence + "It also has the new key.")
                    .nextStep(NextStep.of("Remove this binding once the old shared queue, if any, is empty."));
        }
        // Ranks first, because only such a session is losing messages that a reconnect would save.
        return Finding.ofQueue(
                        ProblemKind.MQTT_FILTERS_OUTDATED, queue, evidence + "It misses messages until it is resumed.")
                .weight(1);
    }
}
