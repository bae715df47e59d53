package io.leveret.model.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.api.Audit;
import io.leveret.model.api.Operation;
import io.leveret.model.api.Operations;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.control.QueueAction;
import io.leveret.model.timeline.TimelineEntry.Action;
import io.leveret.model.timeline.TimelineEntry.Author;
import io.leveret.model.timeline.TimelineEntry.Result;
import io.leveret.testing.GeneratedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TimelineTextTest {
    private static final List<String> ACTIONS = List.of(
            QueueAction.SYNC,
            QueueAction.CANCEL_SYNC,
            MoveRequest.MOVE,
            MoveRequest.DELETE,
            MoveRequest.REQUEUE,
            MoveRequest.DEAD_LETTER,
            "unknown");
    private static final Map<String, String> VALUES = Map.of(
            "limit", "max-connections", "component", "shovel", "kind", "growing", "type", "quorum", "vhost", "V");

    /** After adding an operation, run this with -Ddocs.write, and read its sentence. RemovalsIT also uses the file. */
    @Test
    void everyOperationAndEventIsASentence() throws IOException {
        Stream<TimelineEntry> requests = Stream.concat(
                        Operations.all().stream()
                                .filter(operation -> operation.audit() != null)
                                .flatMap(operation -> ACTIONS.stream().map(action -> describe(operation, action))),
                        Stream.of(
                                new Action("publish to", "queue", "V", "NAME"),
                                new Action("end the move from", "queue", "V", "NAME"),
                                new Action("import", "definitions", "", "/etc/definitions.json")))
                .map(action -> entry(TimelineEntry.OPERATIONS, action, Result.DONE, ""));
        Stream<TimelineEntry> others = Stream.concat(
                Stream.of(ClusterEvent.values())
                        .map(event -> entry(
                                TimelineEntry.CLUSTER, new Action(event.word(), "node", "", "NODE"), Result.DONE, "")),
                Stream.of(entry(
                        TimelineEntry.CLIENTS, new Action("purge", "queue", "V", Action.SEVERAL), Result.DONE, "")));

        String table = Stream.concat(requests, others)
                .map(entry -> String.join(
                        " | ",
                        entry.topic(),
                        entry.action().verb(),
                        entry.action().kind(),
                        entry.action().vhost(),
                        entry.action().name(),
                        TimelineText.summary(entry)))
                .distinct()
                .sorted()
                .collect(Collectors.joining("\n", "", "\n"));

        GeneratedFiles.assertCurrent(Path.of("src/test/resources/timeline-sentences.txt"), table);
    }

    @Test
    void aRequestThatWasNotDoneIsAnAttempt() {
        Action action = new Action("delete", "queue", "/", "100%s");

        assertThat(TimelineText.summary(entry(TimelineEntry.REFUSED, action, Result.REFUSED, "")))
                .isEqualTo("Tried to delete queue 100%s in vhost /");
    }

    @Test
    void theTextFilterStillFindsTheStoredWords() {
        TimelineEntry entry = entry(TimelineEntry.SETTINGS, new Action("save", "policy", "/", "ha"), Result.DONE, "");

        for (String text : List.of("save policy ha in /", "saved policy ha")) {
            assertThat(TimelineQuery.parse(Map.of("text", text), 0).select(entry))
                    .isEqualTo(entry);
        }
    }

    @Test
    void aCountIsReadBackFromTheReason() {
        Action purge = new Action("purge", "queue", "/", "q");
        for (DroppedMessages dropped : List.of(
                DroppedMessages.exactly(1),
                DroppedMessages.exactly(1_234_567),
                DroppedMessages.UNKNOWN,
                DroppedMessages.UNKNOWN.plus(DroppedMessages.exactly(7)))) {
            assertThat(DroppedMessages.of(entry(TimelineEntry.CLIENTS, purge, Result.DONE, dropped.text() + " More.")))
                    .contains(dropped);
        }
        assertThat(DroppedMessages.of(entry(TimelineEntry.CLIENTS, purge, Result.DONE, DroppedMessages.NONE.text())))
                .isEmpty();
    }

    private static Action describe(Operation<?> operation, String action) {
        Audit audit = Objects.requireNonNull(operation.audit());
        boolean hasVhost = operation.toString().contains("{vhost}");
        return audit.describe(
                hasVhost ? Map.of("vhost", "V") : Map.of(),
                key -> key.equals("action") ? action : VALUES.getOrDefault(key, key.toUpperCase(Locale.ROOT)));
    }

    private static TimelineEntry entry(String topic, Action action, String outcome, String reason) {
        return new TimelineEntry(
                "id",
                1,
                1,
                topic,
                new Author("ann", Author.API, "a"),
                action,
                new Result(outcome, reason, null, null),
                List.of());
    }
}
