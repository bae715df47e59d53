package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.cluster.metadata.ClusterCommand.AddReplica;
import io.leveret.node.cluster.metadata.ClusterCommand.Declare;
import io.leveret.node.cluster.metadata.ClusterCommand.Define;
import io.leveret.node.cluster.metadata.ClusterCommand.Delete;
import io.leveret.node.cluster.metadata.ClusterCommand.Expire;
import io.leveret.node.cluster.metadata.ClusterCommand.ForceLeader;
import io.leveret.node.cluster.metadata.ClusterCommand.ForgetNode;
import io.leveret.node.cluster.metadata.ClusterCommand.Form;
import io.leveret.node.cluster.metadata.ClusterCommand.Join;
import io.leveret.node.cluster.metadata.ClusterCommand.LeaveCluster;
import io.leveret.node.cluster.metadata.ClusterCommand.LeaveTask;
import io.leveret.node.cluster.metadata.ClusterCommand.MergeDone;
import io.leveret.node.cluster.metadata.ClusterCommand.Move;
import io.leveret.node.cluster.metadata.ClusterCommand.NodeDown;
import io.leveret.node.cluster.metadata.ClusterCommand.NodeLeaving;
import io.leveret.node.cluster.metadata.ClusterCommand.NodeUp;
import io.leveret.node.cluster.metadata.ClusterCommand.OfFormatOne;
import io.leveret.node.cluster.metadata.ClusterCommand.Open;
import io.leveret.node.cluster.metadata.ClusterCommand.PutAddress;
import io.leveret.node.cluster.metadata.ClusterCommand.RaiseGeneration;
import io.leveret.node.cluster.metadata.ClusterCommand.Rebuild;
import io.leveret.node.cluster.metadata.ClusterCommand.Release;
import io.leveret.node.cluster.metadata.ClusterCommand.RemoveReplica;
import io.leveret.node.cluster.metadata.ClusterCommand.RenameNode;
import io.leveret.node.cluster.metadata.ClusterCommand.SetDraining;
import io.leveret.node.cluster.metadata.ClusterCommand.SetSuccessor;
import io.leveret.node.cluster.metadata.ClusterCommand.Shrink;
import io.leveret.node.cluster.metadata.ClusterCommand.TakeTask;
import io.leveret.node.cluster.metadata.PlacementEdit.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.ToLongFunction;

/**
 * Validates and applies each command. See docs/internals/replication.md, "Metadata commands". {@link PlacementEdit}
 * implements the effects on a single queue.
 */
final class CommandRules {
    private static final int MAX_GENERATION = 0x7fff;

    private static final Map<Class<? extends ClusterCommand>, Rule<? extends ClusterCommand>> RULES = Map.ofEntries(
            rule(
                    OfFormatOne.class,
                    (edit, c) -> V1MetadataRules.apply(edit, c.command(), v1Command -> apply(edit, v1Command))),
            rule(Define.class, CommandRules::define),
            rule(Declare.class, CommandRules::declare),
            rule(ClusterCommand.DeclareAll.class, CommandRules::declareAll),
            rule(Form.class, CommandRules::formCluster),
            rule(NodeUp.class, (edit, c) -> NodeRules.applyNodeUp(edit, c, Map.of())),
            rule(ClusterCommand.NodeBack.class, (edit, c) -> NodeRules.applyNodeUp(edit, c.up(), c.replicas())),
            rule(NodeDown.class, (edit, c) -> NodeRules.applyNodeDown(edit, c.node(), c.boot(), Cause.FAILURE)),
            rule(NodeLeaving.class, (edit, c) -> NodeRules.applyNodeDown(edit, c.node(), c.boot(), Cause.STOP)),
            rule(ClusterCommand.DeleteTransientExchanges.class, NodeRules::deleteTransientExchanges),
            rule(SetDraining.class, NodeRules::setDraining),
            rule(ForgetNode.class, NodeRules::forgetNode),
            rule(ClusterCommand.ForgetUnchanged.class, ConditionalRemoval::apply),
            rule(LeaveCluster.class, NodeRules::leave),
            rule(RenameNode.class, NodeRules::rename),
            rule(PutAddress.class, NodeRules::putAddress),
            rule(Open.class, CommandRules::open),
            rule(Join.class, CommandRules::join),
            rule(Shrink.class, CommandRules::shrink),
            rule(Release.class, CommandRules::release),
            rule(ClusterCommand.Evict.class, EvictionRules::evict),
            rule(ClusterCommand.TakeOver.class, EvictionRules::takeOver),
            rule(Move.class, CommandRules::move),
            rule(MergeDone.class, CommandRules::mergeDone),
            rule(Rebuild.class, CommandRules::rebuild),
            rule(AddReplica.class, CommandRules::addReplica),
            rule(RemoveReplica.class, CommandRules::removeReplica),
            rule(SetSuccessor.class, CommandRules::setSuccessor),
            rule(ClusterCommand.ChangeMember.class, QuorumGroupRules::changeMember),
            rule(Delete.class, CommandRules::delete),
            rule(Expire.class, CommandRules::expire),
            rule(ClusterCommand.DeleteChecked.class, CommandRules::deleteChecked),
            rule(ForceLeader.class, CommandRules::forceLeader),
            rule(RaiseGeneration.class, CommandRules::raiseGeneration),
            rule(TakeTask.class, NodeRules::takeTask),
            rule(LeaveTask.class, NodeRules::leaveTask));

    private CommandRules() {}

    /** Validates a command against the metadata, and applies it. A refused command changes nothing. */
    private interface Rule<C extends ClusterCommand> {
        Outcome apply(ClusterEdit edit, C command);
    }

    private static <C extends ClusterCommand>
            Map.Entry<Class<? extends ClusterCommand>, Rule<? extends ClusterCommand>> rule(
                    Class<C> type, Rule<C> rule) {
        return Map.entry(type, rule);
    }

    @SuppressWarnings("unchecked") // the table maps each class to the rule for its own commands
    static Outcome apply(ClusterEdit edit, ClusterCommand command) {
        Rule<ClusterCommand> rule = (Rule<ClusterCommand>) RULES.get(command.getClass());
        if (rule == null) {
            throw new IllegalStateException("no rule for " + command.getClass());
        }
        return rule.apply(edit, command);
    }

    private static Outcome stale(String reason) {
        return Outcome.refused(RefusalKind.STALE, reason);
    }

    private static Outcome define(ClusterEdit edit, Define command) {
        if (command.change() instanceof DefinitionChange.DeclareQueue declare) {
            return declare(edit, new Declare(declare, List.of()));
        }
        if (command.change() instanceof DefinitionChange.SetReplication setReplication) {
            return EpochRanges.setReplication(edit, setReplication);
        }
        edit.isDeliberateDeletion = true;
        return edit.applyDefinitionChange(command.change());
    }

    private static Outcome declare(ClusterEdit edit, Declare command) {
        DefinitionChange.AppliedChange applied = command.change().applyTo(edit.definitions);
        if (applied.outcome().kind() != Outcome.Kind.CREATED) {
            return applied.outcome();
        }
        QueueOwner owner = command.change().owner();
        if (owner != null && !isOwnerLive(edit, owner)) {
            return stale("the node of the owning connection restarted");
        }
        List<NodeName> nodes = command.replicas().stream()
                .distinct()
                .filter(node -> canHoldQueues(edit, node))
                .toList();
        if (nodes.isEmpty()) {
            return Outcome.refused(RefusalKind.UNAVAILABLE, "no node can hold the queue now");
        }
        edit.accept(applied);
        long version = edit.nextAbove(0);
        List<Replica> replicas = nodes.stream()
                .map(node -> new Replica(node, edit.nextReplicaGeneration(), 0, true, true, false))
                .toList();
        edit.put(new QueuePlacement(
                command.change().queue().name(),
                edit.incarnation(),
                EpochRanges.firstEpoch(edit, command.change().queue().name().vhost()),
                nodes.get(0),
                version,
                true,
                0,
                false,
                replicas));
        return applied.outcome();
    }

    private static Outcome declareAll(ClusterEdit edit, ClusterCommand.DeclareAll command) {
        // An edit cannot be undone, so try the steps on a copy first.
        Outcome trial = applyUntilRefused(new ClusterEdit(edit.image(), edit.index), command.steps());
        return trial.isRefused() ? trial : applyUntilRefused(edit, command.steps());
    }

    private static Outcome applyUntilRefused(ClusterEdit edit, List<ClusterCommand> steps) {
        for (ClusterCommand step : steps) {
            edit.index++;
            Outcome outcome = apply(edit, step);
            if (outcome.isRefused()) {
                return outcome;
            }
            if (step instanceof Declare && outcome.kind() != Outcome.Kind.CREATED) {
                return stale("a queue was declared concurrently");
            }
        }
        return Outcome.CREATED;
    }

    private static boolean isOwnerLive(ClusterEdit edit, QueueOwner owner) {
        ClusterNode node = edit.nodes.get(owner.node());
        return node != null && node.isLive() && node.boot() == owner.boot();
    }

    private static boolean canHoldQueues(ClusterEdit edit, NodeName name) {
        ClusterNode node = edit.nodes.get(name);
        return node != null && node.canHoldQueues();
    }

    private static Outcome formCluster(ClusterEdit edit, Form command) {
        if (edit.isFormed) {
            return Outcome.UNCHANGED;
        }
        command.changes().forEach(edit::applyDefinitionChange);
        edit.isFormed = true;
        return Outcome.CREATED;
    }

    private static Outcome open(ClusterEdit edit, Open command) {
        return applySteps(
                edit,
                command.steps(),
                Open.Step::incarnation,
                (placement, step) ->
                        placement.epoch() == step.epoch() && placement.leader() != null && !placement.isOpened(),
                (placement, step) -> placement.open());
    }

    private static Outcome join(ClusterEdit edit, Join command) {
        Outcome outcome = applySteps(
                edit,
                command.steps(),
                Join.Step::incarnation,
                (placement, step) -> {
                    Replica replica = placement.replica(step.node());
                    ClusterNode node = edit.nodes.get(step.node());
                    return placement.epoch() == step.epoch()
                            && placement.version() == step.version()
                            && placement.leader() != null
                            && node != null
                            && node.isLive()
                            && node.boot() == step.boot()
                            && replica != null
                            && replica.generation() == step.generation()
                            && !replica.isInSync()
                            && !replica.isAbandoned();
                },
                (placement, step) -> placement.join(step.node()));
        if (!outcome.isRefused()) {
            command.steps().forEach(step -> QuorumGroupRules.onJoined(edit, step.incarnation()));
        }
        return outcome;
    }

    private static Outcome shrink(ClusterEdit edit, Shrink command) {
        return applySteps(
                edit,
                command.steps(),
                Shrink.Step::incarnation,
                (placement, step) -> placement.epoch() == step.epoch()
                        && placement.leader() != null
                        && !placement.isLedBy(step.node())
                        && placement.isInSync(step.node()),
                (placement, step) -> placement.leaveInSyncSet(step.node()));
    }

    private static Outcome release(ClusterEdit edit, Release command) {
        return applySteps(
                edit,
                command.steps(),
                Release.Step::incarnation,
                (placement, step) -> step.appliesTo(placement),
                PlacementEdit::release);
    }

    private static Outcome move(ClusterEdit edit, Move command) {
        return applySteps(
                edit,
                command.steps(),
                Move.Step::incarnation,
                (placement, step) -> placement.epoch() == step.epoch()
                        && placement.version() == step.version()
                        && placement.leader() != null
                        && !placement.isLedBy(step.to())
                        && placement.isInSync(step.to())
                        && edit.isLive(step.to()),
                (placement, step) -> placement.moveLeader(step.to()));
    }

    private static Outcome mergeDone(ClusterEdit edit, MergeDone command) {
        return applySteps(
                edit,
                command.steps(),
                MergeDone.Step::incarnation,
                (placement, step) -> placement.epoch() == step.epoch()
                        && placement.version() == step.version()
                        && placement.isAbandoned(step.node()),
                (placement, step) -> placement.markMerged(step.node()));
    }

    private static Outcome rebuild(ClusterEdit edit, Rebuild command) {
        List<QueueName> lostQueues = new ArrayList<>();
        Outcome outcome = applySteps(
                edit,
                command.steps(),
                Rebuild.Step::incarnation,
                (placement, step) -> {
                    Replica replica = placement.replica(step.node());
                    // Do not wipe a mirror that may hold unrecovered messages, or be needed during a leader change.
                    return placement.epoch() == step.epoch()
                            && placement.leader() != null
                            && replica != null
                            && replica.generation() == step.generation()
                            && (placement.isLedBy(step.node()) || (placement.isOpened() && !replica.isAbandoned()));
                },
                (placement, step) -> {
                    placement.rebuild(step.node());
                    if (placement.isLost()) {
                        lostQueues.add(placement.queue());
                    }
                });
        if (!lostQueues.isEmpty()) {
            edit.applyDefinitionChange(new DefinitionChange.DeleteLost(lostQueues, List.of()));
        }
        return outcome;
    }

    private static Outcome addReplica(ClusterEdit edit, AddReplica command) {
        return applySteps(
                edit,
                command.steps(),
                AddReplica.Step::incarnation,
                (placement, step) -> placement.version() == step.version()
                        && placement.replica(step.node()) == null
                        && canHoldQueues(edit, step.node()),
                (placement, step) -> placement.addReplica(step.node()));
    }

    private static Outcome removeReplica(ClusterEdit edit, RemoveReplica command) {
        return applySteps(
                edit,
                command.steps(),
                RemoveReplica.Step::incarnation,
                (placement, step) -> placement.version() == step.version()
                        && placement.isOpened()
                        && placement.replica(step.node()) != null
                        && !placement.isLedBy(step.node())
                        && (step.isForced()
                                || (placement.awaitedForMerge().isEmpty() && !placement.isAbandoned(step.node()))),
                (placement, step) -> placement.removeReplica(step.node()));
    }

    private static Outcome setSuccessor(ClusterEdit edit, SetSuccessor command) {
        return applySteps(
                edit,
                command.steps(),
                SetSuccessor.Step::incarnation,
                (placement, step) -> placement.epoch() == step.epoch()
                        && placement.isInSync(step.node())
                        && placement.leader() != null
                        && !placement.isLedBy(step.node()),
                (placement, step) -> placement.setSuccessor(step.node()));
    }

    private static Outcome delete(ClusterEdit edit, Delete command) {
        List<QueueName> queues = new ArrayList<>();
        for (long incarnation : command.incarnations()) {
            QueuePlacement placement = edit.placement(incarnation);
            if (placement != null) {
                queues.add(placement.queue());
            }
        }
        edit.isDeliberateDeletion = true;
        return queues.isEmpty()
                ? stale("no such queue any more")
                : edit.applyDefinitionChange(new DefinitionChange.DeleteLost(queues, List.of()));
    }

    /** Deletes expired queues, unless their leader has changed since the proposal and they may have been used. */
    private static Outcome expire(ClusterEdit edit, Expire command) {
        List<QueueName> queues = new ArrayList<>();
        for (Expire.Step step : command.steps()) {
            QueuePlacement placement = edit.placement(step.incarnation());
            if (placement != null && placement.epoch() == step.epoch()) {
                queues.add(placement.queue());
            }
        }
        edit.isDeliberateDeletion = true;
        return queues.isEmpty()
                ? stale("no such queue or leadership any more")
                : edit.applyDefinitionChange(new DefinitionChange.DeleteLost(queues, List.of()));
    }

    private static Outcome deleteChecked(ClusterEdit edit, ClusterCommand.DeleteChecked command) {
        QueuePlacement placement = edit.placement(command.incarnation());
        if (placement == null || placement.epoch() != command.epoch()) {
            return stale("no such queue or leadership any more");
        } else if (command.ifEmpty() && !placement.awaitedForMerge().isEmpty()) {
            return stale("a replica may have messages that the leader lacks");
        }
        return define(edit, new Define(new DefinitionChange.DeleteQueue(placement.queue())));
    }

    private static Outcome forceLeader(ClusterEdit edit, ForceLeader command) {
        QueuePlacement placement = edit.placement(command.incarnation());
        if (placement == null) {
            return stale("no such queue any more");
        }
        if (placement.leader() != null) {
            return Outcome.refused(
                    RefusalKind.PRECONDITION_FAILED,
                    "queue " + placement.queue() + " is led by " + placement.leader() + "; nothing to force");
        }
        PlacementEdit placementEdit = new PlacementEdit(edit, placement);
        if (!placementEdit.forceUncleanPromotion()) {
            return Outcome.refused(
                    RefusalKind.UNAVAILABLE, "no node that holds queue " + placement.queue() + " is running");
        }
        placementEdit.finish();
        return Outcome.UPDATED;
    }

    private static Outcome raiseGeneration(ClusterEdit edit, RaiseGeneration command) {
        if (command.generation() <= edit.generation || command.generation() > MAX_GENERATION) {
            return stale("the generation is " + edit.generation);
        }
        edit.generation = command.generation();
        EpochRanges.skipLostEpochs(edit);
        return Outcome.UPDATED;
    }

    /** Applies the steps of a command in order. Each step sees the result of the earlier ones. */
    private static <S> Outcome applySteps(
            ClusterEdit edit,
            List<S> steps,
            ToLongFunction<S> incarnation,
            BiPredicate<QueuePlacement, S> precondition,
            BiConsumer<PlacementEdit, S> effect) {
        int applied = 0;
        for (S step : steps) {
            QueuePlacement placement = edit.placement(incarnation.applyAsLong(step));
            if (placement != null && precondition.test(placement, step)) {
                PlacementEdit placementEdit = new PlacementEdit(edit, placement);
                effect.accept(placementEdit, step);
                placementEdit.finish();
                applied++;
            }
        }
        return applied == 0
                ? stale("the queue is no longer in the state that the command was made for")
                : Outcome.UPDATED;
    }
}
