package io.leveret.system.differential;

import io.leveret.system.differential.Comparison.Difference;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A line of {@code differences.txt}.
 *
 * @param documented words from the page of differences
 */
record KnownDifference(String documented, Pattern step, Pattern rabbit, Pattern leveret) {
    static final List<KnownDifference> ALL = read();

    private static List<KnownDifference> read() {
        try (InputStream in = KnownDifference.class.getResourceAsStream("/differences.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> line.split(" \\| "))
                    .map(cells ->
                            new KnownDifference(cells[0], pattern(cells[1]), pattern(cells[2]), pattern(cells[3])))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Pattern pattern(String cell) {
        return Pattern.compile(cell, Pattern.DOTALL);
    }

    /** An internal error of Leveret is never excused. */
    static boolean isKnown(Difference difference) {
        return !difference.leveret().matches("(?s).*(HTTP 5\\d\\d|CLOSE \\[541).*")
                && ALL.stream()
                        .anyMatch(each -> each.step.matcher(difference.step()).find()
                                && each.rabbit.matcher(difference.rabbit()).find()
                                && each.leveret.matcher(difference.leveret()).find());
    }
}
