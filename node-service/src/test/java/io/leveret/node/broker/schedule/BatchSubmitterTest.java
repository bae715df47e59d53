package io.leveret.node.broker.schedule;

import static io.leveret.node.broker.schedule.Changes.VHOST;
import static io.leveret.node.broker.schedule.Changes.binding;
import static io.leveret.node.broker.schedule.Changes.policy;
import static io.leveret.node.broker.schedule.Changes.queue;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class BatchSubmitterTest {
    private static final DefinitionChange QUEUE = queue("q", Map.of());
    private static final List<DefinitionChange> CHANGES =
            List.of(policy("ha", ".*", 0, Map.of("ha-mode", "all")), QUEUE, binding("amq.direct", "q", ""));

    private final RecordingStore recording = new RecordingStore(Flags.RELEASE_1_3.setUp());
    private Batch batch =
            new ChangeSchedule(recording.store().image(), CHANGES).batches().get(0);
    private final List<DefinitionChange> refused = new ArrayList<>();

    private void submit(BiConsumer<DefinitionChange, Outcome.Refusal> onRefused) {
        new BatchSubmitter<RuntimeException>(
                        recording.store(),
                        "author",
                        UnaryOperator.identity(),
                        stage -> stage.toCompletableFuture().join(),
                        onRefused)
                .submit(batch);
    }

    private void submit() {
        submit((change, refusal) -> refused.add(change));
    }

    @Test
    void aRepeatedBatchChangesNothing() {
        submit();
        submit();

        assertThat(recording.states()).hasSize(2);
        assertThat(refused).isEmpty();
    }

    @Test
    void theRestIsScheduledAgainIfAClientHasDeclaredTheQueue() {
        recording.store().submit(QUEUE);

        submit();

        assertThat(refused).isEmpty();
        assertThat(recording.states())
                .as("release 1.3.0 needs the policy and the binding in separate commands")
                .hasSize(4);
        assertThat(recording.store().image().policies(VHOST)).containsKey("ha");
    }

    @Test
    void onlyAConflictingChangeIsLeftOut() {
        recording.store().submit(queue("q", Map.of("x-max-length", 1L)));

        submit();

        assertThat(refused).containsExactly(QUEUE);
        assertThat(recording.store().image().policies(VHOST)).containsKey("ha");
    }

    @Test
    void stoppingAtAConflictLeavesTheWholeBatchOut() {
        recording.store().submit(queue("q", Map.of("x-max-length", 1L)));

        assertThatThrownBy(() -> submit((change, refusal) -> {
                    throw new IllegalStateException(refusal.reason());
                }))
                .hasMessageContaining("x-max-length");
        assertThat(recording.store().image().policies(VHOST)).isEmpty();
    }

    @Test
    void atANodeLimitTheGroupsThatFitTakeEffect() {
        // The queues share one string, so they fill the limit without filling the heap.
        Map<String, Object> large = Map.of("note", "x".repeat(1_000_000));
        Outcome outcome = Outcome.CREATED;
        for (int i = 0; !outcome.isRefused(); i++) {
            outcome = recording
                    .store()
                    .submit(queue("q" + i, large))
                    .toCompletableFuture()
                    .join();
        }
        DefinitionChange huge = queue("one too many", large);
        batch = new ChangeSchedule(recording.store().image(), List.of(CHANGES.get(0), huge))
                .batches()
                .get(0);

        submit();

        assertThat(refused).containsExactly(huge);
        assertThat(recording.store().image().policies(VHOST)).containsKey("ha");
    }
}
