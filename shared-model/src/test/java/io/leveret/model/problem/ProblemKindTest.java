package io.leveret.model.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.GeneratedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the table of the problems reference from {@link ProblemKind}, and checks that each kind is complete. */
class ProblemKindTest {
    private static final Path PAGE = Path.of("..", "docs/reference/problems.md");
    private static final Path SYSTEM_TESTS = Path.of("..", "system-tests/src/test/java");
    private static final String HEADER = "| Kind | Severity | Title | Next step | Alert |\n|---|---|---|---|---|\n";

    @Test
    void referenceIsCurrent() throws IOException {
        String page = GeneratedFiles.read(PAGE);
        assertThat(page).contains(HEADER);
        int start = page.indexOf(HEADER) + HEADER.length();
        String rows = Stream.of(ProblemKind.values()).map(ProblemKindTest::row).collect(Collectors.joining());

        GeneratedFiles.assertCurrent(
                PAGE, page.substring(0, start) + rows + page.substring(page.indexOf("\n## ", start)));
    }

    private static String row(ProblemKind kind) {
        ProblemKind.Alert alert = kind.alert();
        return "| [`%s`](%s) | %s | %s | %s | %s |\n"
                .formatted(
                        kind.word(),
                        kind.manual().startsWith("reference/")
                                ? kind.manual().substring("reference/".length())
                                : "../" + kind.manual(),
                        kind.severity().word() + (kind.mayBeLower() ? " or lower" : ""),
                        kind.title(1, "*NAME*"),
                        kind.nextStep(),
                        alert == null ? "" : "`" + alert.name() + "`");
    }

    @Test
    void everySeriousKindHasAnAlertAndNoNoteHasOne() {
        assertThat(ProblemKind.values())
                .allMatch(kind -> (kind.alert() == null) == (kind.severity() == ProblemSeverity.INFO));
    }

    @Test
    void everyKindIsProvokedByASystemTest() throws IOException {
        StringBuilder sources = new StringBuilder();
        try (Stream<Path> files = Files.walk(SYSTEM_TESTS)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith("IT.java")).toList()) {
                String source = Files.readString(file);
                sources.append(source.contains("ProblemProbe") ? source : "");
            }
        }

        assertThat(Stream.of(ProblemKind.values())
                        .filter(kind -> !Pattern.compile("ProblemKind\\." + kind.name() + "\\b")
                                .matcher(sources)
                                .find()))
                .as("the kinds that no test with a ProblemProbe names")
                .isEmpty();
    }
}
