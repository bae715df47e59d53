package io.leveret.node.broker.definitions;

import static io.leveret.node.broker.definitions.ImageEdit.inVhost;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.BindingOrder.Target;
import io.leveret.node.broker.definitions.DefinitionChange.DeclareQueue;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteExchange;
import io.leveret.node.broker.definitions.DefinitionsImage.ParameterKey;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Validates and applies changes to exchanges, queues and bindings. */
final class TopologyRules {
    private static final ParameterKey VHOST_LIMITS = new ParameterKey("vhost-limits", "limits");

    private TopologyRules() {}

    static Outcome declareExchange(ImageEdit edit, ExchangeDefinition exchange) {
        if (!edit.vhosts.containsKey(exchange.name().vhost())) {
            return AccessRules.vhostNotFound(exchange.name().vhost());
        }
        ExchangeDefinition current = edit.exchange(exchange.name());
        if (current != null) {
            String diff = EquivalenceCheck.findDifference(current, exchange);
            return diff == null ? Outcome.UNCHANGED : Outcome.refused(RefusalKind.PRECONDITION_FAILED, diff);
        }
        if (PredeclaredExchanges.isReserved(exchange.name())) {
            return Outcome.refused(
                    RefusalKind.ACCESS_REFUSED,
                    "exchange name '" + exchange.name().value() + "' contains reserved prefix 'amq.*'");
        }
        if (DelayQueue.isNeededBy(exchange) && edit.queue(DelayQueue.nameFor(exchange.name())) == null) {
            return queueNotFound(DelayQueue.nameFor(exchange.name()));
        }
        edit.addExchange(exchange);
        return Outcome.CREATED;
    }

    static Outcome deleteExchange(ImageEdit edit, DeleteExchange change) {
        ExchangeName name = change.exchange();
        if (name.value().isEmpty()) {
            return defaultExchangeRefusal();
        }
        if (PredeclaredExchanges.isReserved(name)) {
            return Outcome.refused(RefusalKind.ACCESS_REFUSED, "deletion of system exchange " + name + " not allowed");
        }
        ExchangeDefinition exchange = edit.exchange(name);
        if (exchange == null) {
            return exchangeNotFound(name);
        }
        if (change.ifUnused() && !edit.bindingsFrom(name).isEmpty()) {
            return Outcome.refused(RefusalKind.PRECONDITION_FAILED, "exchange " + name + " in use");
        }
        edit.deleteExchange(name);
        // Only an unconditional request drops delayed messages. The active cluster sends its queue deletions
        // separately.
        if (DelayQueue.isNeededBy(exchange) && !change.ifUnused() && !edit.isReplicated) {
            edit.deleteQueue(DelayQueue.nameFor(name));
        }
        return Outcome.DELETED;
    }

    static Outcome bind(ImageEdit edit, BindingDefinition binding) {
        Outcome refusal = validateEndpoints(edit, binding);
        if (refusal != null) {
            return refusal;
        }
        return edit.addBinding(binding) ? Outcome.CREATED : Outcome.UNCHANGED;
    }

    static Outcome unbind(ImageEdit edit, BindingDefinition binding) {
        Outcome refusal = validateEndpoints(edit, binding);
        if (refusal != null) {
            return refusal;
        }
        return edit.removeBinding(binding) ? Outcome.DELETED : Outcome.UNCHANGED;
    }

    static Outcome declareQueue(ImageEdit edit, DeclareQueue change) {
        QueueDefinition queue = change.queue();
        VhostName vhost = queue.name().vhost();
        if (!edit.vhosts.containsKey(vhost)) {
            return AccessRules.vhostNotFound(vhost);
        }
        QueueDefinition current = edit.queue(queue.name());
        if (current != null) {
            if (!Objects.equals(edit.owners.get(queue.name()), change.owner())) {
                return queueLocked(queue.name());
            }
            String diff = EquivalenceCheck.findDifference(current, queue);
            return diff == null ? Outcome.UNCHANGED : Outcome.refused(RefusalKind.PRECONDITION_FAILED, diff);
        }
        long limit = QueueLimit.of(inVhost(edit.parameters, vhost).get(VHOST_LIMITS));
        if (limit != QueueLimit.NONE && isOverLimit(edit, queue, limit)) {
            return Outcome.refused(
                    RefusalKind.PRECONDITION_FAILED,
                    "cannot declare queue '" + queue.name().value() + "': queue limit in vhost '" + vhost + "' ("
                            + limit + ") is reached");
        }
        edit.addQueue(queue, change.owner());
        return Outcome.CREATED;
    }

    /** Checks the vhost's queue limit. Internal queues count, as in release 0.3.0, until their feature flag is on. */
    private static boolean isOverLimit(ImageEdit edit, QueueDefinition queue, long limit) {
        VhostName vhost = queue.name().vhost();
        int ordinaryCount = inVhost(edit.queues, vhost).size();
        return edit.internal.isEnabled(Feature.INTERNAL_QUEUES)
                ? !queue.kind().isInternal() && ordinaryCount >= limit
                : ordinaryCount + inVhost(edit.internalQueues, vhost).size() >= limit;
    }

    static Outcome deleteQueue(ImageEdit edit, QueueName name) {
        ExchangeDefinition exchange = edit.exchange(DelayQueue.exchangeOf(name));
        if (exchange != null
                && DelayQueue.isNeededBy(exchange)
                && DelayQueue.nameFor(exchange.name()).equals(name)) {
            return Outcome.refused(
                    RefusalKind.ACCESS_REFUSED,
                    "queue " + name + " has the delayed messages of exchange " + exchange.name()
                            + ". It is deleted with the exchange.");
        }
        return edit.deleteQueue(name) ? Outcome.DELETED : queueNotFound(name);
    }

    static Outcome deleteQueueIfOwner(ImageEdit edit, QueueName name, @Nullable QueueOwner owner) {
        return Objects.equals(edit.owners.get(name), owner) ? deleteQueue(edit, name) : queueNotFound(name);
    }

    static Outcome setExpiry(ImageEdit edit, QueueName name, long millis) {
        QueueDefinition queue = edit.queue(name);
        if (queue == null || queue.kind().isInternal()) {
            return queueNotFound(name);
        }
        Map<String, Object> arguments = new TreeMap<>(queue.arguments());
        if (millis == Long.MAX_VALUE) {
            arguments.remove(PolicyKey.EXPIRES.argument());
        } else {
            arguments.put(PolicyKey.EXPIRES.argument(), millis);
        }
        if (arguments.equals(queue.arguments())) {
            return Outcome.UNCHANGED;
        }
        edit.updateQueue(new QueueDefinition(
                name,
                queue.isDurable(),
                queue.isExclusive(),
                queue.isAutoDelete(),
                Collections.unmodifiableMap(arguments)));
        return Outcome.UPDATED;
    }

    /** Pauses a queue, or resumes it if {@code pause} is null. */
    static Outcome setPause(ImageEdit edit, QueueName name, @Nullable QueuePause pause) {
        if (edit.queue(name) == null) {
            return queueNotFound(name);
        }
        if (Objects.equals(edit.pause(name), pause)) {
            return Outcome.UNCHANGED;
        }
        edit.setPause(name, pause);
        return Outcome.UPDATED;
    }

    private static @Nullable Outcome validateEndpoints(ImageEdit edit, BindingDefinition binding) {
        Target target = Target.of(binding);
        boolean targetsDefaultExchange =
                target.kind() == Kind.EXCHANGE && target.name().isEmpty();
        if (binding.source().value().isEmpty() || targetsDefaultExchange) {
            return defaultExchangeRefusal();
        }
        if (edit.exchange(binding.source()) == null) {
            return exchangeNotFound(binding.source());
        }
        if (edit.exists(target)) {
            return null;
        }
        return target.kind() == Kind.QUEUE
                ? queueNotFound(new QueueName(target.vhost(), target.name()))
                : exchangeNotFound(new ExchangeName(target.vhost(), target.name()));
    }

    private static Outcome queueLocked(QueueName name) {
        return Outcome.refused(
                RefusalKind.RESOURCE_LOCKED,
                "cannot obtain exclusive access to locked queue " + name
                        + ". It could be originally declared on another connection or the exclusive property value does"
                        + " not match that of the original declaration.");
    }

    private static Outcome defaultExchangeRefusal() {
        return Outcome.refused(RefusalKind.ACCESS_REFUSED, "operation not permitted on the default exchange");
    }

    private static Outcome exchangeNotFound(ExchangeName name) {
        return Outcome.refused(RefusalKind.NOT_FOUND, "no exchange " + name);
    }

    private static Outcome queueNotFound(QueueName name) {
        return Outcome.refused(RefusalKind.NOT_FOUND, "no queue " + name);
    }
}
