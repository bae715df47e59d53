package io.leveret.node.cluster.replication.context;

import io.leveret.model.Causes;
import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.runtime.SerialExecutor;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes metadata changes for local replicas, batching concurrent changes (steps) of one kind into one command. A
 * step that gets no response is retried while the metadata shows that it is still needed. Retries are safe, because
 * commands carry preconditions. Holds at most one step per replica and kind. Owned by one executor.
 */
public final class ProposalBatcher {
    private static final Logger LOG = LoggerFactory.getLogger(ProposalBatcher.class);
    /** Maximum number of changes batched into one command, well below what a Raft log entry can hold. */
    private static final int MAX_STEPS = 2_000;

    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final MetadataStore store;
    private final SerialExecutor executor;
    private final InSyncShrinkLogger shrinkLogger;
    private final Batch<ClusterCommand.Open.Step> opens;
    private final Batch<ClusterCommand.Join.Step> joins;
    private final Batch<ClusterCommand.Shrink.Step> shrinks;
    private final Batch<ClusterCommand.Release.Step> releases;
    private final Batch<ClusterCommand.MergeDone.Step> merges;
    private final Batch<ClusterCommand.Move.Step> moves;
    private final Batch<ClusterCommand.Rebuild.Step> rebuilds;
    private final Batch<ClusterCommand.Expire.Step> deletes;
    private final Batch<ClusterCommand.Expire.Step> expiries;

    public ProposalBatcher(MetadataStore store, SerialExecutor executor) {
        this.store = store;
        this.executor = executor;
        shrinkLogger = new InSyncShrinkLogger(executor, LOG::warn);
        opens = new Batch<>(
                ClusterCommand.Open::new,
                ClusterCommand.Open.Step::incarnation,
                (placement, step) -> placement.epoch() == step.epoch() && !placement.isOpened());
        joins = new Batch<>(
                ClusterCommand.Join::new,
                ClusterCommand.Join.Step::incarnation,
                (placement, step) -> placement.epoch() == step.epoch()
                        && placement.version() == step.version()
                        && !placement.isInSync(step.node()));
        shrinks = new Batch<>(
                this::createShrinkCommand,
                ClusterCommand.Shrink.Step::incarnation,
                (placement, step) -> placement.epoch() == step.epoch() && placement.isInSync(step.node()));
        releases = new Batch<>(
                ClusterCommand.Release::new,
                ClusterCommand.Release.Step::incarnation,
                (placement, step) -> step.appliesTo(placement));
        merges = new Batch<>(
                ClusterCommand.MergeDone::new,
                ClusterCommand.MergeDone.Step::incarnation,
                (placement, step) -> placement.epoch() == step.epoch()
                        && placement.version() == step.version()
                        && placement.isAbandoned(step.node()));
        moves = new Batch<>(
                ClusterCommand.Move::new,
                ClusterCommand.Move.Step::incarnation,
                (placement, step) -> placement.epoch() == step.epoch() && placement.version() == step.version());
        rebuilds = new Batch<>(
                ClusterCommand.Rebuild::new, ClusterCommand.Rebuild.Step::incarnation, (placement, step) -> {
                    Replica replica = placement.replica(step.node());
                    return placement.epoch() == step.epoch()
                            && replica != null
                            && replica.generation() == step.generation();
                });
        deletes = new Batch<>(
                ClusterCommand.Expire::new,
                ClusterCommand.Expire.Step::incarnation,
                (placement, step) -> placement.epoch() == step.epoch());
        // Not retried, because the queue may have been used since. If still unused, its leader proposes again.
        expiries = new Batch<>(
                ClusterCommand.Expire::new, ClusterCommand.Expire.Step::incarnation, (placement, step) -> false);
    }

    private ClusterCommand createShrinkCommand(List<ClusterCommand.Shrink.Step> steps) {
        ClusterImage image = store.cluster();
        for (ClusterCommand.Shrink.Step step : steps) {
            QueuePlacement placement = image.placement(step.incarnation());
            if (placement != null) {
                shrinkLogger.add(step.node(), placement.queue());
            }
        }
        return new ClusterCommand.Shrink(steps);
    }

    /**
     * Runs a task that proposes at the end of the caller's batch. The replicas of another event loop then share a
     * command, whereas this executor could keep up with single steps, and propose each one separately.
     */
    public void handOver(SerialExecutor caller, Runnable proposal) {
        caller.handOver(executor, proposal);
    }

    /** Proposes to open the epoch, which lets its leader commit. All proposal methods are thread-safe. */
    public void open(long incarnation, long epoch) {
        opens.add(new ClusterCommand.Open.Step(incarnation, epoch));
    }

    public void join(ClusterCommand.Join.Step step) {
        joins.add(step);
    }

    public void shrink(long incarnation, NodeName node, long epoch) {
        shrinks.add(new ClusterCommand.Shrink.Step(incarnation, node, epoch));
    }

    public void release(ClusterCommand.Release.Step step) {
        releases.add(step);
    }

    public void mergeDone(long incarnation, NodeName node, long epoch, long version) {
        merges.add(new ClusterCommand.MergeDone.Step(incarnation, node, epoch, version));
    }

    public void move(long incarnation, NodeName target, long epoch, long version) {
        moves.add(new ClusterCommand.Move.Step(incarnation, target, epoch, version));
    }

    /** Proposes to rebuild a failed replica. The queue's leader calls this, for itself or for a mirror. */
    public void rebuild(long incarnation, NodeName node, long epoch, long generation) {
        rebuilds.add(new ClusterCommand.Rebuild.Step(incarnation, node, epoch, generation));
    }

    /**
     * Proposes to delete an auto-delete queue that has lost its last consumer. The proposal is ignored in a later
     * epoch, because a deposed leader may have lost its consumers only because they moved to its successor.
     */
    public void delete(long incarnation, long epoch) {
        deletes.add(new ClusterCommand.Expire.Step(incarnation, epoch));
    }

    /** Proposes to delete a queue that has been unused for its x-expires period. */
    public void expire(long incarnation, long epoch) {
        expiries.add(new ClusterCommand.Expire.Step(incarnation, epoch));
    }

    /** Batches and retries the metadata changes of one command type. */
    private final class Batch<S> {
        private final Function<List<S>, ClusterCommand> factory;
        private final ToLongFunction<S> incarnationOf;
        private final BiPredicate<QueuePlacement, S> isNeeded;
        private final Set<S> pending = new LinkedHashSet<>();
        private final Set<S> inFlight = new LinkedHashSet<>();
        private boolean isScheduled;

        Batch(
                Function<List<S>, ClusterCommand> factory,
                ToLongFunction<S> incarnationOf,
                BiPredicate<QueuePlacement, S> isNeeded) {
            this.factory = factory;
            this.incarnationOf = incarnationOf;
            this.isNeeded = isNeeded;
        }

        void add(S step) {
            executor.run(() -> {
                if (!inFlight.contains(step) && pending.add(step)) {
                    schedule();
                }
            });
        }

        private void schedule() {
            if (!isScheduled) {
                isScheduled = true;
                // Defer by one more task, so that other replicas reacting to the same change can join the batch.
                executor.atEndOfBatch(() -> executor.execute(this::propose));
            }
        }

        private void propose() {
            isScheduled = false;
            List<S> steps = pending.stream().limit(MAX_STEPS).toList();
            steps.forEach(pending::remove);
            if (steps.isEmpty()) {
                return;
            }
            inFlight.addAll(steps);
            ClusterCommand proposal = factory.apply(steps);
            LOG.debug("proposing {}", proposal);
            store.propose(proposal)
                    .whenComplete((outcome, failure) ->
                            executor.execute(() -> onComplete(steps, proposal, outcome, failure)));
            if (!pending.isEmpty()) {
                schedule();
            }
        }

        private void onComplete(List<S> steps, ClusterCommand proposal, Outcome outcome, Throwable failure) {
            if (failure != null) {
                LOG.debug("no response to {}: {}", proposal, Causes.describe(failure));
                executor.schedule(() -> retry(steps), RETRY_DELAY_NANOS);
            } else {
                steps.forEach(inFlight::remove);
                if (outcome.isRefused()) {
                    LOG.debug(
                            "refused: {}: {}",
                            proposal,
                            outcome.requireRefusal().reason());
                }
            }
        }

        private void retry(List<S> steps) {
            steps.forEach(inFlight::remove);
            ClusterImage image = store.cluster();
            for (S step : steps) {
                QueuePlacement placement = image.placement(incarnationOf.applyAsLong(step));
                if (placement != null && isNeeded.test(placement, step) && pending.add(step)) {
                    schedule();
                }
            }
        }
    }
}
