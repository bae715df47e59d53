package io.leveret.node.simulation;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.EpochRanges;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.core.FixedDefinitions;
import io.leveret.node.cluster.replication.core.Seams;
import io.leveret.node.cluster.replication.core.copy.MessageFragment;
import io.leveret.node.cluster.replication.core.copy.QueueCopyCodec;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.cluster.replication.core.copy.VhostReplicator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An active and a passive cluster, each with its own faults, and the production rules of the link between them, whose calls
 * get lost at times. After the faults both must hold the same. Then the passive one is promoted without the latest changes,
 * and the former active one follows it.
 */
final class SimulatedSites implements VhostReplicator.ClusterAccess {
    private static final VhostName VHOST = SimulatedCluster.QUEUE.vhost();
    private static final int ROUNDS = 60;
    private static final int REST_ROUNDS = 3_000;
    private static final int ANSWER_STEPS = 150;

    /** The active queue when a round began, if all its events were committed. */
    private record Moment(long incarnation, IdRangeSet live, IdRangeSet settled) {}

    private final Random random;
    private final Map<Long, Moment> moments = new HashMap<>();
    private final IdRangeSet setAside = new IdRangeSet();
    private SimulatedCluster active;
    private SimulatedCluster passive;
    private @Nullable VhostReplicator copy;
    private boolean isFaulty = true;
    private long until;
    private long now;

    /** How often the lag was checked, and how many messages only the former active cluster had. */
    int promisesChecked;

    long onlyThere;

    SimulatedSites(long seed, boolean isTraced) {
        random = new Random(seed);
        active = new SimulatedCluster(seed, new Seams(List.of()), isTraced, SimulatedCluster.Role.SITE);
        passive = new SimulatedCluster(seed + 1_000_000, new Seams(List.of()), isTraced, SimulatedCluster.Role.SITE);
    }

    void withHolderRelease() {
        active.withHolderRelease();
        passive.withHolderRelease();
    }

    void run() {
        active.build();
        passive.build();
        setRole(active, VhostReplicationState.Role.ACTIVE);
        setRole(passive, VhostReplicationState.Role.PASSIVE);
        roundsWithFaults();
        for (int step = 0; step < 200; step++) {
            active.step();
        }
        if (!random.nextBoolean()) {
            failOver();
        }
        rest(true);
        publishToPassive();
    }

    /** As dead letters do around a promotion. This comes last, because the publishes stay unanswered. */
    private void publishToPassive() {
        for (SimulatedNode each : passive.nodes) {
            each.inBatch(() -> each.client().publish(passive.now()));
        }
        for (int step = 0; step < ANSWER_STEPS; step++) {
            passive.step();
        }
    }

    private void failOver() {
        rest(false);
        SimulatedCluster promoted = passive;
        passive = active;
        active = promoted;
        setRole(active, VhostReplicationState.Role.ACTIVE);
        setRole(passive, VhostReplicationState.Role.PASSIVE);
        rest(false);
        IdRangeSet unknown = live(passive).minus(Seams.known(active.leadingReplica().state));
        onlyThere = unknown.size();
        copy = null;
        until = 0;
        moments.clear();
        rest(true);
        if (!unknown.minus(setAside).isEmpty()) {
            throw new Violation(
                    "I12 only the former active cluster had " + unknown + ", and set aside are " + setAside);
        }
        isFaulty = true;
        roundsWithFaults();
    }

    /** The clients of a cluster that was passive stay away: the ledger knows only the messages of its own. */
    /** Returns what happened in both clusters. Call once, after the run. */
    Coverage coverage() {
        Coverage both = active.coverage();
        both.add(passive.coverage());
        return both;
    }

    private static void setRole(SimulatedCluster cluster, VhostReplicationState.Role role) {
        cluster.isPassive |= role == VhostReplicationState.Role.PASSIVE;
        change(
                cluster,
                current -> current.with(role).withEpochBase(EpochRanges.base(cluster.metadata.newest(), VHOST)));
    }

    private static void change(SimulatedCluster cluster, UnaryOperator<VhostReplicationState> change) {
        VhostReplicationState next = change.apply(
                        cluster.metadata.newest().definitions().replication(VHOST))
                .nextRevision();
        cluster.apply(new ClusterCommand.Define(new DefinitionChange.SetReplication(VHOST, next)));
    }

    private void roundsWithFaults() {
        for (int round = 0; round < ROUNDS; round++) {
            for (int left = random.nextInt(random.nextInt(10) == 0 ? 100 : 10); left > 0; left--) {
                step();
            }
            round();
        }
    }

    private void step() {
        for (SimulatedCluster each : List.of(active, passive)) {
            if (isFaulty && random.nextInt(3) == 0) {
                each.faultyStep();
            } else {
                each.step();
            }
        }
    }

    private void round() {
        ClusterImage there = active.metadata.newest();
        long base = EpochRanges.requiredPassiveBase(
                passive.metadata.newest(), VHOST, EpochRanges.base(there, VHOST), there.index());
        if (base != passive.metadata.newest().definitions().replication(VHOST).epochBase()) {
            change(passive, current -> current.withEpochBase(base));
        }
        SimulatedReplica leader = leader(active);
        now += 100;
        if (leader != null && leader.leader.committed().equals(leader.state.end())) {
            IdRangeSet live = leader.state.queue().live().ids();
            moments.put(
                    now,
                    new Moment(
                            leader.stream.incarnation(),
                            live,
                            Seams.known(leader.state).minus(live)));
        }
        copy = copy == null
                ? new VhostReplicator(
                        this,
                        new FixedDefinitions(Set.of(SimulatedCluster.QUEUE.value())),
                        until,
                        List.of(),
                        random::nextLong)
                : copy;
        try {
            copy.runRound(now, false);
            if (copy.syncedUntilMillis() > until) {
                until = copy.syncedUntilMillis();
                checkPromise();
            }
        } catch (IOException e) {
            copy = null;
        }
    }

    /** What the lag promises, unless one side has lost messages in a way that I1 allows. */
    private void checkPromise() {
        Moment then = moments.get(until);
        SimulatedReplica there = leader(active);
        SimulatedReplica here = leader(passive);
        if (then == null
                || there == null
                || here == null
                || there.stream.incarnation() != then.incarnation
                || there.placement.lossyEpoch() != 0
                || here.placement.lossyEpoch() != 0
                || passive.coverage.deletes > 0
                || !passive.isDurable) {
            return;
        }
        promisesChecked++;
        IdRangeSet held = here.state.queue().live().ids();
        IdRangeSet lacking =
                then.live.intersection(there.state.queue().live().ids()).minus(held);
        IdRangeSet stale = then.settled.intersection(held);
        if (!lacking.isEmpty() || !stale.isEmpty()) {
            throw new Violation("I12 the copy lacks " + lacking + " and still has " + stale);
        }
    }

    /** Ends the faults. @param isLinked whether the link runs, so that both sides must become equal */
    private void rest(boolean isLinked) {
        isFaulty = false;
        active.beginRest();
        passive.beginRest();
        for (int round = 0; round < REST_ROUNDS; round++) {
            for (int step = 0; step < 50; step++) {
                step();
            }
            active.repair(50 * round);
            passive.repair(50 * round);
            if (isLinked) {
                round();
            }
            if (isAtRest(active) && isAtRest(passive) && (!isLinked || isEqual())) {
                for (SimulatedCluster each : List.of(active, passive)) {
                    each.checks.ofMembers(true);
                    each.nodes.forEach(each.checks::ofJournal);
                }
                return;
            }
        }
        throw isAtRest(active) && isAtRest(passive)
                ? new Violation("I12 the active queue has " + live(active) + ", its copy " + live(passive) + " "
                        + copy.progress())
                : (isAtRest(active) ? passive : active).noRest();
    }

    private static boolean isAtRest(SimulatedCluster cluster) {
        return cluster.isAtRest() && !cluster.metadata.isBusy();
    }

    private boolean isEqual() {
        QueueCopyResponse.QueueStatus queueStatus =
                copy == null || copy.progress().isEmpty()
                        ? null
                        : copy.progress().get(0).status();
        return queueStatus != null
                && queueStatus.unsent() == 0
                && queueStatus.messages() == live(passive).size()
                && Seams.messages(active.leadingReplica().state).equals(Seams.messages(passive.leadingReplica().state));
    }

    private static IdRangeSet live(SimulatedCluster cluster) {
        return cluster.leadingReplica().state.queue().live().ids();
    }

    private static @Nullable SimulatedReplica leader(SimulatedCluster cluster) {
        QueuePlacement placement = cluster.metadata.newest().placement(SimulatedCluster.QUEUE);
        SimulatedReplica replica = placement == null || placement.leader() == null ? null : cluster.leadingReplica();
        boolean isLeading = replica != null
                && replica.leader != null
                && replica.leader.epoch() == placement.epoch()
                && replica.stream.incarnation() == placement.incarnation();
        return isLeading ? replica : null;
    }

    @Override
    public List<QueueCopyResponse> sendToActive(List<QueueCopyRequest.Addressed> calls) throws IOException {
        List<QueueCopyResponse> answers = ask(active, calls);
        if (isFaulty && random.nextInt(30) == 0) {
            throw new IOException("the connection broke");
        }
        return answers;
    }

    @Override
    public List<QueueCopyResponse> sendToPassive(List<QueueCopyRequest.Addressed> calls) {
        return ask(passive, calls);
    }

    @Override
    public void setAside(String queue, IdRangeSet ids) {
        setAside.addAll(ids);
    }

    private List<QueueCopyResponse> ask(SimulatedCluster cluster, List<QueueCopyRequest.Addressed> calls) {
        return calls.stream().map(each -> ask(cluster, each.request())).toList();
    }

    private QueueCopyResponse ask(SimulatedCluster cluster, QueueCopyRequest call) {
        List<byte[]> answers = new ArrayList<>();
        SimulatedReplica leader = leader(cluster);
        if (leader != null && call instanceof QueueCopyRequest.Put put) {
            // A transient message that comes back is not journalled, so a restart knows its id as settled.
            put.fragments().stream()
                    .map(MessageFragment::copy)
                    .filter(each -> !each.message().isPersistent())
                    .forEach(each ->
                            cluster.ledger(leader.stream.incarnation()).transientDuplicates(IdRangeSet.of(each.id())));
        }
        if (leader != null) {
            RecordWriter asked = new RecordWriter();
            QueueCopyCodec.write(asked, call);
            // A small budget makes a backlog of a few messages.
            AtomicLong budget = new AtomicLong(random.nextInt(2_000));
            leader.node.inBatch(() -> leader.served.handleCopyRequest(
                    QueueCopyCodec.readRequest(new RecordReader(asked.toByteArray())),
                    budget,
                    cluster.now(),
                    answer -> {
                        RecordWriter out = new RecordWriter();
                        QueueCopyCodec.write(out, answer);
                        answers.add(out.toByteArray());
                    }));
        }
        for (int step = 0;
                step < 3 || (leader != null && answers.isEmpty() && step < ANSWER_STEPS * (isFaulty ? 1 : 50));
                step++) {
            step();
        }
        return answers.isEmpty() || (isFaulty && random.nextInt(40) == 0)
                ? new QueueCopyResponse.Refused("no answer")
                : QueueCopyCodec.readResponse(new RecordReader(answers.get(0)));
    }
}
