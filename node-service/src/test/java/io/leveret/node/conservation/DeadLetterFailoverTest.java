package io.leveret.node.conservation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.conservation.ConsumingClient.Behavior;
import io.leveret.node.conservation.QueueSpec.Kind;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The leader of a queue loses a link while it forwards messages, and is then replaced. The publisher stays connected,
 * and its node resends what is unconfirmed.
 */
class DeadLetterFailoverTest {
    private static final int MESSAGE_COUNT = 500;
    private static final int INTERVAL_MICROS = 200;

    /** Why the messages leave their first queue. */
    enum Cause {
        EXPIRY(Map.of("x-message-ttl", 5)),
        DELAY(Map.of()),
        OVERFLOW(Map.of("x-max-length", 0, "x-overflow", "drop-head")),
        REJECTION(Map.of()),
        REFUSAL(Map.of("x-max-length", 0, "x-overflow", "reject-publish-dlx"));

        private final Map<String, Object> arguments;

        Cause(Map<String, Object> arguments) {
            this.arguments = arguments;
        }
    }

    /** The other end of the link that the leader loses. */
    enum Peer {
        SUCCESSOR,
        PUBLISHER
    }

    enum Failover {
        KILL,
        TAKE_OVER
    }

    @TempDir
    Path directory;

    private final Dice dice = new Dice(1);
    private final QueueSpec target = new QueueSpec(1, Kind.MIRRORED, Map.of(), List.of());
    private Cluster cluster;
    private History history;
    private Operator operator;

    static Stream<Arguments> cases() {
        return Stream.of(Cause.values())
                .flatMap(cause -> Stream.of(Peer.values())
                        .flatMap(peer ->
                                Stream.of(Failover.values()).map(failover -> Arguments.of(cause, peer, failover))));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void eachMessageReachesTheTargetOnceAndInOrder(Cause cause, Peer peer, Failover failover) {
        QueueSpec source = start(cause);
        QueueName forwarding = cause == Cause.DELAY ? Operator.DELAY_QUEUE : source.qualifiedName();
        Node leader = cluster.leader(forwarding);
        Node successor = cluster.successor(forwarding);
        Node third = cluster.thirdNode(leader, successor);
        cluster.scheduler.await(third.placement.moveLeaders(List.of(target.qualifiedName()), third.name));
        cluster.scheduler.await(() -> cluster.leader(target) == third, () -> "the target has not moved");
        consume(target, third, Settlement.ACK);
        if (cause == Cause.REJECTION) {
            consume(source, third, Settlement.REJECT);
        }

        Publication.Options options =
                new Publication.Options(true, QueueSpec.UNLIMITED, cause == Cause.DELAY ? 5 : 0, Integer.BYTES, null);
        new PublishingClient(history, third, third.loops.get(0))
                .publish(
                        cause == Cause.DELAY ? target : source,
                        Collections.nCopies(MESSAGE_COUNT, options),
                        INTERVAL_MICROS);
        cluster.scheduler.advance(30);
        operator.interruptLink(leader, peer == Peer.SUCCESSOR ? successor : third, 1000);
        cluster.scheduler.advance(40);
        if (failover == Failover.KILL) {
            operator.kill(leader);
        } else {
            operator.takeOver(leader);
        }
        cluster.scheduler.advance(30_000);

        assertThat(cluster.leader(forwarding)).isSameAs(successor);
        new SequenceChecker(history).check();
        assertThat(history.publications).hasSize(MESSAGE_COUNT);
        if (cause == Cause.REFUSAL) {
            // A nack promises nothing, and the queue does not recognise a refused publish that is resent.
            assertThat(history.publications).allMatch(new Model(history, List.of())::isAccountedFor);
        } else {
            assertThat(history.publications)
                    .allMatch(message -> message.deliveriesFrom(target).count() == 1);
        }
    }

    @Test
    void deletionWaitsForDeadLettersWhoseCommitIsStalled() {
        QueueSpec source = start(Cause.EXPIRY);
        Node leader = cluster.leader(source);
        Node mirror = cluster.successor(source.qualifiedName());
        operator.interruptLink(leader, mirror, 4_000);
        operator.interruptLink(leader, cluster.thirdNode(leader, mirror), 4_000);
        Publication.Options options = new Publication.Options(true, QueueSpec.UNLIMITED, 0, Integer.BYTES, null);
        new PublishingClient(history, leader, leader.loops.get(0)).publish(source, List.of(options), 0);
        cluster.scheduler.advance(100);

        QueueHandle handle = leader.vhost.findQueue(source.name(), Cluster.NO_OWNER);
        assertThat(cluster.scheduler.await(handle.drainDeadLetters())).isZero();
    }

    /** Starts the cluster, and returns the source queue. */
    private QueueSpec start(Cause cause) {
        Map<String, Object> arguments = new HashMap<>(cause.arguments);
        arguments.put("x-dead-letter-exchange", "");
        arguments.put("x-dead-letter-routing-key", target.name());
        QueueSpec source = new QueueSpec(0, Kind.MIRRORED, arguments, List.of(target.index()));
        cluster = new Cluster(dice.split(), Limits.DEFAULT, directory);
        history = new History(List.of(source, target), cluster.scheduler);
        operator = new Operator(cluster, history, dice);
        cluster.start();
        operator.declareTopology(() -> false);
        cluster.scheduler.advance(History.PROPAGATION_MILLIS);
        return source;
    }

    private void consume(QueueSpec queue, Node node, Settlement settlement) {
        Behavior behavior = new Behavior(0, 0, List.of(settlement));
        cluster.scheduler.await(new ConsumingClient(history, queue, node, behavior, dice.split()).subscribe());
    }
}
