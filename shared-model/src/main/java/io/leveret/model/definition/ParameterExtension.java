package io.leveret.model.definition;

import java.util.Arrays;
import java.util.Optional;

/** The keys of shovels and federation upstreams that Leveret accepts, and RabbitMQ 3.13 refuses. Immutable. */
public enum ParameterExtension {
    PAUSED("shovel", "paused", "Remove it, or remove the shovel if it must not run"),
    SRC_PREDECLARED("shovel", "src-predeclared", "Remove it, and expect the shovel to declare a missing queue"),
    DEST_PREDECLARED("shovel", "dest-predeclared", "Remove it, and expect the shovel to declare a missing queue"),
    SRC_DEFINITIONS_URI("shovel", "src-definitions-uri", "Remove the shovel, which only a passive cluster can use"),
    SRC_CONSUMER_NAME("shovel", "src-consumer-name", "Remove it, and expect a generated consumer tag"),
    INTERNAL("shovel", "internal", "Remove it"),
    INTERNAL_OWNER("shovel", "internal_owner", "Remove it"),
    HA_POLICY("federation-upstream", "ha-policy", "Remove it"),
    KEEP_ORIGIN(
            "federation-upstream",
            "keep-origin",
            "Remove it, and expect a federated queue to move the exchange and routing key to headers");

    private final String component;
    private final String key;
    private final String remedy;

    ParameterExtension(String component, String key, String remedy) {
        this.component = component;
        this.key = key;
        this.remedy = remedy;
    }

    /** Returns the extension with this name, or empty if RabbitMQ has the key, or neither broker does. */
    public static Optional<ParameterExtension> of(String component, String key) {
        return Arrays.stream(values())
                .filter(extension -> extension.component.equals(component) && extension.key.equals(key))
                .findFirst();
    }

    public String component() {
        return component;
    }

    public String key() {
        return key;
    }

    /** Returns what to do before an import into RabbitMQ, as a sentence without a full stop. */
    public String remedy() {
        return remedy;
    }
}
