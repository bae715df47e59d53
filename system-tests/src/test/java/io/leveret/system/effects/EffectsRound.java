package io.leveret.system.effects;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import io.leveret.model.control.Behaviour;
import io.leveret.model.control.SettingsChange;
import io.leveret.system.effects.Proposal.EntryPoint;
import io.leveret.system.effects.Topology.Edit;
import io.leveret.system.effects.Topology.Queue;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ConsoleSession;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/** One seed: a random vhost and a few changes, each of which is previewed everywhere, made, and probed. */
final class EffectsRound {
    private static final int CHANGES = 4;
    private static final int NODES = 3;

    private final Cluster cluster;
    private final ConsoleSession session;
    private final long seed;
    private final Dice dice;
    private final TopologyGenerator generator;
    private final StringBuilder log = new StringBuilder();
    private final Set<Claim> provedClaims = new HashSet<>();
    private final Set<EntryPoint> usedEntryPoints = EnumSet.noneOf(EntryPoint.class);

    EffectsRound(Cluster cluster, ConsoleSession session, long seed) {
        this.cluster = cluster;
        this.session = session;
        this.seed = seed;
        this.dice = new Dice(seed);
        this.generator = new TopologyGenerator(dice);
    }

    /** Returns the claims that the probes have confirmed. */
    Set<Claim> provedClaims() {
        return provedClaims;
    }

    /** Returns the entry points through which a change was made. */
    Set<EntryPoint> usedEntryPoints() {
        return usedEntryPoints;
    }

    /** Returns the definitions, the observations and the effects of the latest change. */
    String describe() {
        return log.toString();
    }

    void run() throws Exception {
        Topology topology = generator.drawTopology("effects-" + seed);
        List<String> consumed = generator.drawConsumers();
        note("definitions", "\n" + topology);
        try (Vhost vhost = new Vhost(cluster, topology, dice.between(1, NODES))) {
            Observation observation = new VhostProbe(vhost).observe();
            Optional<Edit> undo = Optional.empty();
            for (int i = 0; i < CHANGES; i++) {
                consumed = consumed.stream()
                        .filter(topology.queueNames()::contains)
                        .toList();
                List<Edit> edits = undo.isPresent() && dice.isOneIn(4)
                        ? List.of(undo.get())
                        : generator.drawChange(topology, consumed);
                log.setLength(0);
                note("definitions", "\n" + topology + "\n  consumers on " + consumed);
                note("change " + (i + 1), edits);
                observation = check(vhost, topology, edits, consumed, observation);
                undo = topology.inverseOf(edits);
                topology = topology.with(edits);
            }
        }
    }

    /** Returns the observation after the change. */
    private Observation check(
            Vhost vhost, Topology topology, List<Edit> edits, List<String> consumed, Observation before)
            throws Exception {
        VhostProbe probe = new VhostProbe(vhost);
        Map<String, Integer> replicas = probe.countReplicas();
        Expectation expectation = new Expectation();
        Set<Claim> claims;
        try (Channel channel = vhost.openChannel()) {
            List<String> cancelled = new CopyOnWriteArrayList<>();
            for (String queue : consumed) {
                channel.basicConsume(queue, true, (tag, message) -> {}, tag -> cancelled.add(queue));
            }
            List<String> filled = fillQueueToDelete(channel, edits, consumed);
            List<String> busy = new ArrayList<>(consumed);
            busy.addAll(filled);
            claims = Claim.allOf(previewAndCommit(vhost, new Change(topology, edits, busy)));

            List<String> remaining = vhost.listNames("queues");
            for (String queue : topology.queueNames()) {
                if (!remaining.contains(queue)) {
                    Vhost.await("the consumers of " + queue + " are cancelled")
                            .until(() ->
                                    Collections.frequency(cancelled, queue) == Collections.frequency(consumed, queue));
                    expectation.requireIf(cancelled.contains(queue), queue, Behaviour.CONSUMERS_CANCELLED);
                    expectation.requireIf(filled.contains(queue), queue, Behaviour.MESSAGES_DELETED);
                    expectation.requireIf(!busy.contains(queue), queue, Behaviour.QUEUE_DELETED);
                }
            }
            assertThat(cancelled).as("the queues of cancelled consumers").noneMatch(remaining::contains);
        }
        Observation after = probe.observe();
        note("observed", after.describeDifferencesFrom(before));
        ObservedDifferences differences = new ObservedDifferences(expectation);
        differences.compare(before, after);
        differences.compareWaitQueues(before, after, consumed);
        differences.compareReplicas(replicas, awaitReplicas(probe, replicas, claims), NODES);
        provedClaims.addAll(expectation.verify(claims));
        return after;
    }

    /** Waits for the changes of replicas that are claimed, because the cluster makes them in the background. */
    private static Map<String, Integer> awaitReplicas(
            VhostProbe probe, Map<String, Integer> before, Set<Claim> claims) {
        List<String> changing = claims.stream()
                .filter(claim -> claim.behaviour() == Behaviour.MORE_REPLICAS && before.get(claim.object()) < NODES)
                .map(Claim::object)
                .toList();
        return Vhost.await("the number of replicas of " + changing + " differs from " + before)
                .until(
                        probe::countReplicas,
                        now -> changing.stream()
                                .noneMatch(queue -> now.get(queue).equals(before.get(queue))));
    }

    /** Sometimes leaves a message in a queue that is about to be deleted. Returns the queues that hold one. */
    private List<String> fillQueueToDelete(Channel channel, List<Edit> edits, List<String> consumed) throws Exception {
        if (edits.size() == 1
                && edits.get(0).target() instanceof Queue queue
                && !consumed.contains(queue.name())
                && dice.isOneIn(2)) {
            channel.basicPublish("", queue.name(), new AMQP.BasicProperties(), new byte[0]);
            channel.waitForConfirmsOrDie();
            return channel.messageCount(queue.name()) > 0 ? List.of(queue.name()) : List.of();
        }
        return List.of();
    }

    /** Asserts that all entry points report the same effects, and makes the change through one of them. */
    private List<SettingsChange> previewAndCommit(Vhost vhost, Change change) throws Exception {
        ApiEntryPoints api = new ApiEntryPoints(vhost);
        List<Proposal> proposals = new ArrayList<>(api.propose(change));
        List<SettingsChange> effects = Objects.requireNonNull(proposals.get(0).effects());
        effects.forEach(
                effect -> note(effect.behaviour() + " " + effect.names() + effect.reasons(), effect.sentence()));
        assertThat(effects)
                .as("the order of the effects")
                .isSortedAccordingTo(Comparator.comparing(SettingsChange::severity));
        proposals.addAll(new CommandEntryPoints(cluster, dice.between(1, NODES)).propose(change));
        proposals.addAll(new PageEntryPoints(session, vhost.name()).propose(change));
        proposals.forEach(proposal -> proposal.assertReports(effects));

        Proposal chosen = dice.oneOf(proposals);
        note("made through", chosen.entryPoint());
        chosen.commit().run();
        api.assertDefinitionsAre(change.after());
        usedEntryPoints.add(chosen.entryPoint());
        return effects;
    }

    private void note(String label, Object value) {
        log.append(label).append(": ").append(value).append('\n');
    }
}
