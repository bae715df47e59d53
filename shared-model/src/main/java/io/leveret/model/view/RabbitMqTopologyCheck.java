package io.leveret.model.view;

import io.leveret.model.LosslessUtf8;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyKey.Trait;
import io.leveret.model.definition.QueueType;
import io.leveret.model.definition.RabbitMqSupport.Advice;
import io.leveret.model.definition.ResolvedSettings;
import io.leveret.model.view.DefinitionsView.ExportedBinding;
import io.leveret.model.view.DefinitionsView.ExportedExchange;
import io.leveret.model.view.DefinitionsView.ExportedQueue;
import io.leveret.model.view.RabbitMqWarnings.Subject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks whether RabbitMQ would declare the queues, exchanges and bindings of an export. Not thread-safe. */
final class RabbitMqTopologyCheck {
    /** How an export writes an AMQP timestamp, for which JSON has no type. */
    private static final Pattern TIMESTAMP = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.000Z");

    private final DefinitionsView definitions;
    private final RabbitMqWarnings warnings;
    private final Set<Subject> boundObjects = new HashSet<>();

    RabbitMqTopologyCheck(DefinitionsView definitions, RabbitMqWarnings warnings) {
        this.definitions = definitions;
        this.warnings = warnings;
    }

    void run() {
        definitions.exchanges().forEach(this::checkExchange);
        definitions.bindings().forEach(this::checkBinding);
        definitions.queues().forEach(this::checkQueue);
    }

    private void checkExchange(ExportedExchange exchange) {
        Subject subject = new Subject("exchange", exchange.name(), exchange.vhost());
        checkNulls(subject, exchange.arguments(), "");
        if (exchange.type().startsWith("x-")) {
            // Plugins are named after their type, such as rabbitmq_consistent_hash_exchange.
            warnings.addMissingPlugin(
                    subject, "rabbitmq_" + exchange.type().substring(2).replace('-', '_') + "_exchange");
        }
        Object header = exchange.arguments().get("hash-header");
        if (exchange.type().equals("x-consistent-hash") && header != null && !(header instanceof String)) {
            warnings.addRefusal(subject, "a hash-header that is not a string", "Name a header, or remove the argument");
        }
    }

    private void checkBinding(ExportedBinding binding) {
        Subject subject = new Subject(binding.destinationType(), binding.destination(), binding.vhost());
        boundObjects.add(subject);
        String place = " of its binding from '" + binding.source() + "'";
        checkNulls(subject, binding.arguments(), place);
        String retyped = findArguments(
                binding.arguments(),
                value -> value instanceof String text
                        && (text.startsWith(LosslessUtf8.BASE64_PREFIX)
                                || TIMESTAMP.matcher(text).matches()));
        if (!retyped.isEmpty()) {
            warnings.add(
                    subject,
                    "imports the argument " + retyped + place + " as text, so a timestamp or a binary header"
                            + " no longer matches it. Declare that binding over AMQP.");
        }
        if (MqttQueueNames.isSubscription(binding.destination())
                && !binding.arguments().isEmpty()) {
            warnings.addShared(
                    subject,
                    "cannot resume an MQTT session whose imported bindings have arguments."
                            + " Remove them, or export with --stable, which omits sessions.");
        }
        if (binding.source().equals("amq.rabbitmq.event")) {
            warnings.addMissingPlugin(subject, "rabbitmq_event_exchange");
        }
    }

    private void checkQueue(ExportedQueue queue) {
        Subject subject = new Subject("queue", queue.name(), queue.vhost());
        QueueType type = QueueType.declaredBy(queue.arguments());
        String outcome =
                boundObjects.contains(subject) ? ", and its bindings then stop the import" : " without an error";
        if (queue.name().startsWith("amq.")) {
            warnings.addShared(
                    subject,
                    "skips a queue named amq.*" + outcome + ". Export with --stable, which omits such queues.");
        } else if (type.replicatesByMajority() && queue.isAutoDelete()) {
            warnings.add(
                    subject, "skips an auto-delete quorum queue" + outcome + ". Replace auto_delete with x-expires.");
        } else if (MqttQueueNames.isShared(queue.name())) {
            warnings.addShared(
                    subject,
                    "has no shared MQTT subscriptions, so such a queue fills without a consumer."
                            + " Export with --stable, which omits such queues.");
        }
        checkNulls(subject, queue.arguments(), "");
        checkQueueArguments(subject, type, queue.arguments());
    }

    private void checkQueueArguments(Subject subject, QueueType type, Map<String, Object> arguments) {
        ResolvedSettings settings = ResolvedSettings.of(arguments, Map.of());
        Map<Advice, List<String>> ignored = new LinkedHashMap<>();
        for (String name : new TreeSet<>(arguments.keySet())) {
            PolicyKey key = PolicyKey.ofArgument(name);
            if (key == null || key.isInRabbitMqFor(type)) {
                continue;
            }
            Advice absence = key.rabbitMq().absence();
            if (!key.has(Trait.EXTENSION)) {
                boolean isLost = key.isInRabbitMqFor(QueueType.QUORUM)
                        && (key.has(Trait.DISCARDS) || key.has(Trait.AFFECTS_SAFETY));
                warnings.addRefusal(
                        subject,
                        name + " for a " + type.keyword() + " queue",
                        "Remove it here and in the clients' declarations"
                                + (isLost ? ", or use a quorum queue to keep its effect" : ""));
            } else if (absence != null && settings.isSet(key)) {
                ignored.computeIfAbsent(absence, advice -> new ArrayList<>()).add(name);
            }
        }
        ignored.forEach((advice, names) -> warnings.add(
                subject, "ignores " + String.join(", ", names) + ", so " + RabbitMqWarnings.describe(advice)));
    }

    private void checkNulls(Subject subject, Map<String, Object> arguments, String place) {
        String names = findArguments(arguments, Objects::isNull);
        if (!names.isEmpty()) {
            warnings.addRefusal(
                    subject, "null in the argument " + names + place, "Remove it, or declare the object over AMQP");
        }
    }

    /** Returns the quoted names of the arguments that have such a value at any depth; empty if there are none. */
    private static String findArguments(Map<String, Object> arguments, Predicate<@Nullable Object> filter) {
        return RabbitMqWarnings.quote(arguments.keySet().stream()
                .filter(name -> contains(arguments.get(name), filter))
                .sorted()
                .toList());
    }

    private static boolean contains(@Nullable Object value, Predicate<@Nullable Object> filter) {
        Object items = value instanceof Map<?, ?> table ? table.values() : value;
        return items instanceof Collection<?> list
                ? list.stream().anyMatch(item -> contains(item, filter))
                : filter.test(value);
    }
}
