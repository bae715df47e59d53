package io.leveret.node.metrics.prometheus;

import io.leveret.model.ExchangeName;
import io.leveret.model.view.ExchangeOutcomes;
import io.leveret.model.view.MessageOutcome;
import io.leveret.model.view.QueueOutcomes;
import io.leveret.node.broker.discard.OutcomeRegistry;
import io.leveret.node.broker.discard.UnroutableLog;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Writes what has happened to messages: totals for the node, and series per queue and exchange. Thread-safe. */
record OutcomeMetrics(OutcomeRegistry queues, UnroutableLog exchanges) {

    private record Count(Labels labels, long value) {}

    void write(Scrape scrape, MetricSelection selection, MetricsWriter out) {
        totals(out, MessageOutcome.Category.REMOVED, "outcome")
                .counter(
                        "leveret_messages_removed_total",
                        "Messages that a consumer, another queue or an operator took",
                        this::total);
        totals(out, MessageOutcome.Category.DISCARDED, "reason")
                .counter("leveret_messages_discarded_total", "Messages that queues and exchanges dropped", this::total);
        totals(out, MessageOutcome.Category.DECLINED, "reason")
                .counter("leveret_publishes_declined_total", "Refused, duplicate and returned publishes", this::total);
        if (selection.form() != MetricSelection.Form.SUMS && selection.hasAny(MetricFamily.OUTCOME_METRICS)) {
            MetricsWriter.Section section = out.family(MetricFamily.OUTCOME_METRICS);
            section.labelled(queueCounts(scrape), Count::labels)
                    .counter(
                            "leveret_queue_outcomes_total",
                            "Messages by outcome under the current leader, omitting zeros",
                            Count::value);
            section.labelled(exchangeCounts(selection), Count::labels)
                    .counter(
                            "leveret_exchange_outcomes_total",
                            "Unroutable messages that were dropped or returned",
                            Count::value);
        }
    }

    private static MetricsWriter.Rows<MessageOutcome> totals(
            MetricsWriter out, MessageOutcome.Category category, String label) {
        List<MessageOutcome> outcomes = Stream.of(MessageOutcome.values())
                .filter(outcome -> outcome.category() == category)
                .toList();
        return out.general().labelled(outcomes, outcome -> Labels.of(label, outcome.word()));
    }

    private long total(MessageOutcome outcome) {
        return switch (outcome) {
            // This includes the messages that delay queues count as unroutable.
            case UNROUTABLE -> exchanges.totals().unroutable();
            case RETURNED -> exchanges.totals().returned();
            default -> queues.total(outcome);
        };
    }

    private static List<Count> queueCounts(Scrape scrape) {
        List<Count> counts = new ArrayList<>();
        for (QueueMetricsSnapshot queue : scrape.queues()) {
            QueueOutcomes outcomes = queue.outcomes();
            for (Map<String, Long> category : List.of(outcomes.removed(), outcomes.discarded(), outcomes.declined())) {
                category.forEach(
                        (outcome, count) -> counts.add(new Count(queue.labels().add("outcome", outcome), count)));
            }
        }
        return counts;
    }

    private List<Count> exchangeCounts(MetricSelection selection) {
        List<Count> counts = new ArrayList<>();
        for (ExchangeName exchange : exchanges.exchanges()) {
            if (selection.hasVhost(exchange.vhost().value())) {
                Labels labels = Labels.of("vhost", exchange.vhost().value(), "exchange", exchange.value());
                ExchangeOutcomes outcomes = exchanges.outcomes(exchange);
                counts.add(new Count(labels.add("outcome", MessageOutcome.UNROUTABLE.word()), outcomes.unroutable()));
                counts.add(new Count(labels.add("outcome", MessageOutcome.RETURNED.word()), outcomes.returned()));
            }
        }
        return counts;
    }
}
