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
import io.leveret.model.view.PolicyReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Creates the dead-letter exchange that a policy names, and a mirrored queue of the same name. The exchange is a
 * fanout, because a routing key in the policy would also reroute queues that declare their own exchange. Thread-safe.
 */
final class DeadLetterQueueCreator {
    /** The form's checkbox. */
    static final String FIELD = "create-queue";

    /** High enough to exclude the queue from most policies that are added later. */
    private static final int MIN_PRIORITY = 1000;

    private static final PolicyOperations POLICIES = PolicyOperations.forPath("policies");
    private static final List<String> KEPT_KEYS =
            List.of(PolicyKey.HA_MIN_IN_SYNC.key(), PolicyKey.HA_PROMOTE_ON_FAILURE.key());

    private final BrokerQueries queries;
    private final BrokerCommands commands;

    DeadLetterQueueCreator(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    /** Creates what a valid form's exchange lacks, and returns the form, with an error if that fails. Idempotent. */
    PolicyForm create(PolicyForm form) {
        String name = form.value(PolicyKey.DEAD_LETTER_EXCHANGE).orElse("");
        if (name.isBlank()) {
            return form.withError("Enter a name as dead-letter-exchange, or clear the box that creates its queue.");
        }
        try {
            if (queries.find(ExchangeOperations.BINDINGS_FROM.at(form.vhost(), name))
                    .orElse(List.of())
                    .isEmpty()) {
                create(form.vhost(), name, Integer.parseInt(form.priority()));
            }
            return form;
        } catch (BrokerRefusedException e) {
            return form.withError("The dead-letter queue " + name + " could not be set up: "
                    + ErrorMessages.inWords(e.error().reason()));
        }
    }

    private void create(String vhost, String name, int policyPriority) {
        commands.apply(ExchangeOperations.DECLARE
                .at(vhost, name)
                .withBody(new ExchangeDeclaration("fanout", true, false, false, Map.of())));
        if (queries.find(PolicyOperations.EXPLAIN_QUEUE.at(vhost, name)).isEmpty()) {
            commands.apply(QueueOperations.DECLARE
                    .at(vhost, name)
                    .withBody(new QueueDeclaration(true, false, Map.of(), null)));
            isolate(vhost, name, policyPriority);
        }
        commands.apply(
                BindingOperations.BIND.at(vhost, name, "q", name).withBody(new BindingDeclaration("", Map.of())));
    }

    /** Gives a new queue a plain policy above all others, so that none retries, expires or deduplicates its messages. */
    private void isolate(String vhost, String queue, int policyPriority) {
        String name = "keep-" + queue;
        if (queries.find(POLICIES.get.at(vhost, name)).isPresent()) {
            return;
        }
        PolicyReport report = queries.get(PolicyOperations.EXPLAIN_QUEUE.at(vhost, queue));
        long highest = report.policies().stream()
                .mapToLong(PolicyReport.Match::priority)
                .reduce(policyPriority, Math::max);
        long priority = Math.min(Integer.MAX_VALUE, Math.max(MIN_PRIORITY, highest + 1));
        Map<String, Object> definition = new LinkedHashMap<>();
        definition.put(PolicyKey.HA_MODE.key(), "all");
        definition.put(PolicyKey.HA_SYNC_MODE.key(), "automatic");
        for (PolicyReport.Setting setting : report.settings()) {
            if (KEPT_KEYS.contains(setting.key()) && setting.value() != null) {
                definition.put(setting.key(), setting.value());
            }
        }
        commands.apply(POLICIES.save
                .at(vhost, name)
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

    /** Says where the dead letters of a saved policy go, and warns if it applies to that queue too. */
    String describeResult(PolicyForm form) {
        String name = form.value(PolicyKey.DEAD_LETTER_EXCHANGE).orElse("");
        boolean appliesToTarget = queries.find(PolicyOperations.EXPLAIN_QUEUE.at(form.vhost(), name)).stream()
                .flatMap(report -> report.policies().stream())
                .anyMatch(match -> match.applies() && match.name().equals(form.name()));
        return "Its dead letters go to " + name + ". "
                + (appliesToTarget ? "It also applies to that queue, so narrow its pattern. " : "");
    }
}
