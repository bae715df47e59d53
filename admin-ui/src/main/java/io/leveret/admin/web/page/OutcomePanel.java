package io.leveret.admin.web.page;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.UnknownOutcomeException;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.view.DeadLetterRoute;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardList;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.ExchangeOutcomes;
import io.leveret.model.view.MessageOutcome;
import io.leveret.model.view.QueueOutcomes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What has happened to the messages of a queue or exchange, formatted for its page. A failed request affects only this
 * panel, which then says that the counts are unknown.
 *
 * @param period says since when the counts run, and what they lack
 * @param deadLetterReasons the dead-lettered messages by reason
 * @param deadLetterLinks null unless the queue has dead-lettered messages, and still has a dead-letter exchange
 */
public record OutcomePanel(
        String summary,
        String period,
        List<Row> rows,
        Samples samples,
        List<Row> deadLetterReasons,
        @Nullable DeadLetterLinks deadLetterLinks) {
    public static final OutcomePanel UNKNOWN = new OutcomePanel(
            "The counts are unknown: the node that keeps them must respond, and run release 1.3.0 or later.",
            "",
            List.of(),
            Samples.NONE);

    OutcomePanel(String summary, String period, List<Row> rows, Samples samples) {
        this(summary, period, rows, samples, List.of(), null);
    }

    /** The number of messages with one outcome. {@code badge} is null unless they were discarded or declined. */
    public record Row(
            String outcome, String count, @Nullable Pill badge, Cause cause) {
        public String label() {
            return MessageOutcome.labelOf(outcome);
        }
    }

    /** A responsible setting, and the link to its policy. Either may be empty. */
    public record Cause(String text, String link) {
        static Cause of(String vhost, @Nullable DiscardCause cause) {
            if (cause == null) {
                return new Cause("", "");
            }
            String policy = cause.policy();
            String page = cause.source().equals(DiscardCause.POLICY) ? "policies" : "operator-policies";
            return new Cause(cause.describe(), policy == null ? "" : Paths.editPolicy(page, vhost, policy));
        }
    }

    /** One discarded or declined message. */
    public record Sample(String vhost, DiscardView discard, Cause cause) {
        /** Returns the link that explains why the message reached no queue, or null if that was not its problem. */
        public @Nullable String routeLink() {
            String exchange = discard.exchange();
            String key = discard.routingKey();
            return discard.hasReachedNoQueue() && exchange != null && key != null
                    ? Paths.explainRoute(vhost, exchange, key)
                    : null;
        }

        public String time() {
            return Formats.time(Instant.ofEpochMilli(discard.timeMillis()));
        }

        public String reason() {
            return MessageOutcome.labelOf(discard.reason()) + (discard.target() == null ? "" : ": " + discard.target());
        }

        public String routingKey() {
            return Objects.requireNonNullElse(discard.routingKey(), "(not read from disk)");
        }
    }

    /** The recent discards. {@code note} says why some or all are missing, or is empty. */
    public record Samples(List<Sample> rows, String note) {
        static final Samples NONE = new Samples(List.of(), "");

        /** Omits the note about missing samples, unless the counters show that there should be some. */
        Samples expectedIf(boolean hasCounts) {
            return hasCounts || !rows.isEmpty() ? this : NONE;
        }
    }

    private static final Pill DISCARDED = Pill.of("warn", "discarded");
    private static final Pill DECLINED = Pill.of("", "not accepted");

    public static OutcomePanel ofQueue(BrokerQueries queries, String vhost, String name) {
        QueueOutcomes counts = tryGet(queries, QueueOperations.OUTCOMES.at(vhost, name));
        if (counts == null) {
            return UNKNOWN;
        }
        List<Row> rows = new ArrayList<>(toRows(vhost, counts.discarded(), DISCARDED, counts.causes()));
        rows.addAll(toRows(vhost, counts.declined(), DECLINED, counts.causes()));
        // Samples outlive the counters, which a new leader starts again.
        Samples samples = rows.isEmpty() && counts.isSinceCreation()
                ? Samples.NONE
                : fetchSamples(queries, vhost, QueueOperations.DISCARDS.at(vhost, name))
                        .expectedIf(!rows.isEmpty());
        rows.addAll(toRows(vhost, counts.removed(), null, Map.of()));
        String period = since(counts.sinceMillis()) + ", "
                + QueueOutcomes.describeStart(counts.isSinceCreation(), counts.isCopy()) + ".";
        DeadLetterRoute route = counts.count(MessageOutcome.DEAD_LETTERED) == 0
                ? null
                : tryGet(queries, QueueOperations.DEAD_LETTER_ROUTE.at(vhost, name));
        return new OutcomePanel(
                describeBalance(counts),
                period,
                rows,
                samples,
                toRows(vhost, Objects.requireNonNullElse(counts.deadLettered(), Map.of()), null, Map.of()),
                DeadLetterLinks.of(vhost, route));
    }

    public static OutcomePanel ofExchange(BrokerQueries queries, String vhost, String name) {
        ExchangeOutcomes counts = tryGet(queries, ExchangeOperations.OUTCOMES.at(vhost, name));
        if (counts == null) {
            return UNKNOWN;
        }
        long total = counts.unroutable() + counts.returned();
        Samples samples = fetchSamples(queries, vhost, ExchangeOperations.DISCARDS.at(vhost, name))
                .expectedIf(total > 0);
        Map<String, DiscardCause> causes = new HashMap<>();
        samples.rows()
                .forEach(sample -> causes.computeIfAbsent(
                        sample.discard().reason(), reason -> sample.discard().cause()));
        List<Row> rows = new ArrayList<>(
                toRows(vhost, Map.of(MessageOutcome.UNROUTABLE.word(), counts.unroutable()), DISCARDED, causes));
        rows.addAll(toRows(vhost, Map.of(MessageOutcome.RETURNED.word(), counts.returned()), DECLINED, causes));
        String summary = Formats.count(total, "message") + " reached no queue"
                + (counts.unknownNodes().isEmpty()
                        ? "."
                        : " on the nodes that responded. The counts of " + String.join(", ", counts.unknownNodes())
                                + " are unknown.");
        return new OutcomePanel(
                summary,
                since(counts.sinceMillis()) + ", the latest start of a node. Earlier messages may be missing."
                        + " Dead letters are counted by the queue that they leave.",
                rows,
                samples);
    }

    public boolean hasCauses() {
        return rows.stream().anyMatch(row -> !row.cause().text().isEmpty());
    }

    private static String describeBalance(QueueOutcomes counts) {
        return (counts.initial() == 0 ? "" : Formats.number(counts.initial()) + " at the start + ")
                + Formats.number(counts.received()) + " received"
                + (counts.recovered() == 0 ? "" : " + " + Formats.number(counts.recovered()) + " recovered")
                + " = " + Formats.number(counts.totalOut() - counts.totalDiscarded()) + " taken + "
                + Formats.number(counts.totalDiscarded()) + " discarded + "
                + Formats.number(counts.messages()) + " still queued";
    }

    private static String since(long millis) {
        return "Since " + Formats.time(Instant.ofEpochMilli(millis)) + " UTC";
    }

    private static List<Row> toRows(
            String vhost, Map<String, Long> counts, @Nullable Pill badge, Map<String, DiscardCause> causes) {
        return counts.entrySet().stream()
                .filter(count -> count.getValue() > 0)
                .map(count -> new Row(
                        count.getKey(),
                        Formats.number(count.getValue()),
                        badge,
                        Cause.of(vhost, causes.get(count.getKey()))))
                .toList();
    }

    private static <T> @Nullable T tryGet(BrokerQueries queries, Call<T> call) {
        try {
            return queries.get(call);
        } catch (BrokerRefusedException | BrokerUnavailableException | UnknownOutcomeException e) {
            return null;
        }
    }

    private static Samples fetchSamples(BrokerQueries queries, String vhost, Call<DiscardList> call) {
        try {
            DiscardList list = queries.get(call);
            List<Sample> rows = list.discards().stream()
                    .map(discard -> new Sample(vhost, discard, Cause.of(vhost, discard.cause())))
                    .toList();
            if (!list.unknownNodes().isEmpty()) {
                return new Samples(
                        rows, "The recent discards of " + String.join(", ", list.unknownNodes()) + " are unknown.");
            }
            return new Samples(rows, rows.isEmpty() ? "No sample of these messages is available." : "");
        } catch (BrokerRefusedException | BrokerUnavailableException | UnknownOutcomeException e) {
            boolean isDenied = e instanceof BrokerRefusedException refusal && refusal.status() == 401;
            return new Samples(
                    List.of(),
                    isDenied
                            ? "Listing recent discards requires the read permission."
                            : "The recent discards cannot be read now.");
        }
    }
}
