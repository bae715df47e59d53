package io.leveret.node.conservation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.MessageOutcome;
import io.leveret.model.view.QueueOutcomes;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Compares the outcome counters of the leaders with what clients and operators have done and seen. */
record OutcomeChecker(Cluster cluster, History history) {

    /** Checks every queue that has a leader, including the delay queue. The balance holds at any time. */
    void checkBalances() {
        for (QueuePlacement placement : cluster.metadata.image().placements().values()) {
            read(placement)
                    .forEach(counts -> assertThat(counts.initial() + counts.totalIn())
                            .as("balance of %s: %s", placement.queue(), counts)
                            .isEqualTo(counts.totalOut() + counts.messages()));
        }
    }

    /** Reads between two events of the scheduler, so that the check does not change the run. */
    private Stream<QueueOutcomes> read(QueuePlacement placement) {
        return cluster.runningNodes().stream()
                .map(node -> node.replicas.replica(placement.incarnation()))
                .map(replica -> replica == null ? null : replica.leadership(placement.epoch()))
                .filter(Objects::nonNull)
                .map(leadership -> leadership.queue().ledger().outcomes());
    }

    /** Checks the counters once all queues are drained. */
    void checkFinalCounts() {
        checkBalances();
        Model model = new Model(history, List.of());
        for (QueueSpec queue : history.queues) {
            QueueOutcomes counts = read(cluster.placement(queue)).findAny().orElseThrow();
            for (MessageOutcome outcome : MessageOutcome.values()) {
                if (counts.count(outcome) > 0) {
                    history.countedOutcomes.add(outcome);
                    assertThat(history.publications.stream()
                                    .anyMatch(message -> model.permits(outcome, queue, message)))
                            .as("a rule explains %s in %s: %s", outcome, queue, counts)
                            .isTrue();
                }
            }
            assertThat(Objects.requireNonNull(counts.deadLettered()).values().stream()
                            .mapToLong(Long::longValue)
                            .sum())
                    .as("dead letters by reason of %s", queue)
                    .isEqualTo(counts.count(MessageOutcome.DEAD_LETTERED));
            assertThat(counts.count(MessageOutcome.ACKED))
                    .as("acks of %s", queue)
                    .isLessThanOrEqualTo(settlements(queue, Settlement.ACK));
            if (counts.isSinceCreation()) {
                assertThat(cluster.placement(queue).epoch())
                        .as("epoch of %s", queue)
                        .isOne();
            }
            if (counts.isSinceCreation()
                    && history.outages.isEmpty()
                    && history.of(queue).absences.isEmpty()) {
                checkExactly(queue, counts);
            }
        }
    }

    private void checkExactly(QueueSpec queue, QueueOutcomes counts) {
        assertThat(counts.count(MessageOutcome.ACKED))
                .as("acks of %s", queue)
                .isEqualTo(settlements(queue, Settlement.ACK));
        assertThat(counts.count(MessageOutcome.REJECTED))
                .as("rejections of %s", queue)
                .isEqualTo(queue.deadLetters("rejected") ? 0 : settlements(queue, Settlement.REJECT));
        List<Publication> published = history.publications.stream()
                .filter(message -> message.queue.equals(queue))
                .toList();
        boolean hasOtherSources = published.stream().anyMatch(Publication::isDelayed)
                || history.queues.stream()
                        .anyMatch(other -> other.targets().contains(queue.index())
                                || !history.of(other).moves.isEmpty());
        if (!hasOtherSources) {
            long nacked = published.stream()
                    .filter(message -> message.result == Publication.Result.NACKED)
                    .count();
            boolean storesRefused = queue.hasOverflow("reject-publish-dlx") && queue.deadLetters("maxlen");
            assertThat(counts.count(MessageOutcome.REFUSED))
                    .as("refusals of %s", queue)
                    .isEqualTo(nacked);
            assertThat(counts.received() + counts.count(MessageOutcome.DUPLICATE))
                    .as("publishes to %s: %s", queue, counts)
                    .isEqualTo(published.size() - (storesRefused ? 0 : nacked));
            history.exactlyCheckedQueues++;
        }
    }

    private long settlements(QueueSpec queue, Settlement settlement) {
        return history.publications.stream()
                .flatMap(message -> message.deliveriesFrom(queue))
                .filter(delivery -> delivery.settlement == settlement)
                .count();
    }
}
