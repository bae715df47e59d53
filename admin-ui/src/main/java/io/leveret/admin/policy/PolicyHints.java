package io.leveret.admin.policy;

import io.leveret.model.definition.PolicyKey;
import java.util.List;

/** The shortcut buttons below the policy form, which add keys to the definition. */
final class PolicyHints {
    private PolicyHints() {}

    /** A button: its text and the keys that it adds. */
    record Hint(String text, String adds) {}

    /** A row of buttons. */
    record Group(String title, List<Hint> hints) {}

    private static final Group QUEUES = new Group(
            "Queues",
            List.of(
                    key("Message TTL", PolicyKey.MESSAGE_TTL),
                    key("Expires", PolicyKey.EXPIRES),
                    key("Consumer timeout", PolicyKey.CONSUMER_TIMEOUT),
                    key("Diagnosis period", PolicyKey.DIAGNOSIS_PERIOD),
                    key("Max length", PolicyKey.MAX_LENGTH),
                    key("Max length bytes", PolicyKey.MAX_LENGTH_BYTES),
                    key("Overflow behaviour", PolicyKey.OVERFLOW),
                    key("Dead letter exchange", PolicyKey.DEAD_LETTER_EXCHANGE),
                    key("Dead letter routing key", PolicyKey.DEAD_LETTER_ROUTING_KEY),
                    new Hint("Dead letter at least once", PolicyKey.DEAD_LETTER_STRATEGY + "=at-least-once"),
                    new Hint("Reject when full", PolicyKey.OVERFLOW + "=reject-publish"),
                    new Hint("Deduplicate for 10 minutes", "x-message-deduplication=true; x-cache-ttl=600000"),
                    new Hint("Lazy", PolicyKey.QUEUE_MODE + "=lazy")));

    private static final List<Group> POLICY_GROUPS = List.of(
            new Group(
                    "One click",
                    List.of(
                            new Hint("Mirror to all nodes", "ha-mode=all; ha-sync-mode=automatic"),
                            new Hint("Two replicas", "ha-mode=exactly; ha-params=2; ha-sync-mode=automatic"),
                            new Hint("Three replicas", "ha-mode=exactly; ha-params=3; ha-sync-mode=automatic"),
                            new Hint("Chosen nodes…", "ha-mode=nodes; ha-params="))),
            new Group(
                    "Mirroring",
                    List.of(
                            key("HA mode", PolicyKey.HA_MODE),
                            key("HA params", PolicyKey.HA_PARAMS),
                            key("HA sync mode", PolicyKey.HA_SYNC_MODE),
                            key("HA sync batch size", PolicyKey.HA_SYNC_BATCH_SIZE),
                            key("HA promote on shutdown", PolicyKey.HA_PROMOTE_ON_SHUTDOWN),
                            key("HA promote on failure", PolicyKey.HA_PROMOTE_ON_FAILURE),
                            key("HA minimum in sync", PolicyKey.HA_MIN_IN_SYNC),
                            key("HA replace lost", PolicyKey.HA_REPLACE_LOST),
                            new Hint("Keep unacked in a failover", PolicyKey.HA_KEEP_UNACKED + "=true"),
                            key("Leader locator", PolicyKey.QUEUE_MASTER_LOCATOR))),
            QUEUES,
            new Group(
                    "Retries",
                    List.of(
                            new Hint(
                                    "Retry 5 times with backoff",
                                    "delayed-retry-type=all; delayed-retry-min=1000; delayed-retry-max=60000; "
                                            + "delayed-retry-multiplier=2; delivery-limit=5"),
                            key("Retry type", PolicyKey.DELAYED_RETRY_TYPE),
                            key("Retry min delay", PolicyKey.DELAYED_RETRY_MIN),
                            key("Retry max delay", PolicyKey.DELAYED_RETRY_MAX),
                            key("Retry multiplier", PolicyKey.DELAYED_RETRY_MULTIPLIER),
                            key("Delivery limit", PolicyKey.DELIVERY_LIMIT))),
            new Group("Exchanges", List.of(key("Alternate exchange", PolicyKey.ALTERNATE_EXCHANGE))));

    private static final List<Group> OPERATOR_GROUPS = List.of(new Group(
            "Queues",
            POLICY_GROUPS.stream()
                    .flatMap(group -> group.hints().stream())
                    .filter(PolicyHints::addsOperatorKey)
                    .toList()));

    static List<Group> groups(boolean isOperator) {
        return isOperator ? OPERATOR_GROUPS : POLICY_GROUPS;
    }

    /** Returns all keys that the buttons add, for autocompletion. */
    static List<String> keys(boolean isOperator) {
        return groups(isOperator).stream()
                .skip(isOperator ? 0 : 1)
                .flatMap(group -> group.hints().stream())
                .map(hint -> hint.adds().substring(0, hint.adds().indexOf('=')))
                .distinct()
                .toList();
    }

    private static boolean addsOperatorKey(Hint hint) {
        PolicyKey key = PolicyKey.of(hint.adds().replace("=", ""));
        return key != null && key.has(PolicyKey.Trait.OPERATOR);
    }

    private static Hint key(String text, PolicyKey key) {
        return new Hint(text, key + "=");
    }
}
