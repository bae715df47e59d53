package io.leveret.node.control.effects;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.node.broker.definitions.BindingOrder;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;

/** The two states of one vhost, with what differs between them. Not thread-safe. */
final class VhostChange {
    final VhostName vhost;
    final VhostState before;
    final VhostState after;
    final List<BindingDefinition> removedBindings = new ArrayList<>();
    final List<BindingDefinition> addedBindings = new ArrayList<>();
    final boolean changesPolicies;
    final boolean changesExchanges;

    /** Whether a queue, an exchange or a binding differs. */
    final boolean changesTopology;

    VhostChange(VhostState before, DefinitionsImage image) {
        this.vhost = before.vhost;
        this.before = before;
        this.after = new VhostState(image, vhost, before);
        changesPolicies = !before.hasPoliciesOf(image);
        changesExchanges = !before.exchanges().equals(after.exchanges());
        if (!before.image.sharesBindingsWith(after.image) && after.image.vhost(vhost) != null) {
            before.exchanges().values().forEach(exchange -> compareBindings(exchange.name()));
            if (changesExchanges) {
                after.exchanges().values().stream()
                        .filter(exchange -> before.image.exchange(exchange.name()) == null)
                        .forEach(exchange -> compareBindings(exchange.name()));
            }
        }
        changesTopology = !removedBindings.isEmpty()
                || !addedBindings.isEmpty()
                || changesExchanges
                || !before.image.queues(vhost).equals(after.image.queues(vhost))
                || !before.image.internalQueues(vhost).equals(after.image.internalQueues(vhost));
    }

    /** Merges the two sorted sets, in which unchanged bindings are the same instances. */
    @SuppressWarnings("ReferenceEquality")
    private void compareBindings(ExchangeName source) {
        NavigableSet<BindingDefinition> oldBindings = before.image.bindingsFrom(source);
        NavigableSet<BindingDefinition> newBindings = after.image.bindingsFrom(source);
        if (oldBindings == newBindings) {
            return;
        }
        Deque<BindingDefinition> remaining = new ArrayDeque<>(newBindings);
        for (BindingDefinition old : oldBindings) {
            int order = 1;
            while (!remaining.isEmpty()) {
                order = remaining.element() == old ? 0 : BindingOrder.INSTANCE.compare(remaining.element(), old);
                if (order >= 0) {
                    break;
                }
                addedBindings.add(remaining.remove());
            }
            if (order == 0) {
                remaining.remove();
            } else {
                removedBindings.add(old);
            }
        }
        addedBindings.addAll(remaining);
    }
}
