package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ServingStateTest {
    private static final Path SOURCE = Path.of("src/main/java/io/leveret/node/broker/queue/core/ServingState.java");

    private final ServingState serving = new ServingState();

    @Test
    void theJavadocHasTheTableOfTheCode() throws IOException {
        List<String> table = new ArrayList<>();
        table.add(row(operation -> operation.name().toLowerCase(Locale.ROOT).replace('_', '-')));
        for (Reason reason : Reason.values()) {
            serving.set(reason, true);
            table.add(reason + " " + row(operation -> serving.allows(operation) ? "." : "x"));
            serving.set(reason, false);
        }

        assertThat(Files.readAllLines(SOURCE).stream()
                        .dropWhile(line -> !line.contains("<pre>"))
                        .skip(1)
                        .takeWhile(line -> !line.contains("</pre>"))
                        .map(line -> line.replaceAll("[ *]+", " ").strip()))
                .containsExactlyElementsOf(table);
    }

    private static String row(Function<Operation, String> cell) {
        return Stream.of(Operation.values()).map(cell).collect(Collectors.joining(" "));
    }

    /** A turn that may not expire does nothing else either, so it would ignore any other row. */
    @ParameterizedTest
    @EnumSource
    void nothingLeavesAQueueThatMayNotExpire(Reason reason) {
        serving.set(reason, true);
        assertThat(Stream.of(Operation.DELIVER, Operation.GET, Operation.DEAD_LETTER))
                .allMatch(operation -> serving.allows(Operation.EXPIRE) || !serving.allows(operation));
    }

    @Test
    void anOperationResumesWithItsLastReason() {
        List<String> changes = new ArrayList<>();
        serving.watch(Operation.DELIVER, () -> changes.add("first " + serving.allows(Operation.DELIVER)));
        serving.watch(Operation.DELIVER, () -> changes.add("second"));

        serving.set(Reason.FENCED, true);
        assertThat(changes).isEmpty();
        serving.set(Reason.PAUSED, true);
        serving.set(Reason.PAUSED, true);
        serving.set(Reason.MOVING, true);
        serving.set(Reason.PAUSED, false);
        assertThat(changes).containsExactly("first false", "second");
        serving.set(Reason.MOVING, false);
        assertThat(changes).containsExactly("first false", "second", "first true", "second");
    }
}
