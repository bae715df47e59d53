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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Refuses new definitions for which this node has no room: see docs/operating/alarms.md, "Built-in limits". It decides
 * before the proposal, because heaps differ, and a command must have the same effect on every node. It never refuses a
 * deletion, or the declaration of something that exists. Any thread.
 */
public final class DefinitionLimits implements MetadataListener {
    /** Policies, operator policies and parameters of a vhost, and global parameters, each. A new queue is matched with every policy. */
    static final int SETTINGS_MAX = 10_000;

    /** A larger policy or parameter is rare, so all others of its vhost can be summed up for it. */
    private static final int USUAL_SETTING_BYTES = 4 << 10;

    // Rounded up from the table in BENCHMARKS.md, without names and arguments.
    private static final int VHOST_BYTES = 1_000;
    private static final int USER_BYTES = 1_000;
    private static final int PERMISSION_BYTES = 300;
    private static final int EXCHANGE_BYTES = 300;
    private static final int BINDING_BYTES = 300;
    private static final int QUEUE_BYTES = 1_500;
    private static final int REPLICA_BYTES = 8_000;

    private final NodeName self;
    private final long heapBytes;
    /** Exchanges, queues and bindings. */
    private final AtomicLong topologyBytes = new AtomicLong();

    private final AtomicLong proposedBytes = new AtomicLong();
    private volatile LongSupplier clientBytes = () -> 0;

    /** It must hear of all changes, from the empty image on. */
    public DefinitionLimits(NodeName self, long heapBytes) {
        this.self = self;
        this.heapBytes = heapBytes;
    }

    /** Lets definitions take only the heap that clients of this size leave. */
    public void shareHeapWith(LongSupplier clients) {
        clientBytes = clients;
    }

    @Override
    public void changed(ClusterDelta delta, ClusterImage image) {
        if (delta.isReload()) {
            topologyBytes.set(
                    sum(image.definitions().vhosts().keySet(), vhost -> topology(image.definitions(), vhost)));
            return;
        }
        DefinitionsDelta change = delta.definitions();
        topologyBytes.addAndGet(topology(change.exchangesDeclared(), change.queuesDeclared(), change.bindingsAdded())
                - topology(change.exchangesDeleted(), change.queuesDeleted(), change.bindingsRemoved()));
    }

    /** Proposes the change if it keeps to the limits, and refuses it otherwise. */
    public CompletionStage<Outcome> admit(
            DefinitionChange change, ClusterImage image, Supplier<CompletionStage<Outcome>> proposal) {
        long more = growth(change);
        String fault = more == 0 ? settingFault(change, image.definitions()) : heapFault(more, change, image);
        if (fault != null) {
            return CompletableFuture.completedFuture(Outcome.refused(Outcome.RefusalKind.PRECONDITION_FAILED, fault));
        }
        CompletionStage<Outcome> outcome = proposal.get();
        proposedBytes.addAndGet(more);
        return outcome.whenComplete((result, unknown) -> proposedBytes.addAndGet(-more));
    }

    /** The estimated heap of the definitions on this node. */
    public long used(ClusterImage image) {
        return topologyBytes.get()
                + (long) REPLICA_BYTES * image.load(self).replicas()
                + (long) USER_BYTES * image.definitions().users().size()
                + (long) VHOST_BYTES * image.definitions().vhosts().size();
    }

    private @Nullable String heapFault(long more, DefinitionChange change, ClusterImage image) {
        long most = HeapBudget.DEFINITIONS.beside(clientBytes.getAsLong(), heapBytes);
        String part =
                most < HeapBudget.DEFINITIONS.of(heapBytes) ? "the heap that its clients leave" : "half of its heap";
        return used(image) + proposedBytes.get() + more > most && isNew(change, image.definitions())
                ? "the queues, exchanges, bindings, users and vhosts on node " + self + " have reached their limit of "
                        + (most >> 20) + " MiB, " + part + ". Delete some, or raise -Xmx"
                : null;
    }

    private static boolean isNew(DefinitionChange change, DefinitionsImage image) {
        return change.applyTo(image).outcome().kind() == Outcome.Kind.CREATED;
    }

    private static boolean isChange(DefinitionChange change, DefinitionsImage image) {
        return change.applyTo(image).outcome().kind() != Outcome.Kind.UNCHANGED;
    }

    private @Nullable String settingFault(DefinitionChange change, DefinitionsImage image) {
        if (change instanceof DefinitionChange.PutPolicy put) {
            Collection<PolicyDefinition> others =
                    image.policies(put.policy().vhost()).values();
            return fault("policies", change, image, put.policy(), others, DefinitionLimits::bytes);
        }
        if (change instanceof DefinitionChange.PutOperatorPolicy put) {
            Collection<PolicyDefinition> others =
                    image.operatorPolicies(put.policy().vhost()).values();
            return fault("operator policies", change, image, put.policy(), others, DefinitionLimits::bytes);
        }
        if (change instanceof DefinitionChange.PutParameter put) {
            Collection<ParameterDefinition> others =
                    image.parameters(put.parameter().vhost());
            return fault("parameters", change, image, put.parameter(), others, each -> HeapEstimate.of(each.value()));
        }
        if (change instanceof DefinitionChange.PutGlobalParameter put) {
            Collection<Object> others = image.globalParameters().values();
            return fault("global parameters", change, image, put.value(), others, HeapEstimate::of);
        }
        if (change instanceof DefinitionChange.PutPermission put) {
            return permissionsFault(change, image, put.permission().vhost());
        }
        if (change instanceof DefinitionChange.PutTopicPermission put) {
            return permissionsFault(change, image, put.permission().vhost());
        }
        return null;
    }

    private @Nullable String permissionsFault(DefinitionChange change, DefinitionsImage image, VhostName vhost) {
        long most = HeapBudget.SETTINGS.of(heapBytes) / PERMISSION_BYTES;
        return image.permissions(vhost).size() + image.topicPermissions(vhost).size() >= most && isNew(change, image)
                ? "the vhost has reached the limit of " + most + " permissions and topic permissions on node " + self
                        + ". Delete some, or raise -Xmx"
                : null;
    }

    private <T> @Nullable String fault(
            String kind,
            DefinitionChange change,
            DefinitionsImage image,
            T setting,
            Collection<T> others,
            ToLongFunction<T> bytes) {
        if (others.size() >= SETTINGS_MAX && isNew(change, image)) {
            return "the limit of " + SETTINGS_MAX + " " + kind + " is reached. Delete some";
        }
        long own = bytes.applyAsLong(setting);
        long bytesMax = HeapBudget.SETTINGS.of(heapBytes);
        return own > USUAL_SETTING_BYTES && own + sum(others, bytes) > bytesMax && isChange(change, image)
                ? "the " + kind + " would take more than " + (bytesMax >> 20) + " MiB, a sixteenth of the heap of node "
                        + self + ". Delete large ones, or raise -Xmx"
                : null;
    }

    /** What the change adds to {@link #used} at most, if its object is new. */
    private static long growth(DefinitionChange change) {
        if (change instanceof DefinitionChange.DeclareQueue declare) {
            return bytes(declare.queue()) + REPLICA_BYTES;
        }
        if (change instanceof DefinitionChange.DeclareExchange declare) {
            return bytes(declare.exchange());
        }
        if (change instanceof DefinitionChange.Bind bind) {
            return bytes(bind.binding());
        }
        if (change instanceof DefinitionChange.PutUser) {
            return USER_BYTES;
        }
        return change instanceof DefinitionChange.PutVhost ? VHOST_BYTES : 0;
    }

    private static long topology(DefinitionsImage image, VhostName vhost) {
        Collection<ExchangeDefinition> exchanges = image.exchanges(vhost).values();
        return sum(exchanges, each -> bytes(each) + sum(image.bindingsFrom(each.name()), DefinitionLimits::bytes))
                + sum(image.allQueues(vhost).values(), DefinitionLimits::bytes);
    }

    private static long topology(
            Collection<ExchangeDefinition> exchanges,
            Collection<QueueDefinition> queues,
            Collection<BindingDefinition> bindings) {
        return sum(exchanges, DefinitionLimits::bytes)
                + sum(queues, DefinitionLimits::bytes)
                + sum(bindings, DefinitionLimits::bytes);
    }

    private static <T> long sum(Collection<T> all, ToLongFunction<T> bytes) {
        return all.isEmpty() ? 0 : all.stream().mapToLong(bytes).sum();
    }

    private static long bytes(ExchangeDefinition exchange) {
        return EXCHANGE_BYTES + HeapEstimate.of(exchange.name().value()) + HeapEstimate.of(exchange.arguments());
    }

    private static long bytes(QueueDefinition queue) {
        return QUEUE_BYTES + HeapEstimate.of(queue.name().value()) + HeapEstimate.of(queue.arguments());
    }

    private static long bytes(BindingDefinition binding) {
        return BINDING_BYTES
                + HeapEstimate.of(binding.source().value())
                + HeapEstimate.of(binding.destination().name())
                + HeapEstimate.of(binding.bindingKey())
                + HeapEstimate.of(binding.arguments());
    }

    private static long bytes(PolicyDefinition policy) {
        return HeapEstimate.of(policy.pattern()) + HeapEstimate.of(policy.definition());
    }
}
