package io.leveret.node.cluster.replication.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.SubscriptionOptions.Purpose;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import io.leveret.node.cluster.replication.core.Seams;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.cluster.replication.core.copy.QueueMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Puts a leader into each situation in which it holds back, and observes which operations still have an effect. */
class LeaderDriverTest {
    private record Probe(String operation, Map<String, Object> arguments, Predicate<DriverFixture> hasEffect) {}

    private static final List<Probe> PROBES = List.of(
            new Probe("publish", Map.of(), leader -> {
                leader.inBatch(leader::publish);
                return leader.refusals == 0;
            }),
            new Probe("deliver", Map.of(), leader -> {
                leader.inBatch(() -> leader.subscribe(false, Purpose.CLIENT));
                leader.inBatch(leader::enqueue);
                return leader.deliveries > 0;
            }),
            new Probe("credit", Map.of("x-max-length", 0L, "x-overflow", "reject-publish"), leader -> {
                leader.inBatch(() -> leader.subscribe(false, Purpose.CLIENT));
                leader.inBatch(leader::enqueue);
                return leader.core.state().queue().live().count() > 0;
            }),
            new Probe("get", Map.of(), leader -> {
                leader.inBatch(leader::enqueue);
                leader.inBatch(() -> leader.queue.get(leader.subscribe(true, Purpose.INSPECTION)));
                assertThat(leader.queue.mayTake()).isEqualTo(leader.deliveries > 0);
                return leader.deliveries > 0;
            }),
            new Probe("expire", Map.of("x-message-ttl", 10L), leader -> {
                leader.inBatch(leader::enqueue);
                leader.executor.advanceMillis(5_000);
                return leader.queue.readyCount() == 0;
            }),
            new Probe("dead-letter", Map.of("x-dead-letter-exchange", "x"), leader -> {
                leader.inBatch(() -> leader.queue.deadLetter(leader.enqueue()));
                return leader.deadLetters > 0;
            }),
            new Probe("idle", Map.of("x-expires", 10L), leader -> {
                leader.executor.advanceMillis(100);
                return leader.hasExpired;
            }),
            new Probe("copy", Map.of(), leader -> {
                List<QueueCopyResponse> responses = new ArrayList<>();
                leader.inBatch(() -> leader.driver.handleCopyRequest(
                        new QueueCopyRequest.Survey(1, MessageId.ZERO), new AtomicLong(), 0, responses::add));
                return !(responses.get(0) instanceof QueueCopyResponse.Refused);
            }));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            serving         | ''
            unopened        | dead-letter copy
            claims          | deliver get expire dead-letter
            no majority     | publish deliver get expire dead-letter idle copy
            paused          | deliver credit idle
            switchover      | deliver get expire dead-letter idle
            passive         | publish deliver get expire dead-letter idle
            move draining   | deliver get expire dead-letter idle
            move announced  | publish deliver get expire dead-letter idle copy
            move cancelling | deliver get expire dead-letter idle
            shutdown        | deliver get expire dead-letter idle
            """)
    void holdsBack(String situation, String operations) {
        assertThat(PROBES.stream()
                        .filter(probe -> !probe.hasEffect.test(leaderIn(situation, probe.arguments)))
                        .map(Probe::operation)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(operations);
    }

    private static DriverFixture leaderIn(String situation, Map<String, Object> arguments) {
        DriverFixture leader = new DriverFixture(arguments, !situation.equals("unopened"));
        LeaderDriver driver = leader.driver;
        leader.inBatch(() -> {
            switch (situation) {
                case "serving", "unopened" -> {}
                case "claims" -> leader.queue.beginClaimWait();
                case "no majority" -> driver.serving().set(Reason.NO_MAJORITY, true);
                case "paused" -> driver.serving().set(Reason.PAUSED, true);
                case "switchover" -> driver.configure(QueueMode.PAUSED);
                case "passive" -> driver.configure(QueueMode.PASSIVE);
                case "move draining" -> Seams.startMove(driver.plannedMove());
                case "move announced", "move cancelling" -> {
                    Seams.startMove(driver.plannedMove());
                    Seams.advanceMove(driver.plannedMove(), situation.equals("move announced"));
                }
                case "shutdown" -> driver.serving().set(Reason.SHUTDOWN, true);
                default -> throw new IllegalArgumentException(situation);
            }
        });
        return leader;
    }

    /** An abandoned replica may bring back an older message, which the targets must still recognise. */
    @Test
    void theDeadLetterFloorWaitsForTheThaw() {
        DriverFixture it = new DriverFixture(Map.of("x-dead-letter-exchange", "dlx"), true);
        Seams.setFrozenEpoch(it.core.state(), 1);
        forwardDeadLetters(it);
        assertThat(it.deadLetterFloor).isEqualTo(MessageId.ZERO);

        Seams.setFrozenEpoch(it.core.state(), 0);
        forwardDeadLetters(it);
        assertThat(it.deadLetterFloor).isGreaterThan(MessageId.ZERO);
    }

    private static void forwardDeadLetters(DriverFixture it) {
        for (int i = 0; i < 3; i++) {
            it.inBatch(() -> it.queue.deadLetter(it.enqueue()));
            it.inBatch(() -> {});
            it.inBatch(it.deadLetterConfirms.remove(0));
        }
    }
}
