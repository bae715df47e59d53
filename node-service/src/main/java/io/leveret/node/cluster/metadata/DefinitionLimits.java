package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.HeapEstimate;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.runtime.HeapBudget;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Refuses new definitions that exceed this node's capacity. See docs/operating/alarms.md, "Built-in limits". The check
 * runs before a change is proposed to Raft, because heap sizes differ and a command must have the same effect on every
 * node. Deletions and redeclarations are never refused. Thread-safe.
 */
public final class DefinitionLimits implements MetadataListener {
    /**
     * Maximum number of policies, of operator policies and of parameters per vhost, and of global parameters. Each new
     * queue is matched against every policy.
     */
    static final int MAX_SETTINGS = 10_000;

    /** Only policies and parameters above this size, which are rare, trigger a check of their vhost's size quota. */
    private static final int LARGE_SETTING_BYTES = 4 << 10;

    // Heap cost per object, excluding names and arguments. Rounded up from what benchmarks/growth.py prints.
    private static final int VHOST_BYTES = 1_000;
    private static final int USER_BYTES = 1_000;
    private static final int PERMISSION_BYTES = 300;
    private static final int EXCHANGE_BYTES = 300;
    private static final int BINDING_BYTES = 300;
    private static final int QUEUE_BYTES = 1_500;
    private static final int REPLICA_BYTES = 8_000;

    private final NodeName self;
    private final long heapBytes;
    /** Estimated heap usage of exchanges, queues and bindings. */
    private final AtomicLong topologyBytes = new AtomicLong();

    private final AtomicLong proposedBytes = new AtomicLong();
    private volatile LongSupplier clientBytes = () -> 0;

    /** Creates the limits. The caller must pass on every metadata change, starting from empty metadata. */
    public DefinitionLimits(NodeName self, long heapBytes) {
        this.self = self;
        this.heapBytes = heapBytes;
    }

    /** Limits definitions to the heap that clients leave free. The supplier returns the bytes that clients use. */
    public void shareHeapWith(LongSupplier clientUsage) {
        clientBytes = clientUsage;
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        if (delta.isReload()) {
            topologyBytes.set(
                    sum(image.definitions().vhosts().keySet(), vhost -> topologySize(image.definitions(), vhost)));
            return;
        }
        DefinitionsDelta change = delta.definitions();
        topologyBytes.addAndGet(
                topologySize(change.exchangesDeclared(), change.queuesDeclared(), change.bindingsAdded())
                        - topologySize(change.exchangesDeleted(), change.queuesDeleted(), change.bindingsRemoved()));
    }

    /** Proposes the change if it is within the limits, and refuses it otherwise. */
    public CompletionStage<Outcome> admit(
            DefinitionChange change, ClusterImage image, Supplier<CompletionStage<Outcome>> proposal) {
        long addedBytes = estimateAddedBytes(change);
        String violation = addedBytes == 0
                ? checkSettingLimits(change, image.definitions())
                : checkHeapLimit(addedBytes, () -> isNew(change, image.definitions()), image);
        return proposeUnless(violation, addedBytes, proposal);
    }

    /** Proposes the changes if all of them are within the limits, and refuses them otherwise. */
    CompletionStage<Outcome> admitAll(
            List<DefinitionChange> changes, ClusterImage image, Supplier<CompletionStage<Outcome>> proposal) {
        long addedBytes = 0;
        DefinitionsImage next = image.definitions();
        for (DefinitionChange change : changes) {
            long bytes = estimateAddedBytes(change);
            String violation = bytes == 0 ? checkSettingLimits(change, next) : null;
            if (violation != null) {
                return proposeUnless(violation, 0, proposal);
            }
            // No quota of settings counts the topology, which is most of a large batch.
            boolean isTopology = change instanceof DefinitionChange.Bind
                    || change instanceof DefinitionChange.DeclareQueue
                    || change instanceof DefinitionChange.DeclareExchange;
            addedBytes += isTopology || isNew(change, next) ? bytes : 0;
            next = isTopology ? next : change.applyTo(next).image();
        }
        return proposeUnless(
                addedBytes == 0 ? null : checkHeapLimit(addedBytes, () -> true, image), addedBytes, proposal);
    }

    private CompletionStage<Outcome> proposeUnless(
            @Nullable String violation, long addedBytes, Supplier<CompletionStage<Outcome>> proposal) {
        if (violation != null) {
            return CompletableFuture.completedFuture(
                    Outcome.refused(Outcome.RefusalKind.PRECONDITION_FAILED, violation));
        }
        CompletionStage<Outcome> outcome = proposal.get();
        proposedBytes.addAndGet(addedBytes);
        return outcome.whenComplete((result, failure) -> proposedBytes.addAndGet(-addedBytes));
    }

    /** Returns the estimated heap usage of the definitions on this node. */
    public long usedBytes(ClusterImage image) {
        return topologyBytes.get()
                + (long) REPLICA_BYTES * image.load(self).replicas()
                + (long) USER_BYTES * image.definitions().users().size()
                + (long) VHOST_BYTES * image.definitions().vhosts().size();
    }

    private @Nullable String checkHeapLimit(long addedBytes, BooleanSupplier isNew, ClusterImage image) {
        long limit = HeapBudget.DEFINITIONS.limitGivenUsage(clientBytes.getAsLong(), heapBytes);
        String description = limit < HeapBudget.DEFINITIONS.bytesFor(heapBytes)
                ? "the heap that its clients leave"
                : "half of its heap";
        return usedBytes(image) + proposedBytes.get() + addedBytes > limit && isNew.getAsBoolean()
                ? "the queues, exchanges, bindings, users and vhosts on node " + self + " have reached their limit of "
                        + (limit >> 20) + " MiB, " + description + ". Delete some, or raise -Xmx"
                : null;
    }

    private static boolean isNew(DefinitionChange change, DefinitionsImage image) {
        return change.applyTo(image).outcome().kind() == Outcome.Kind.CREATED;
    }

    private static boolean hasEffect(DefinitionChange change, DefinitionsImage image) {
        return change.applyTo(image).outcome().kind() != Outcome.Kind.UNCHANGED;
    }

    private @Nullable String checkSettingLimits(DefinitionChange change, DefinitionsImage image) {
        if (change instanceof DefinitionChange.ReplacePolicies batch) {
            DefinitionsImage next = image;
            for (DefinitionChange step : batch.steps()) {
                String violation = checkSettingLimits(step, next);
                if (violation != null) {
                    return violation;
                }
                next = step.applyTo(next).image();
            }
        }
        if (change instanceof DefinitionChange.PutPolicy put) {
            Collection<PolicyDefinition> existing =
                    image.policies(put.policy().vhost()).values();
            return checkQuota("policies", change, image, put.policy(), existing, DefinitionLimits::sizeOf);
        }
        if (change instanceof DefinitionChange.PutOperatorPolicy put) {
            Collection<PolicyDefinition> existing =
                    image.operatorPolicies(put.policy().vhost()).values();
            return checkQuota("operator policies", change, image, put.policy(), existing, DefinitionLimits::sizeOf);
        }
        if (change instanceof DefinitionChange.PutParameter put) {
            Collection<ParameterDefinition> existing =
                    image.parameters(put.parameter().vhost());
            return checkQuota(
                    "parameters",
                    change,
                    image,
                    put.parameter(),
                    existing,
                    parameter -> HeapEstimate.of(parameter.value()));
        }
        if (change instanceof DefinitionChange.PutGlobalParameter put) {
            Collection<Object> existing = image.globalParameters().values();
            return checkQuota("global parameters", change, image, put.value(), existing, HeapEstimate::of);
        }
        if (change instanceof DefinitionChange.PutPermission put) {
            return checkPermissionLimit(change, image, put.permission().vhost());
        }
        if (change instanceof DefinitionChange.PutTopicPermission put) {
            return checkPermissionLimit(change, image, put.permission().vhost());
        }
        return null;
    }

    private @Nullable String checkPermissionLimit(DefinitionChange change, DefinitionsImage image, VhostName vhost) {
        long limit = HeapBudget.SETTINGS.bytesFor(heapBytes) / PERMISSION_BYTES;
        return image.permissions(vhost).size() + image.topicPermissions(vhost).size() >= limit && isNew(change, image)
                ? "the vhost has reached the limit of " + limit + " permissions and topic permissions on node " + self
                        + ". Delete some, or raise -Xmx"
                : null;
    }

    private <T> @Nullable String checkQuota(
            String kind,
            DefinitionChange change,
            DefinitionsImage image,
            T setting,
            Collection<T> existing,
            ToLongFunction<T> sizer) {
        if (existing.size() >= MAX_SETTINGS && isNew(change, image)) {
            return "the limit of " + MAX_SETTINGS + " " + kind + " is reached. Delete some";
        }
        long settingBytes = sizer.applyAsLong(setting);
        long maxBytes = HeapBudget.SETTINGS.bytesFor(heapBytes);
        return settingBytes > LARGE_SETTING_BYTES
                        && settingBytes + sum(existing, sizer) > maxBytes
                        && hasEffect(change, image)
                ? "the " + kind + " would take more than " + (maxBytes >> 20) + " MiB, a sixteenth of the heap of node "
                        + self + ". Delete large ones, or raise -Xmx"
                : null;
    }

    /** Returns an upper bound for what the change adds to {@link #usedBytes}, if it creates a new object. */
    private static long estimateAddedBytes(DefinitionChange change) {
        if (change instanceof DefinitionChange.DeclareQueue declare) {
            return sizeOf(declare.queue()) + REPLICA_BYTES;
        }
        if (change instanceof DefinitionChange.DeclareExchange declare) {
            return sizeOf(declare.exchange());
        }
        if (change instanceof DefinitionChange.Bind bind) {
            return sizeOf(bind.binding());
        }
        if (change instanceof DefinitionChange.PutUser) {
            return USER_BYTES;
        }
        return change instanceof DefinitionChange.PutVhost ? VHOST_BYTES : 0;
    }

    private static long topologySize(DefinitionsImage image, VhostName vhost) {
        Collection<ExchangeDefinition> exchanges = image.exchanges(vhost).values();
        return sum(
                        exchanges,
                        exchange ->
                                sizeOf(exchange) + sum(image.bindingsFrom(exchange.name()), DefinitionLimits::sizeOf))
                + sum(image.allQueues(vhost).values(), DefinitionLimits::sizeOf);
    }

    private static long topologySize(
            Collection<ExchangeDefinition> exchanges,
            Collection<QueueDefinition> queues,
            Collection<BindingDefinition> bindings) {
        return sum(exchanges, DefinitionLimits::sizeOf)
                + sum(queues, DefinitionLimits::sizeOf)
                + sum(bindings, DefinitionLimits::sizeOf);
    }

    private static <T> long sum(Collection<T> items, ToLongFunction<T> sizer) {
        return items.isEmpty() ? 0 : items.stream().mapToLong(sizer).sum();
    }

    private static long sizeOf(ExchangeDefinition exchange) {
        return EXCHANGE_BYTES + HeapEstimate.of(exchange.name().value()) + HeapEstimate.of(exchange.arguments());
    }

    private static long sizeOf(QueueDefinition queue) {
        return QUEUE_BYTES + HeapEstimate.of(queue.name().value()) + HeapEstimate.of(queue.arguments());
    }

    private static long sizeOf(BindingDefinition binding) {
        return BINDING_BYTES
                + HeapEstimate.of(binding.source().value())
                + HeapEstimate.of(binding.destination().name())
                + HeapEstimate.of(binding.bindingKey())
                + HeapEstimate.of(binding.arguments());
    }

    private static long sizeOf(PolicyDefinition policy) {
        return HeapEstimate.of(policy.pattern()) + HeapEstimate.of(policy.definition());
    }
}
