package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.diagnosis.RecentDiscards;
import io.leveret.node.broker.discard.DiscardLog;
import io.leveret.node.broker.discard.DiscardSamples;
import io.leveret.node.broker.discard.OutcomeRegistry;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessageLedgerTest {
    private static final QueueName QUEUE = QueueName.of("/", "q");
    private static final long MINUTE_MILLIS = 60_000;

    private final LeaderFixture queue = new LeaderFixture();
    private final MessageLedger ledger = queue.leader.ledger();

    private void declare(Map<String, Object> arguments, long sampleBytes) {
        QueueDefinition definition = new QueueDefinition(QUEUE, true, false, false, arguments);
        DefinitionsImage withVhost = new DefinitionChange.PutVhost(new VhostDefinition(QUEUE.vhost(), "", List.of()))
                .applyTo(DefinitionsImage.EMPTY)
                .image();
        DefinitionsImage image = new DefinitionChange.DeclareQueue(definition, null)
                .applyTo(withVhost)
                .image();
        DiscardLog log = new DiscardLog(1, () -> image, name -> 1, queue.loop, 0);
        OutcomeRegistry registry = new OutcomeRegistry(() -> image, queue.loop, new DiscardSamples(sampleBytes), log);
        ledger.attach(registry.newRecorder(QUEUE, 1), true);
        queue.configure(definition);
    }

    /** Publishes a message, and leaves it only on disk. */
    private void publish(int bytes, String expiration) {
        byte[] header = MessageProperties.builder().expiration(expiration).toBytes();
        queue.inside(() -> queue.leader.publish(new Message("", "q", header, new byte[bytes], true), null, 0, false));
        queue.fsync();
        queue.detachAll();
    }

    private List<String> causes() {
        return ledger.outcomesWithCauses().causes().values().stream()
                .map(DiscardCause::describe)
                .toList();
    }

    @Test
    void countsEachOutcomeSeparatelyInAnyOrder() {
        List<MessageOutcome> outcomes = new ArrayList<>(List.of(MessageOutcome.values()));
        Collections.shuffle(outcomes, new Random(1));

        outcomes.forEach(outcome -> ledger.add(outcome, outcome.ordinal()));
        outcomes.forEach(outcome -> ledger.add(outcome, 100));

        assertThat(outcomes).allMatch(outcome -> ledger.outcomes().count(outcome) == 100 + outcome.ordinal());
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "10000, 1"})
    void anIdleQueueKeepsItsCountsButCausesOnlyInTheSamples(long sampleBytes, int keptCauses) {
        declare(Map.of("x-max-length", 0), sampleBytes);
        for (int round = 1; round <= 2; round++) {
            queue.publish("dropped");

            queue.loop.advanceMillis(59 * MINUTE_MILLIS);
            assertThat(causes()).containsExactly("argument x-max-length = 0");

            queue.loop.advanceMillis(12 * MINUTE_MILLIS);
            assertThat(causes()).hasSize(keptCauses);
            assertThat(ledger.outcomes().count(MessageOutcome.MAXLEN)).isEqualTo(round);
        }
    }

    @ParameterizedTest
    @CsvSource({"100, message property expiration", "9000, argument x-message-ttl = 5000"})
    void namesTheTtlOfAMessageThatIsTooLargeToSample(String expiration, String cause) {
        declare(Map.of("x-message-ttl", 5_000), 10_000);
        publish(100_000, expiration);

        queue.loop.advanceMillis(MINUTE_MILLIS);

        assertThat(queue.reads).isZero();
        assertThat(causes()).containsExactly(cause);
    }

    @Test
    void doesNotGuessBetweenTwoKindsOfTtl() {
        declare(Map.of("x-message-ttl", 5_000), 10_000);
        publish(1, "100");
        publish(100_000, "9000");

        queue.loop.advanceMillis(MINUTE_MILLIS);

        assertThat(ledger.samples()).map(DiscardView::cause).containsExactly(null, DiscardCause.ofExpiration("100"));
        assertThat(ledger.recentDiscards()).map(RecentDiscards::cause).containsExactly(DiscardCause.ofExpiration(null));
    }

    @Test
    void corruptMessagesAreRecentDiscards() {
        ledger.onRemoved(MessageOutcome.CORRUPT, 1);
        ledger.onRemoved(MessageOutcome.RECONCILED, 5);

        assertThat(ledger.recentDiscards()).map(RecentDiscards::reason).containsExactly(MessageOutcome.CORRUPT);
    }
}
