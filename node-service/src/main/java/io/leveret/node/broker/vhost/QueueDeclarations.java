package io.leveret.node.broker.vhost;

import static io.leveret.node.broker.vhost.DefinitionSubmitter.failed;
import static io.leveret.node.broker.vhost.DefinitionSubmitter.refused;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EquivalenceCheck;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.BrokerException.Kind;
import io.leveret.node.runtime.Cancellable;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Declares, deletes and opens the queues of one vhost. Any thread. */
final class QueueDeclarations {
    private static final QueueCounts NOTHING = new QueueCounts(0, 0, 0);
    /**
     * Delay before deleting a closed connection's queues is tried again. Nobody else can use them, so the delay may be
     * long.
     */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long a declaration waits for the end of an exclusive queue. Usually it takes some milliseconds. */
    private static final long DELETION_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private static final long COUNTS_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    /** Attempts of one declaration. A further one is needed only if the queue is deleted meanwhile. */
    private static final int DECLARES_MAX = 4;

    private final VhostName vhost;
    private final VhostServices services;
    private final DefinitionSubmitter agreement;
    private final ExclusiveQueues exclusive;

    QueueDeclarations(
            VhostName vhost, VhostServices services, DefinitionSubmitter agreement, ExclusiveQueues exclusive) {
        this.vhost = vhost;
        this.services = services;
        this.agreement = agreement;
        this.exclusive = exclusive;
    }

    /**
     * Declares a queue. A client that has lost its connection declares its exclusive queues again at once, while those of
     * the lost connection are still being deleted. The declaration waits for that.
     */
    CompletionStage<DeclaredQueue> declare(QueueDeclaration asked, String owner) {
        CompletableFuture<?> deletion = exclusive.deletion(name(asked));
        if (deletion == null) {
            return declare(asked, owner, DECLARES_MAX);
        }
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        Cancellable limit = services.timers().schedule(() -> over.complete(false), DELETION_NANOS_MAX);
        deletion.whenComplete((result, fault) -> over.complete(true));
        return over.thenCompose(isDeleted -> {
            limit.cancel();
            return declare(asked, owner, DECLARES_MAX);
        });
    }

    /**
     * Declares the queue again if it disappears while its counts are asked for, as a transient queue does with its
     * node. Another client may have declared it anew by then.
     */
    private CompletionStage<DeclaredQueue> declare(QueueDeclaration asked, String owner, int left) {
        if (isStale()) {
            return whenCurrent().thenCompose(current -> declare(asked, owner, left));
        }
        QueueHandle before = services.queues().find(name(asked));
        return declareOnce(asked, owner).exceptionallyCompose(fault -> {
            return left > 1 && isNotFound(fault) && isGone(name(asked), before)
                    ? declare(asked, owner, left - 1)
                    : failed(DefinitionSubmitter.asRefusal(fault));
        });
    }

    /** A stale node could acknowledge a queue that another node has deleted. */
    private boolean isStale() {
        return services.definitions().currentImage() == null;
    }

    private CompletionStage<Void> whenCurrent() {
        return DefinitionSubmitter.whenCurrent(services.definitions());
    }

    private boolean isGone(QueueName name, @Nullable QueueHandle before) {
        return services.definitions().image().queue(name) == null
                || !Objects.equals(before, services.queues().find(name));
    }

    /** Compares a declaration with the queue that exists, and never creates one: then it fails with {@code ifNew}. */
    CompletionStage<DeclaredQueue> declareExisting(QueueDeclaration asked, String owner, RuntimeException ifNew) {
        if (isStale()) {
            return whenCurrent().thenCompose(current -> declareExisting(asked, owner, ifNew));
        }
        QueueDefinition queue = definition(asked);
        QueueOwner holder = asked.isExclusive() ? owner(owner) : null;
        return known(queue.name()).thenCompose(image -> {
            QueueDefinition current = image.queue(queue.name());
            return current == null
                    ? failed(ifNew)
                    : declareAgain(current, queue, Objects.equals(image.owner(queue.name()), holder));
        });
    }

    private QueueName name(QueueDeclaration asked) {
        return new QueueName(vhost, Names.withoutLineBreaks(asked.name()));
    }

    private QueueDefinition definition(QueueDeclaration asked) {
        Map<String, Object> arguments = new HashMap<>(asked.arguments());
        String type = services.definitions().image().vhostSettings(vhost).defaultQueueType();
        boolean isForAnyType =
                asked.isDurable() && !asked.isExclusive() && !asked.isAutoDelete() && !isForCopies(asked);
        if (type != null && isForAnyType) {
            arguments.putIfAbsent("x-queue-type", type);
        }
        return new QueueDefinition(
                name(asked),
                asked.isDurable() && !asked.isExclusive(), // an exclusive queue is deleted with its connection
                asked.isExclusive(),
                asked.isAutoDelete(),
                Collections.unmodifiableMap(arguments));
    }

    private CompletionStage<DeclaredQueue> declareOnce(QueueDeclaration asked, String owner) {
        QueueName name = name(asked);
        if (Names.isReserved(name.value()) && !asked.isServerNamed() && !isForCopies(asked)) {
            return refused(Kind.ACCESS_REFUSED, "queue name '" + name.value() + "' contains reserved prefix 'amq.*'");
        }
        QueueOwner holder = asked.isExclusive() ? owner(owner) : null;
        if (asked.isExclusive() && holder == null) {
            return refused(Kind.PRECONDITION_FAILED, "only a connection can declare an exclusive queue");
        }
        QueueDefinition queue = definition(asked);
        DefinitionsImage image = services.definitions().image();
        QueueDefinition current = image.queue(name);
        if (current != null) {
            return declareAgain(current, queue, Objects.equals(image.owner(name), holder));
        }
        if (isStreamProbe(queue) && !owner.isEmpty()) {
            return CompletableFuture.completedFuture(new DeclaredQueue(name, NOTHING));
        }
        Optional<String> fault = QueueArguments.fault(queue);
        if (fault.isPresent()) {
            return refused(Kind.PRECONDITION_FAILED, fault.get());
        }
        CompletionStage<Outcome> agreed = agreement.on(new DefinitionChange.DeclareQueue(queue, holder));
        if (holder != null) {
            exclusive.declaring(owner, name, agreed);
        }
        return agreed.thenCompose(outcome -> outcome.kind() == Outcome.Kind.CREATED
                ? services.queues().ready(name).thenApply(nothing -> new DeclaredQueue(name, NOTHING))
                : counted(name));
    }

    /**
     * NServiceBus declares this stream at each start and never uses it. It only wants to know that dead-lettering can be
     * at least once, which RabbitMQ ties to streams. So its connection gets a declare-ok, and nothing is created.
     */
    private static boolean isStreamProbe(QueueDefinition queue) {
        return queue.name().value().equals("nsb.v2.verify-stream-flag-enabled")
                && "stream".equals(queue.arguments().get("x-queue-type"));
    }

    private static boolean isForCopies(QueueDeclaration asked) {
        return QueueKind.of(asked.name()) == QueueKind.STANDBY
                && asked.isDurable()
                && !asked.isExclusive()
                && !asked.isAutoDelete();
    }

    private CompletionStage<DeclaredQueue> declareAgain(
            QueueDefinition current, QueueDefinition asked, boolean isSameOwner) {
        String difference = EquivalenceCheck.difference(current, asked);
        if (isSameOwner && difference == null) {
            return propagated(counted(current.name()));
        }
        CompletionStage<DeclaredQueue> refusal = isSameOwner && difference != null
                ? refused(Kind.PRECONDITION_FAILED, difference)
                : locked(current.name());
        return current.isAutoDelete() ? unlessItEnds(current.name(), refusal) : refusal;
    }

    /**
     * The last consumer may have left this auto-delete queue just now. Then it answers no question, and fails once it is
     * deleted.
     */
    private CompletionStage<DeclaredQueue> unlessItEnds(QueueName name, CompletionStage<DeclaredQueue> refusal) {
        QueueHandle before = services.queues().find(name);
        return counted(name)
                .handle((there, fault) -> fault != null && isGone(name, before)
                        ? DefinitionSubmitter.<DeclaredQueue>failed(DefinitionSubmitter.asRefusal(fault))
                        : refusal)
                .thenCompose(answer -> answer);
    }

    CompletionStage<DeclaredQueue> inspect(QueueName name, String owner) {
        if (isStale()) {
            return whenCurrent().thenCompose(current -> inspect(name, owner));
        }
        return propagated(open(name, owner).thenCompose(QueueHandle::counts))
                .thenApply(counts -> new DeclaredQueue(name, counts))
                .exceptionallyCompose(fault -> failed(DefinitionSubmitter.asRefusal(fault)));
    }

    /** Delays the response for an existing queue until every node routes to it. */
    private <T> CompletionStage<T> propagated(CompletionStage<T> response) {
        return response.thenCompose(value -> agreement.unchanged().thenApply(done -> value));
    }

    private CompletionStage<DeclaredQueue> counted(QueueName name) {
        return inspectAnyway(name).thenApply(counts -> new DeclaredQueue(name, counts));
    }

    private CompletionStage<QueueCounts> inspectAnyway(QueueName name) {
        return handle(name)
                .thenCompose(QueueHandle::counts)
                .exceptionallyCompose(fault -> failed(DefinitionSubmitter.asRefusal(fault)));
    }

    private CompletionStage<QueueHandle> handle(QueueName name) {
        QueueHandle handle = services.queues().find(name);
        return handle == null ? noQueue(name) : CompletableFuture.completedFuture(handle);
    }

    CompletionStage<Long> delete(QueueName name, boolean isIfUnused, boolean isIfEmpty, String owner) {
        return known(name).thenCompose(image -> {
            if (image.queue(name) == null) {
                return CompletableFuture.completedFuture(0L);
            }
            if (isLocked(image, name, owner)) {
                return locked(name);
            }
            return countsBeforeDelete(name, isIfUnused || isIfEmpty)
                    .thenCompose(counts -> deleteCounted(name, counts, isIfUnused, isIfEmpty));
        });
    }

    private CompletionStage<Long> deleteCounted(
            QueueName name, QueueCounts counts, boolean isIfUnused, boolean isIfEmpty) {
        if (isIfEmpty && counts.ready() > 0) {
            return refused(Kind.PRECONDITION_FAILED, "queue " + name + " not empty");
        }
        if (isIfUnused && counts.consumers() > 0) {
            return refused(Kind.PRECONDITION_FAILED, "queue " + name + " in use");
        }
        return agreement
                .on(new DefinitionChange.DeleteQueue(name))
                .thenApply(outcome -> counts.ready())
                .exceptionallyCompose(fault -> isNotFound(fault)
                        ? CompletableFuture.completedFuture(0L)
                        : failed(DefinitionSubmitter.asRefusal(fault)));
    }

    /** A queue without a leader can be deleted, but not on conditions. */
    private CompletionStage<QueueCounts> countsBeforeDelete(QueueName name, boolean isConditional) {
        CompletableFuture<QueueCounts> counts = inspectAnyway(name).toCompletableFuture();
        if (!isConditional) {
            // The counts are only for the answer, which does not wait for a leader that may never come.
            Cancellable limit = services.timers().schedule(() -> counts.complete(NOTHING), COUNTS_NANOS_MAX);
            counts.whenComplete((known, fault) -> limit.cancel());
        }
        return counts.exceptionallyCompose(fault -> {
            if (!isNotFound(fault)) {
                return failed(DefinitionSubmitter.asRefusal(fault));
            }
            return isConditional
                    ? refused(
                            Kind.PRECONDITION_FAILED,
                            "queue " + name + " has no leader: whether it is empty or used is not known")
                    : CompletableFuture.completedFuture(NOTHING);
        });
    }

    CompletionStage<QueueHandle> open(QueueName name, String owner) {
        return known(name).thenCompose(image -> {
            if (image.queue(name) == null) {
                return noQueue(name);
            }
            return isLocked(image, name, owner) ? locked(name) : handle(name);
        });
    }

    @Nullable
    QueueHandle find(QueueName name, String owner) {
        DefinitionsImage image = services.definitions().image();
        return image.queue(name) == null || isLocked(image, name, owner)
                ? null
                : services.queues().find(name);
    }

    /** Fails when the queue exists and belongs to another connection. */
    CompletionStage<Void> checkAccess(QueueName name, String owner) {
        return isLocked(services.definitions().image(), name, owner)
                ? locked(name)
                : CompletableFuture.completedFuture(null);
    }

    CompletionStage<Void> closeOwner(String owner) {
        return exclusive
                .remove(owner)
                .thenCompose(names -> CompletableFuture.allOf(
                        names.stream().map(name -> deleteWithOwner(name, owner)).toArray(CompletableFuture<?>[]::new)));
    }

    private CompletableFuture<?> deleteWithOwner(QueueName name, String owner) {
        CompletableFuture<?> done = deleteOrphan(name, owner);
        exclusive.deleting(name, done);
        return done;
    }

    private CompletableFuture<?> deleteOrphan(QueueName name, String owner) {
        DefinitionSubmitter itself = new DefinitionSubmitter(services.definitions(), Definitions.BY_ITSELF);
        // A declare whose answer never came may still have been agreed: look at what is agreed now.
        return services.definitions()
                .upToDate()
                .thenCompose(image -> Objects.equals(image.owner(name), owner(owner)) && image.owner(name) != null
                        ? itself.on(new DefinitionChange.DeleteQueue(name)).thenApply(outcome -> true)
                        : CompletableFuture.completedFuture(true))
                .exceptionallyCompose(fault -> {
                    if (isNotFound(fault)) {
                        return CompletableFuture.completedFuture(true);
                    }
                    CompletableFuture<Boolean> later = new CompletableFuture<>();
                    services.timers()
                            .schedule(() -> deleteOrphan(name, owner).thenRun(() -> later.complete(true)), RETRY_NANOS);
                    return later;
                })
                .toCompletableFuture();
    }

    /** The image, caught up with the cluster once if it lacks the queue. */
    private CompletionStage<DefinitionsImage> known(QueueName name) {
        DefinitionsImage image = services.definitions().image();
        return image.queue(name) != null
                ? CompletableFuture.completedFuture(image)
                : services.definitions()
                        .upToDate()
                        .exceptionallyCompose(fault -> failed(DefinitionSubmitter.asRefusal(fault)));
    }

    private static boolean isNotFound(Throwable fault) {
        return DefinitionSubmitter.asRefusal(fault) instanceof BrokerException refusal
                && refusal.kind() == Kind.NOT_FOUND;
    }

    private static boolean isLocked(DefinitionsImage image, QueueName name, String owner) {
        QueueOwner holder = image.owner(name);
        return holder != null && !holder.equals(owner(owner));
    }

    private static @Nullable QueueOwner owner(String owner) {
        return owner.isEmpty() ? null : QueueOwner.parse(owner);
    }

    private static <T> CompletionStage<T> locked(QueueName name) {
        return refused(
                Kind.RESOURCE_LOCKED,
                "cannot obtain exclusive access to locked queue " + name
                        + ". It could be originally declared on another connection or the exclusive property value does"
                        + " not match that of the original declaration.");
    }

    private static <T> CompletionStage<T> noQueue(QueueName name) {
        return refused(Kind.NOT_FOUND, "no queue " + name);
    }
}
