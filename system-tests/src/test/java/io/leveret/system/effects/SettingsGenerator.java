package io.leveret.system.effects;

import io.leveret.model.view.DeadLetterView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Draws queue arguments and policy keys, with values that {@link QueueProbe} can distinguish. Deterministic. */
final class SettingsGenerator {
    /** Leveret's own keys, which provisioning tools send as text. */
    private static final List<String> TEXT_KEYS = List.of("inherit", "x-message-deduplication", "delayed-retry-min");

    private final Dice dice;

    SettingsGenerator(Dice dice) {
        this.dice = dice;
    }

    Map<String, Object> drawArguments() {
        Map<String, Object> keys = new TreeMap<>();
        List<Consumer<Map<String, Object>>> settings = List.of(
                this::addLimit,
                this::addOverflow,
                this::addTtl,
                this::addDeadLettering,
                this::addRetry,
                this::addDeduplication);
        for (int i = dice.between(0, 3); i > 0; i--) {
            dice.oneOf(settings).accept(keys);
        }
        keys.remove("dead-letter-reasons"); // only policies have it
        Map<String, Object> arguments = new TreeMap<>();
        keys.forEach((key, value) -> arguments.put(key.startsWith("x-") ? key : "x-" + key, value));
        if (dice.isOneIn(3)) {
            arguments.put("x-queue-type", "quorum");
        }
        return arguments;
    }

    /** Adds random keys to those of a policy, or replaces their values. */
    Map<String, Object> drawKeys(boolean isOperator, Map<String, Object> keys) {
        List<Consumer<Map<String, Object>>> settings = isOperator
                ? List.of(this::addLimit, this::addOverflow, this::addTtl, this::addRetry, this::addMirroring)
                : List.of(
                        this::addLimit,
                        this::addLimit,
                        this::addOverflow,
                        this::addTtl,
                        this::addRetry,
                        this::addMirroring,
                        this::addDeadLettering,
                        this::addDeadLettering,
                        this::addDeadLetterDetail,
                        this::addDeduplication,
                        this::addAlternateExchange);
        for (int i = dice.between(1, keys.isEmpty() ? 4 : 2); i > 0; i--) {
            dice.oneOf(settings).accept(keys);
        }
        if (!isOperator && dice.isOneIn(2)) {
            keys.put("inherit", !dice.isOneIn(5));
        }
        if (dice.isOneIn(3)) {
            TEXT_KEYS.forEach(key -> keys.computeIfPresent(key, (name, value) -> value.toString()));
        }
        return keys;
    }

    Map<String, Object> drawExchangeKeys() {
        Map<String, Object> keys = new TreeMap<>();
        addAlternateExchange(keys);
        return keys;
    }

    /** The byte limits admit fewer large messages than any length limit, so that neither hides the other. */
    private void addLimit(Map<String, Object> keys) {
        if (dice.isOneIn(3)) {
            keys.put("max-length-bytes", dice.between(1, 2) * QueueProbe.LARGE_BYTES);
        } else {
            keys.put("max-length", dice.between(QueueProbe.LARGE_BURST, QueueProbe.SMALL_BURST - 2));
        }
        if (dice.isOneIn(3)) {
            addOverflow(keys);
        }
    }

    private void addOverflow(Map<String, Object> keys) {
        keys.put(
                "overflow", dice.oneOf(List.of("drop-head", "reject-publish", "reject-publish", "reject-publish-dlx")));
    }

    private void addTtl(Map<String, Object> keys) {
        keys.put("message-ttl", dice.isOneIn(8) ? 0 : dice.between(1, 3) * QueueProbe.HOUR_MILLIS);
    }

    private void addDeadLettering(Map<String, Object> keys) {
        keys.remove("dead-letter-routing-key");
        if (dice.isOneIn(4)) {
            keys.put("dead-letter-exchange", "");
            keys.put("dead-letter-routing-key", dice.oneOf(TopologyGenerator.DEAD_LETTER_QUEUES));
        } else {
            keys.put(
                    "dead-letter-exchange",
                    dice.isOneIn(5) ? "missing" : dice.oneOf(TopologyGenerator.DEAD_LETTER_EXCHANGES));
        }
        for (int i = dice.between(0, 2); i > 0; i--) {
            addDeadLetterDetail(keys);
        }
    }

    private void addDeadLetterDetail(Map<String, Object> keys) {
        switch (dice.between(1, 3)) {
            case 1 -> keys.put("dead-letter-routing-key", dice.oneOf(TopologyGenerator.BINDING_KEYS));
            case 2 -> keys.put("dead-letter-strategy", dice.isOneIn(4) ? "at-most-once" : "at-least-once");
            default -> keys.put("dead-letter-reasons", drawReasons());
        }
    }

    private Object drawReasons() {
        List<String> reasons = Stream.generate(() -> dice.oneOf(DeadLetterView.REASONS))
                .limit(3)
                .distinct()
                .toList();
        return dice.isOneIn(3) ? String.join(",", reasons) : reasons;
    }

    /** The type {@code failed} delays a reject but not a nack, so that the delivery limit can still be reached. */
    private void addRetry(Map<String, Object> keys) {
        int choice = dice.between(1, 4);
        if (choice != 1) {
            keys.put("delivery-limit", dice.between(1, QueueProbe.MAX_DELIVERIES - 2));
        }
        if (choice <= 2) {
            keys.put("delayed-retry-type", "failed");
            keys.put("delayed-retry-min", QueueProbe.HOUR_MILLIS);
        } else if (choice == 3) {
            keys.put("delayed-retry-type", "disabled");
        }
    }

    private void addDeduplication(Map<String, Object> keys) {
        keys.put("x-message-deduplication", !dice.isOneIn(4));
    }

    private void addMirroring(Map<String, Object> keys) {
        keys.remove("ha-params");
        keys.put("ha-mode", dice.isOneIn(2) ? "all" : "exactly");
        if ("exactly".equals(keys.get("ha-mode"))) {
            keys.put("ha-params", dice.between(1, 3));
        }
    }

    private void addAlternateExchange(Map<String, Object> keys) {
        keys.put("alternate-exchange", dice.oneOf(List.of("spare.a", "spare.a", "spare.b", "spare.b", "missing")));
    }
}
