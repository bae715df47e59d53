package io.leveret.model.view;

import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds what RabbitMQ 3.13.7 would refuse, skip or treat differently in exported definitions. Everything about a
 * particular key is declared in {@link PolicyKey}. Deterministic.
 */
public final class RabbitMqCompatibility {
    private RabbitMqCompatibility() {}

    /** Whether RabbitMQ skips a policy with this key for queues of this type. */
    public static boolean isUnsupported(@Nullable PolicyKey key, QueueType type) {
        return key != null && key.makesRabbitMqSkip(type);
    }

    /** Returns the warnings. Each names its objects, the consequence and the next step. */
    public static List<String> check(DefinitionsView definitions) {
        RabbitMqWarnings warnings = new RabbitMqWarnings();
        new RabbitMqAccessCheck(definitions, warnings).run();
        new RabbitMqParameterCheck(definitions, warnings).run();
        new RabbitMqTopologyCheck(definitions, warnings).run();
        RabbitMqPolicyCheck policies = new RabbitMqPolicyCheck(definitions, warnings);
        policies.run();
        new RabbitMqBehaviourCheck(policies.policies(), warnings).run(definitions);
        return warnings.toList();
    }
}
