package io.leveret.admin.policy;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.web.text.ErrorMessages;
import io.leveret.model.api.BindingOperations;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.BindingDeclaration;
import io.leveret.model.control.ExchangeDeclaration;
import io.leveret.model.control.QueueDeclaration;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueType;
import io.leveret.model.view.BindingView;
import io.leveret.model.view.PolicyView;
import io.leveret.model.view.QueueView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the dead-letter exchange that a policy names, and a mirrored queue of the same name. The exchange is a
 * fanout, because a routing key in the policy would also reroute queues that declare their own exchange. Thread-safe.
 */
final class DeadLetterQueueCreator {
    /** The form's checkbox. */
    static final String FIELD = "create-queue";

    /** High enough to exclude the queue from most policies that are added later. */
    private static final int MIN_PRIORITY = 1000;

    private static final String POLICY_PREFIX = "keep-";

    private static final PolicyOperations POLICIES = PolicyOperations.forPath("policies");
    private static final List<String> KEPT_KEYS =
            PolicyPreset.FAILOVER_KEYS.stream().map(PolicyKey::key).toList();

    /** The keys with which the queue would retry its messages, and dead-letter them to itself. */
    private static final Pattern RETRY_KEY = Pattern.compile("^(dead-letter|delayed-retry|delivery)-");

    private final BrokerQueries queries;
    private final BrokerCommands commands;

    DeadLetterQueueCreator(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    /** Whether a policy is one that this class has created to keep other policies away from a queue. */
    static boolean isIsolating(PolicyView policy) {
        return policy.name().startsWith(POLICY_PREFIX)
                && policy.priority() >= MIN_PRIORITY
                && policy.pattern().endsWith("$");
    }

    /** Creates what a valid form's exchange lacks, and returns the form, with an error if that fails. Idempotent. */
    PolicyForm create(PolicyForm form) {
        String name = form.value(PolicyKey.DEAD_LETTER_EXCHANGE).orElse("");
        if (name.isBlank()) {
            return form.withError("Enter a name as dead-letter-exchange, or clear the box that creates its queue.");
        }
        try {
            create(form, name);
            return form;
        } catch (BrokerRefusedException e) {
            return form.withError("The dead-letter queue " + name + " could not be set up: "
                    + ErrorMessages.inWords(e.error().reason()));
        }
    }

    private void create(PolicyForm form, String name) {
        String vhost = form.vhost();
        List<BindingView> bindings = bindings(vhost, name);
        QueueView existing = queries.find(QueueOperations.GET.at(vhost, name)).orElse(null);
        if (!bindings.isEmpty()) {
            if (boundQueues(bindings).anyMatch(name::equals)) {
                isolate(form, name, existing);
            }
            return;
        }
        commands.apply(ExchangeOperations.DECLARE
                .at(vhost, name)
                .withBody(new ExchangeDeclaration("fanout", true, false, false, Map.of())));
        // The policy comes first, so that an interrupted attempt leaves no queue under the limits of other policies.
        isolate(form, name, existing);
        if (existing == null) {
            commands.apply(QueueOperations.DECLARE
                    .at(vhost, name)
                    .withBody(new QueueDeclaration(true, false, Map.of(), null)));
        }
        commands.apply(
                BindingOperations.BIND.at(vhost, name, "q", name).withBody(new BindingDeclaration("", Map.of())));
    }

    /**
     * Gives the queue a plain mirroring policy above all others. An existing queue keeps its settings, whereas a new one
     * gets nothing that retries, expires or deduplicates its messages.
     */
    private void isolate(PolicyForm form, String queue, @Nullable QueueView existing) {
        List<PolicyView> policies = queries.get(POLICIES.listInVhost.at(form.vhost()));
        String name = choosePolicyName(form, queue, policies);
        QueueType type = existing == null ? QueueType.CLASSIC : QueueType.of(existing.type());
        PolicyStack current = PolicyStack.of(policies, queue, type);
        Map<String, Object> definition = current.definition();
        boolean isMirrored = type.replicatesByMajority() || definition.containsKey(PolicyKey.HA_MODE.key());
        if (existing != null && isMirrored && !PolicyStack.matches(form.pattern(), queue)) {
            return;
        }
        if (existing == null && !current.contains(name)) {
            definition.keySet().retainAll(KEPT_KEYS);
        } else if (queue.equals(definition.get(PolicyKey.DEAD_LETTER_EXCHANGE.key()))) {
            definition.keySet().removeIf(RETRY_KEY.asPredicate());
        }
        if (definition.putIfAbsent(PolicyKey.HA_MODE.key(), "all") == null) {
            definition.put(PolicyKey.HA_SYNC_MODE.key(), "automatic");
        }
        long highest = policies.stream()
                .filter(policy -> !policy.name().equals(name) && PolicyStack.matches(policy.pattern(), queue))
                .mapToLong(PolicyView::priority)
                .reduce(Long.parseLong(form.priority()), Math::max);
        long priority = Math.min(Integer.MAX_VALUE, Math.max(Math.max(MIN_PRIORITY, current.priority()), highest + 1));
        commands.apply(POLICIES.save
                .at(form.vhost(), name)
                .withBody(Map.of(
                        "pattern",
                        PolicyForm.exactPattern(queue),
                        "apply-to",
                        "queues",
                        "priority",
                        priority,
                        "definition",
                        definition)));
    }

    /** Avoids the names of policies that are for other objects. */
    private static String choosePolicyName(PolicyForm form, String queue, List<PolicyView> policies) {
        String pattern = PolicyForm.exactPattern(queue);
        Set<String> taken = policies.stream()
                .filter(policy ->
                        !policy.pattern().equals(pattern) || !policy.applyTo().equals("queues"))
                .map(PolicyView::name)
                .collect(Collectors.toSet());
        String name = POLICY_PREFIX + queue;
        for (int suffix = 2; taken.contains(name) || name.equals(form.name()); suffix++) {
            name = POLICY_PREFIX + queue + "-" + suffix;
        }
        return name;
    }

    private List<BindingView> bindings(String vhost, String exchange) {
        return queries.find(ExchangeOperations.BINDINGS_FROM.at(vhost, exchange))
                .orElse(List.of());
    }

    private static Stream<String> boundQueues(List<BindingView> bindings) {
        return bindings.stream()
                .filter(binding -> binding.destinationType().equals("queue"))
                .map(BindingView::destination);
    }

    /** Says where the dead letters of a saved policy go, and warns if it applies to a queue that receives them. */
    String describeResult(PolicyForm form) {
        String name = form.value(PolicyKey.DEAD_LETTER_EXCHANGE).orElse("");
        List<PolicyView> policies = queries.get(POLICIES.listInVhost.at(form.vhost()));
        String warning = boundQueues(bindings(form.vhost(), name))
                .filter(queue -> PolicyStack.matches(form.pattern(), queue))
                .flatMap(queue -> queries.find(QueueOperations.GET.at(form.vhost(), queue)).stream())
                .filter(queue -> PolicyStack.of(policies, queue.name(), QueueType.of(queue.type()))
                        .contains(form.name()))
                .findFirst()
                .map(queue -> "It also applies to the bound queue " + queue.name() + ", so narrow its pattern. ")
                .orElse("");
        return "Its dead letters go to " + name + ". " + warning;
    }
}
