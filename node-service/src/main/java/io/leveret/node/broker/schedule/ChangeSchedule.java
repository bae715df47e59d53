package io.leveret.node.broker.schedule;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The batches in which many changes are submitted. All changes to a vhost form one metadata command if they
 * {@linkplain BatchSize fit}. Otherwise they follow their {@link Phase} and their {@link TopologyOrder}. See
 * docs/reference/plan.md, "Guarantees". Deterministic, and not thread-safe.
 */
public final class ChangeSchedule {
    /** Half of the node's limit on in-flight Raft proposals, so that other metadata changes can still proceed. */
    private static final int MAX_IN_FLIGHT = 512;

    /** Queues cost much more to create than other objects. */
    private static final int MAX_QUEUES_IN_FLIGHT = 128;

    /** Limits the queues in flight to 1/n of those declared so far, because they tend to get the same nodes. */
    private static final int IN_FLIGHT_DIVISOR = 8;

    private final DefinitionsImage before;
    private final DefinitionsImage after;
    private final List<Batch> batches = new ArrayList<>();
    private final List<List<DefinitionChange>> openGroups = new ArrayList<>();
    private BatchSize openSize = BatchSize.ZERO;

    /**
     * @param changes any order in which they can be applied to {@code before}. A {@code ReplacePolicies} must be the
     *     only policy change of its vhost.
     */
    public ChangeSchedule(DefinitionsImage before, List<DefinitionChange> changes) {
        this.before = before;
        this.after = applyAll(before, changes);
        List<List<Layer>> sections = sections(changes);
        if (before.isEnabled(Feature.DECLARATION_BATCHES)) {
            sections.forEach(this::addAtomically);
            closeBatch(true);
        } else {
            addIndividually(sections);
        }
    }

    public List<Batch> batches() {
        return batches;
    }

    /** Returns the declarations that must precede their queue's final policy, because it needs too many of them. */
    public static List<DefinitionChange.DeclareQueue> findEarlyQueues(
            DefinitionsImage before, List<DefinitionChange> changes) {
        BatchSize size = BatchSize.of(changes);
        if (size.policies() == 0 || size.queues() == 0 || size.fits(before)) {
            return List.of();
        }
        ChangeSchedule schedule = new ChangeSchedule(before, changes);
        PolicyMatcherCache interim = new PolicyMatcherCache(warning -> {});
        PolicyMatcherCache last = new PolicyMatcherCache(warning -> {});
        List<DefinitionChange.DeclareQueue> early = new ArrayList<>();
        DefinitionsImage image = before;
        for (Batch batch : schedule.batches) {
            for (DefinitionChange change : batch.changes()) {
                if (change instanceof DefinitionChange.PutVhost || Phase.isPolicyChange(change)) {
                    image = change.applyTo(image).image();
                } else if (change instanceof DefinitionChange.DeclareQueue declare
                        && !interim.forQueue(image, declare.queue())
                                .definition()
                                .equals(last.forQueue(schedule.after, declare.queue())
                                        .definition())) {
                    early.add(declare);
                }
            }
        }
        return early;
    }

    private static DefinitionsImage applyAll(DefinitionsImage before, List<DefinitionChange> changes) {
        DefinitionsImage image = before;
        for (DefinitionChange change : changes) {
            image = change.applyTo(image).image();
        }
        return image;
    }

    /** Returns the layers of what precedes all vhosts, of each vhost, and of what follows them. */
    private List<List<Layer>> sections(List<DefinitionChange> changes) {
        Map<Phase, List<DefinitionChange>> head = new EnumMap<>(Phase.class);
        Map<VhostName, Map<Phase, List<DefinitionChange>>> byVhost = new TreeMap<>();
        Map<Phase, List<DefinitionChange>> tail = new EnumMap<>(Phase.class);
        for (DefinitionChange change : changes.stream().flatMap(this::toSubmit).toList()) {
            Phase.Position position = Phase.of(change, before, after);
            Phase phase = position.phase();
            Map<Phase, List<DefinitionChange>> section = position.vhost() != null
                    ? byVhost.computeIfAbsent(position.vhost(), vhost -> new EnumMap<>(Phase.class))
                    : phase.compareTo(Phase.VHOST) < 0 ? head : tail;
            section.computeIfAbsent(phase, key -> new ArrayList<>()).add(change);
        }
        List<List<Layer>> sections = new ArrayList<>();
        sections.add(layers(head));
        byVhost.values().forEach(section -> sections.add(layers(section)));
        sections.add(layers(tail));
        return sections;
    }

    private Stream<DefinitionChange> toSubmit(DefinitionChange change) {
        if (change instanceof DefinitionChange.ReplacePolicies batch) {
            boolean isUsable = before.isEnabled(Feature.POLICY_BATCHES)
                    && !batch.replacements().isEmpty()
                    && !batch.isTooLarge();
            return isUsable ? Stream.of(batch) : batch.steps().stream();
        }
        return isOverwritten(change) ? Stream.empty() : Stream.of(change);
    }

    /** Whether the change sets a default of a new vhost, and a later change replaces that. */
    private boolean isOverwritten(DefinitionChange change) {
        boolean canBeDefault = change instanceof DefinitionChange.PutPermission
                || change instanceof DefinitionChange.PutParameter
                || change instanceof DefinitionChange.PutOperatorPolicy
                || change instanceof DefinitionChange.SetVhostSettings;
        return canBeDefault && change.applyTo(after).outcome().kind() == Outcome.Kind.UPDATED;
    }

    private List<Layer> layers(Map<Phase, List<DefinitionChange>> section) {
        List<Layer> layers = new ArrayList<>();
        section.forEach((phase, changes) -> layers.addAll(
                switch (phase) {
                    case TOPOLOGY -> TopologyOrder.sort(vhostOf(changes.get(0)), changes, before, after);
                    case REMOVALS -> Layer.ofRuns(changes, Object::getClass);
                    default -> List.of(Layer.ofIndependent(changes));
                }));
        return layers;
    }

    private VhostName vhostOf(DefinitionChange change) {
        return Objects.requireNonNull(Phase.of(change, before, after).vhost());
    }

    private void addAtomically(List<Layer> section) {
        List<List<DefinitionChange>> groups =
                section.stream().flatMap(layer -> layer.groups().stream()).toList();
        List<BatchSize> sizes = groups.stream().map(BatchSize::of).toList();
        BatchSize total = sizes.stream().reduce(BatchSize.ZERO, BatchSize::plus);
        if (total.fits(before)) {
            addToBatch(groups, total);
        } else {
            for (int i = 0; i < groups.size(); i++) {
                addToBatch(List.of(groups.get(i)), sizes.get(i));
            }
        }
    }

    private void addToBatch(List<List<DefinitionChange>> groups, BatchSize size) {
        if (!openSize.plus(size).fits(before)) {
            closeBatch(true);
        }
        openGroups.addAll(groups);
        openSize = openSize.plus(size);
    }

    /** Pipelines independent changes, also of different vhosts, because a new cluster loads its definitions this way. */
    private void addIndividually(List<List<Layer>> sections) {
        List<Layer> layers = new ArrayList<>();
        Layer.mergeInto(layers, 0, sections.get(0));
        int firstOfVhosts = layers.size();
        sections.subList(1, sections.size() - 1).forEach(section -> Layer.mergeInto(layers, firstOfVhosts, section));
        layers.addAll(sections.get(sections.size() - 1));
        int declaredQueues = 0;
        for (Layer layer : layers) {
            for (List<DefinitionChange> group : layer.groups()) {
                openGroups.add(group);
                openSize = openSize.plus(BatchSize.of(group));
                if (openSize.changes() == MAX_IN_FLIGHT
                        || openSize.queues()
                                >= Math.min(MAX_QUEUES_IN_FLIGHT, 1 + declaredQueues / IN_FLIGHT_DIVISOR)) {
                    declaredQueues += openSize.queues();
                    closeBatch(false);
                }
            }
            declaredQueues += openSize.queues();
            closeBatch(false);
        }
    }

    private void closeBatch(boolean isAtomic) {
        if (!openGroups.isEmpty()) {
            batches.add(new Batch(List.copyOf(openGroups), isAtomic));
        }
        openGroups.clear();
        openSize = BatchSize.ZERO;
    }
}
