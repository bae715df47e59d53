package io.leveret.model.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.definition.PolicyKey.Trait;
import io.leveret.testing.GeneratedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates the tables of the policy reference from {@link PolicyKey}, and checks that the page is current. */
class PolicyKeyTableTest {
    private static final Path PAGE = Path.of("..", "docs/reference/policies.md");

    @Test
    void referenceIsCurrent() throws IOException {
        String page = GeneratedFiles.read(PAGE);
        page = replaceRows(
                page,
                "| Key | Values |",
                key -> !key.has(Trait.ARGUMENT_ONLY),
                key -> List.of(code(key.key()), values(key), objects(key), key.description(), risks(key)));
        page = replaceRows(
                page,
                "| Key | Queue argument |",
                key -> !key.has(Trait.ARGUMENT_ONLY) && (hasUsableArgument(key) || key.has(Trait.OPERATOR)),
                PolicyKeyTableTest::precedenceRow);
        page = replaceRows(
                page,
                "| Argument | Values |",
                key -> key.has(Trait.ARGUMENT_ONLY),
                key -> List.of(code(key.argument()), values(key), objects(key), key.description()));
        GeneratedFiles.assertCurrent(PAGE, page);
    }

    private static String replaceRows(
            String page, String header, Predicate<PolicyKey> filter, Function<PolicyKey, List<String>> cells) {
        Matcher table = Pattern.compile(Pattern.quote(header) + ".*\n.*\n((?:\\|.*\n)*)")
                .matcher(page);
        assertThat(table.find()).as("a table starts with " + header).isTrue();
        String rows = PolicyKey.matching(filter).stream()
                .map(key -> "| " + String.join(" | ", cells.apply(key)) + " |\n")
                .collect(Collectors.joining());
        return page.substring(0, table.start(1)) + rows + page.substring(table.end(1));
    }

    private static List<String> precedenceRow(PolicyKey key) {
        String limit = key.argumentType().equals(key.type())
                ? ""
                : ", up to " + key.argumentType().max();
        return List.of(
                code(key.key()),
                key.hasArgument() ? code(key.argument()) + limit : "",
                key.hasArgument() ? words(key.argumentRule()) : "",
                key.has(Trait.OPERATOR) ? words(key.operatorRule()) : "not accepted");
    }

    private static boolean hasUsableArgument(PolicyKey key) {
        return key.hasArgument() && key.appliesTo() != ApplyTo.STREAMS;
    }

    private static String values(PolicyKey key) {
        List<String> allowed = key.type().allowedValues();
        String prefix = key.type().kind() == PolicyValueType.Kind.SUBSET ? "a list of " : "";
        return allowed.isEmpty() ? key.type().describe() : prefix + code(String.join("`, `", allowed));
    }

    private static String objects(PolicyKey key) {
        return key.appliesTo() == ApplyTo.ALL ? "queues, exchanges" : words(key.appliesTo());
    }

    private static String risks(PolicyKey key) {
        if (key.has(Trait.DISCARDS)) {
            return key.has(Trait.AFFECTS_SAFETY) ? "discard messages, reduce safety" : "discard messages";
        }
        return key.has(Trait.AFFECTS_SAFETY) ? "reduce safety" : "";
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String code(String text) {
        return "`" + text + "`";
    }
}
