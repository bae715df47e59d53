package io.leveret.admin.policy;

import io.leveret.model.definition.PolicyKeys;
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
                    key("Message TTL", PolicyKeys.MESSAGE_TTL),
                    key("Expires", PolicyKeys.EXPIRES),
                    key("Consumer timeout", PolicyKeys.CONSUMER_TIMEOUT),
                    key("Diagnosis period", PolicyKeys.DIAGNOSIS_PERIOD),
                    key("Max length", PolicyKeys.MAX_LENGTH),
                    key("Max length bytes", PolicyKeys.MAX_LENGTH_BYTES),
                    key("Overflow behaviour", PolicyKeys.OVERFLOW),
                    key("Dead letter exchange", PolicyKeys.DEAD_LETTER_EXCHANGE),
                    key("Dead letter routing key", PolicyKeys.DEAD_LETTER_ROUTING_KEY),
                    new Hint("Dead letter at least once", PolicyKeys.DEAD_LETTER_STRATEGY + "=at-least-once"),
                    new Hint("Reject when full", PolicyKeys.OVERFLOW + "=reject-publish"),
                    new Hint(
                            "Deduplicate for 10 minutes",
                            PolicyKeys.MESSAGE_DEDUPLICATION + "=true; " + PolicyKeys.CACHE_TTL + "=600000"),
                    new Hint("Lazy", PolicyKeys.QUEUE_MODE + "=lazy")));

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
                            key("HA mode", PolicyKeys.HA_MODE),
                            key("HA params", PolicyKeys.HA_PARAMS),
                            key("HA sync mode", PolicyKeys.HA_SYNC_MODE),
                            key("HA sync batch size", PolicyKeys.HA_SYNC_BATCH_SIZE),
                            key("HA promote on shutdown", PolicyKeys.HA_PROMOTE_ON_SHUTDOWN),
                            key("HA promote on failure", PolicyKeys.HA_PROMOTE_ON_FAILURE),
                            key("HA minimum in sync", PolicyKeys.HA_MIN_IN_SYNC),
                            key("HA replace lost", PolicyKeys.HA_REPLACE_LOST),
                            new Hint("Keep unacked in a failover", PolicyKeys.HA_KEEP_UNACKED + "=true"),
                            key("Leader locator", PolicyKeys.QUEUE_MASTER_LOCATOR))),
            QUEUES,
            new Group(
                    "Retries",
                    List.of(
                            new Hint(
                                    "Retry 5 times with backoff",
                                    PolicyKeys.DELAYED_RETRY_TYPE + "=all; " + PolicyKeys.DELAYED_RETRY_MIN + "=1000; "
                                            + PolicyKeys.DELAYED_RETRY_MAX + "=60000; "
                                            + PolicyKeys.DELAYED_RETRY_MULTIPLIER + "=2; "
                                            + PolicyKeys.DELIVERY_LIMIT + "=5"),
                            key("Retry type", PolicyKeys.DELAYED_RETRY_TYPE),
                            key("Retry min delay", PolicyKeys.DELAYED_RETRY_MIN),
                            key("Retry max delay", PolicyKeys.DELAYED_RETRY_MAX),
                            key("Retry multiplier", PolicyKeys.DELAYED_RETRY_MULTIPLIER),
                            key("Delivery limit", PolicyKeys.DELIVERY_LIMIT))),
            new Group("Exchanges", List.of(key("Alternate exchange", PolicyKeys.ALTERNATE_EXCHANGE))));

    private static final List<Group> OPERATOR_GROUPS = List.of(new Group(
            "Queues",
            POLICY_GROUPS.stream()
                    .flatMap(group -> group.hints().stream())
                    .filter(hint -> PolicyKeys.OPERATOR.contains(hint.adds().replace("=", "")))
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

    private static Hint key(String text, String key) {
        return new Hint(text, key + "=");
    }
}
