package io.leveret.node.control.problems;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.api.DiscardOperations;
import io.leveret.model.control.DiscardAcknowledgement;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineEntry.Action;
import io.leveret.model.timeline.TimelineText;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.control.http.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Reports the queues and exchanges that were purged or deleted with messages in the last hour, by the timeline. The end
 * of a session is routine, and an expiry is reported as a discard. Thread-safe.
 */
public final class RemovalProblems implements ProblemSource {
    /** The reason with which an acknowledgement selects only removals, and no discards. */
    public static final String REASON = "removed";

    private static final ProblemKind KIND = ProblemKind.MESSAGES_REMOVED;
    private static final long PERIOD_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final String ACKNOWLEDGE_VERB =
            Objects.requireNonNull(DiscardOperations.ACKNOWLEDGE_QUEUE.audit()).verb();

    private final Supplier<List<TimelineEntry>> newestFirst;
    private final Supplier<DefinitionsImage> definitions;
    private final LongSupplier currentTimeMillis;

    /** A queue or exchange, with the kind that the timeline gives it. */
    public record Subject(String kind, String vhost, String name) {
        public boolean isExchange() {
            return kind.equals("exchange");
        }
    }

    public RemovalProblems(
            Supplier<List<TimelineEntry>> newestFirst,
            Supplier<DefinitionsImage> definitions,
            LongSupplier currentTimeMillis) {
        this.newestFirst = newestFirst;
        this.definitions = definitions;
        this.currentTimeMillis = currentTimeMillis;
    }

    @Override
    public List<Finding> find() {
        DefinitionsImage image = definitions.get();
        return recentRemovals().entrySet().stream()
                .filter(removal -> image.vhost(new VhostName(removal.getKey().vhost())) != null)
                .map(removal -> toFinding(removal.getKey(), removal.getValue(), image))
                .toList();
    }

    /** Returns the objects with removals to acknowledge. The request's own timeline entry then ends their findings. */
    public Set<Subject> subjects() {
        return recentRemovals().keySet();
    }

    /** Whether an acknowledgement applies to removals. */
    public static boolean isSelectedBy(DiscardAcknowledgement request) {
        return (request.reason() == null || request.reason().equals(REASON))
                && (request.kind() == null || request.kind().equals(KIND.word()));
    }

    /** Returns the unacknowledged entries of each object, newest first. */
    private Map<Subject, List<TimelineEntry>> recentRemovals() {
        long start = currentTimeMillis.getAsLong() - PERIOD_MILLIS;
        Map<Subject, List<TimelineEntry>> removals = new HashMap<>();
        Set<Subject> acknowledged = new HashSet<>();
        for (TimelineEntry entry : newestFirst.get()) {
            Action action = entry.action();
            Subject subject = new Subject(action.kind(), action.vhost(), action.name());
            if (isAcknowledgement(entry)) {
                acknowledged.add(subject);
            } else if (entry.time() >= start
                    && isRequestedRemoval(entry)
                    && !acknowledged.contains(subject)
                    && !acknowledged.contains(new Subject("vhost", action.vhost(), action.vhost()))) {
                removals.computeIfAbsent(subject, key -> new ArrayList<>()).add(entry);
            }
        }
        return removals;
    }

    private static boolean isAcknowledgement(TimelineEntry entry) {
        String body = entry.result().after();
        return body != null
                && entry.action().verb().equals(ACKNOWLEDGE_VERB)
                && isSelectedBy(Json.MAPPER.readValue(body, DiscardAcknowledgement.class));
    }

    private static boolean isRequestedRemoval(TimelineEntry entry) {
        return (entry.topic().equals(TimelineEntry.CLIENTS) || entry.topic().equals(TimelineEntry.OPERATIONS))
                && !entry.author().via().equals(TimelineEntry.Author.NODE)
                && !entry.action().vhost().isEmpty()
                && DroppedMessages.of(entry).isPresent();
    }

    private static Finding toFinding(Subject subject, List<TimelineEntry> entries, DefinitionsImage image) {
        DroppedMessages total = entries.stream()
                .flatMap(entry -> DroppedMessages.of(entry).stream())
                .reduce(DroppedMessages.NONE, DroppedMessages::plus);
        TimelineEntry latest = entries.get(0);
        String evidence = (entries.size() > 1 ? total.text() + " It was last " : "It was ")
                + (latest.action().verb().equals(DroppedMessages.PURGE) ? "purged by " : "deleted by ")
                + TimelineText.author(latest) + ": " + latest.result().reason();
        List<String> options = new ArrayList<>(List.of("--reason", REASON));
        ObjectType type;
        if (subject.isExchange()) {
            type = ObjectType.EXCHANGE;
            options.add("--exchange");
        } else {
            boolean exists = image.queue(QueueName.of(subject.vhost(), subject.name())) != null;
            type = exists ? ObjectType.QUEUE : ObjectType.DELETED_QUEUE;
        }
        return Finding.of(KIND, type, subject.vhost(), subject.name(), evidence)
                .reason(REASON)
                .since(entries.get(entries.size() - 1).time())
                .weight(total.count())
                .nextStep(NextStep.runOn(
                        KIND.nextStep(),
                        subject.vhost(),
                        subject.name(),
                        "acknowledge_discards",
                        options.toArray(String[]::new)));
    }
}
