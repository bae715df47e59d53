package io.leveret.model.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.GeneratedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Generates the table of the effects reference from {@link Behaviour}, and checks that the page is current. */
class BehaviourTableTest {
    private static final Path PAGE = Path.of("..", "docs/reference/effects.md");
    private static final String HEADER =
            "| `behaviour` | `severity` | `kind` | What the object does |\n|---|---|---|---|\n";

    @Test
    void referenceIsCurrent() throws IOException {
        String page = GeneratedFiles.read(PAGE);
        assertThat(page).contains(HEADER);
        int start = page.indexOf(HEADER) + HEADER.length();
        String rows = Stream.of(Behaviour.values())
                .map(behaviour -> "| `%s` | `%s` | %s | %s |\n"
                        .formatted(
                                behaviour.code(), behaviour.severity().code(), behaviour.kinds(), behaviour.meaning()))
                .collect(Collectors.joining());

        GeneratedFiles.assertCurrent(
                PAGE, page.substring(0, start) + rows + page.substring(page.indexOf("\n## ", start)));
    }

    @Test
    void behavioursAreDeclaredWorstFirst() {
        assertThat(Stream.of(Behaviour.values()).map(Behaviour::severity)).isSorted();
    }

    @Test
    void theSeverityOfAnOlderNodesEffectFollowsFromItsRisk() {
        SettingsChange risky = JsonMapper.shared().readValue("{\"count\":1,\"risky\":true}", SettingsChange.class);
        SettingsChange other = JsonMapper.shared().readValue("{\"count\":1,\"risky\":false}", SettingsChange.class);

        assertThat(risky.severity()).isEqualTo(Severity.MESSAGE_LOSS);
        assertThat(risky.behaviour()).isNull();
        assertThat(other.severity()).isEqualTo(Severity.INFO);
    }
}
