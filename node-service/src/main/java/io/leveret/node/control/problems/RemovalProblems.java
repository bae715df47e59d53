package io.leveret.node.control.problems;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineEntry.Action;
import io.leveret.model.timeline.TimelineText;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Reports the queues and exchanges that were purged or deleted with messages in the last hour, by the timeline. The end
 * of a session is routine, and an expiry is reported as a discard. Thread-safe.
 */
public final class RemovalProblems implements ProblemSource {
    static final long PERIOD_MILLIS = TimeUnit.HOURS.toMillis(1);

    private final Supplier<List<TimelineEntry>> newestFirst;
    private final Supplier<DefinitionsImage> definitions;
    private final LongSupplier currentTimeMillis;

    private record Subject(String kind, String vhost, String name) {}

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
        long start = currentTimeMillis.getAsLong() - PERIOD_MILLIS;
        DefinitionsImage image = definitions.get();
        Map<Subject, List<TimelineEntry>> removals = new HashMap<>();
        for (TimelineEntry entry : newestFirst.get()) {
            Action action = entry.action();
            if (entry.time() >= start && isRequestedRemoval(entry) && image.vhost(new VhostName(action.vhost())) != null) {
                removals.computeIfAbsent(
                                new Subject(action.kind(), action.vhost(), action.name()), key -> new ArrayList<>())
                        .add(entry);
            }
        }
        return removals.entrySet().stream()
                .map(removal -> toFinding(removal.getKey(), removal.getValue(), image))
                .toList();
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
        String evidence = total.text() + (entries.size() > 1 ? " It was last " : " It was ")
                + (latest.action().verb().equals(DroppedMessages.PURGE) ? "purged by " : "deleted by ")
                + TimelineText.author(latest) + ".";
        boolean exists =
                subject.kind().equals("queue") && image.queue(QueueName.of(subject.vhost(), subject.name())) != null;
        ProblemKind kind = ProblemKind.MESSAGES_REMOVED;
        return Finding.of(kind, exists ? ObjectType.QUEUE : ObjectType.DELETED_QUEUE, subject.vhost(), subject.name(), evidence)
                .since(entries.get(entries.size() - 1).time())
                .weight(total.count())
                .nextStep(NextStep.run(kind.nextStep(), "timeline", "-p", subject.vhost(), "--name=" + subject.name()));
    }
}
