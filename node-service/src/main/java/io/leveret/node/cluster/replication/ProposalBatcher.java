package io.leveret.node.cluster.replication;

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
 * Proposes the metadata changes that the replicas of this node need. Steps of one kind that are added together become
 * one command. A step without an answer is proposed again while the applied metadata shows that it is still needed.
 * Each command contains its conditions, so a repeated one does no harm. Owned by one executor. Bound: one step per
 * replica and kind.
 */
final class ProposalBatcher {
    private static final Logger LOG = LoggerFactory.getLogger(ProposalBatcher.class);
    /** The steps of one command. A log entry could hold many more. */
    private static final int STEPS_MAX = 2_000;

    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final MetadataStore store;
    private final SerialExecutor executor;
    private final InSyncShrinkLogger late;
    private final Batch<ClusterCommand.Open.Step> opens;
    private final Batch<ClusterCommand.Join.Step> joins;
    private final Batch<ClusterCommand.Shrink.Step> shrinks;
    private final Batch<ClusterCommand.MergeDone.Step> merges;
    private final Batch<ClusterCommand.Move.Step> moves;
    private final Batch<ClusterCommand.Rebuild.Step> rebuilds;
    private final Batch<ClusterCommand.Expire.Step> deletes;
    private final Batch<ClusterCommand.Expire.Step> expiries;

    ProposalBatcher(MetadataStore store, SerialExecutor executor) {
        this.store = store;
        this.executor = executor;
        late = new InSyncShrinkLogger(executor, LOG::warn);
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
                this::shrinking,
                ClusterCommand.Shrink.Step::incarnation,
                (placement, step) -> placement.epoch() == step.epoch() && placement.isInSync(step.node()));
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
        // Not repeated here: the queue may be used again meanwhile, and otherwise its leader proposes it again.
        expiries = new Batch<>(
                ClusterCommand.Expire::new, ClusterCommand.Expire.Step::incarnation, (placement, step) -> false);
    }

    private ClusterCommand shrinking(List<ClusterCommand.Shrink.Step> steps) {
        ClusterImage image = store.cluster();
        for (ClusterCommand.Shrink.Step each : steps) {
            QueuePlacement placement = image.placement(each.incarnation());
            if (placement != null) {
                late.add(each.node(), placement.queue());
            }
        }
        return new ClusterCommand.Shrink(steps);
    }

    /** The leader of that epoch is ready to serve. Any thread, like all methods here. */
    void open(long incarnation, long epoch) {
        opens.add(new ClusterCommand.Open.Step(incarnation, epoch));
    }

    void join(ClusterCommand.Join.Step step) {
        joins.add(step);
    }

    void shrink(long incarnation, NodeName node, long epoch) {
        shrinks.add(new ClusterCommand.Shrink.Step(incarnation, node, epoch));
    }

    void mergeDone(long incarnation, NodeName node, long epoch, long version) {
        merges.add(new ClusterCommand.MergeDone.Step(incarnation, node, epoch, version));
    }

    void move(long incarnation, NodeName to, long epoch, long version) {
        moves.add(new ClusterCommand.Move.Step(incarnation, to, epoch, version));
    }

    /** A fault has broken the replica on a node. The queue's leader proposes this, for itself or for a mirror. */
    void rebuild(long incarnation, NodeName node, long epoch, long generation) {
        rebuilds.add(new ClusterCommand.Rebuild.Step(incarnation, node, epoch, generation));
    }

    /**
     * An auto-delete queue has lost its last consumer. The step is void in a later epoch, because the consumers of a
     * replaced leader leave it for the next one, perhaps before it knows that it was replaced.
     */
    void delete(long incarnation, long epoch) {
        deletes.add(new ClusterCommand.Expire.Step(incarnation, epoch));
    }

    /** A queue was unused for the time of its x-expires. */
    void expire(long incarnation, long epoch) {
        expiries.add(new ClusterCommand.Expire.Step(incarnation, epoch));
    }

    /** Steps of one kind. */
    private final class Batch<S> {
        private final Function<List<S>, ClusterCommand> command;
        private final ToLongFunction<S> incarnation;
        private final BiPredicate<QueuePlacement, S> isWanted;
        private final Set<S> collected = new LinkedHashSet<>();
        private final Set<S> proposed = new LinkedHashSet<>();
        private boolean isDue;

        Batch(
                Function<List<S>, ClusterCommand> command,
                ToLongFunction<S> incarnation,
                BiPredicate<QueuePlacement, S> isWanted) {
            this.command = command;
            this.incarnation = incarnation;
            this.isWanted = isWanted;
        }

        void add(S step) {
            executor.execute(() -> {
                if (!proposed.contains(step) && collected.add(step)) {
                    plan();
                }
            });
        }

        private void plan() {
            if (!isDue) {
                isDue = true;
                // One batch later: the same metadata change makes other replicas add their steps, too.
                executor.atEndOfBatch(() -> executor.execute(this::propose));
            }
        }

        private void propose() {
            isDue = false;
            List<S> steps = collected.stream().limit(STEPS_MAX).toList();
            steps.forEach(collected::remove);
            if (steps.isEmpty()) {
                return;
            }
            proposed.addAll(steps);
            ClusterCommand proposal = command.apply(steps);
            LOG.debug("proposing {}", proposal);
            store.propose(proposal)
                    .whenComplete(
                            (outcome, failure) -> executor.execute(() -> answered(steps, proposal, outcome, failure)));
            if (!collected.isEmpty()) {
                plan();
            }
        }

        private void answered(List<S> steps, ClusterCommand proposal, Outcome outcome, Throwable failure) {
            if (failure != null) {
                LOG.debug("no response to {}: {}", proposal, Causes.describe(failure));
                executor.schedule(() -> again(steps), AGAIN_NANOS);
            } else {
                steps.forEach(proposed::remove);
                if (outcome.isRefused()) {
                    LOG.debug(
                            "refused: {}: {}",
                            proposal,
                            outcome.requireRefusal().reason());
                }
            }
        }

        private void again(List<S> steps) {
            steps.forEach(proposed::remove);
            ClusterImage image = store.cluster();
            for (S each : steps) {
                QueuePlacement placement = image.placement(incarnation.applyAsLong(each));
                if (placement != null && isWanted.test(placement, each) && collected.add(each)) {
                    plan();
                }
            }
        }
    }
}
