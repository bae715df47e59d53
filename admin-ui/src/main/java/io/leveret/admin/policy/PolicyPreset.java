package io.leveret.admin.policy;

import io.leveret.model.definition.PolicyKey;
import java.util.Optional;
import java.util.stream.Stream;

/** A common task of the policy form, with all the keys that it needs to be safe. An empty value is left to the user. */
public enum PolicyPreset {
    MIRROR_ALL("Mirror to all nodes", "Keeps a replica on every node.", "ha-mode=all; ha-sync-mode=automatic"),
    MIRROR_COUNT(
            "Two replicas",
            "Keeps a leader and one mirror. You can change the number.",
            "ha-mode=exactly; ha-params=2; ha-sync-mode=automatic"),
    RETRY(
            "Retry 5 times with backoff",
            "Then moves a failing message to a dead-letter queue.",
            "dead-letter-exchange=dead-letters; dead-letter-strategy=at-least-once; delivery-limit=5; "
                    + "delivery-count-mode=explicit; delayed-retry-type=all; delayed-retry-min=1000; "
                    + "delayed-retry-max=60000; delayed-retry-multiplier=2"),
    DEDUPLICATE(
            "Deduplicate for 10 minutes",
            "Drops a publish that repeats a message_id, or a header of your choice.",
            "x-deduplication-header=message_id; x-message-deduplication=true; x-cache-ttl=600000"),
    LIMIT("Limit the length", "Refuses publishes while a queue is full.", "max-length=; overflow=reject-publish");

    private final String title;
    private final String description;
    private final String pairs;

    PolicyPreset(String title, String description, String pairs) {
        this.title = title;
        this.description = description;
        this.pairs = pairs;
    }

    static Optional<PolicyPreset> named(String name) {
        return Stream.of(values()).filter(preset -> preset.name().equals(name)).findFirst();
    }

    public String title() {
        return title;
    }

    public String description() {
        return description;
    }

    /**
     * Adds the keys to a form, and keeps the names and the length that the user has chosen.
     *
     * @param exists whether a policy has the form's name. Editing it does not make it inherit, which could activate
     *     the limits of a policy that it has overridden so far.
     */
    PolicyForm applyTo(PolicyForm form, boolean exists) {
        PolicyForm result = form.add(pairs);
        if (!form.hasKeys() && form.applyTo().equals("all")) {
            result = result.withApplyTo("queues");
        }
        if (!form.hasKeys() || !exists) {
            result = result.add(PolicyKey.INHERIT + "=true");
        }
        return result.withValuesOf(
                form,
                PolicyKey.DEAD_LETTER_EXCHANGE,
                PolicyKey.DEDUPLICATION_HEADER,
                PolicyKey.MAX_LENGTH,
                PolicyKey.INHERIT);
    }
}
