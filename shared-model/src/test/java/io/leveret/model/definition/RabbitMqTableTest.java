package io.leveret.model.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.definition.PolicyKey.Trait;
import io.leveret.model.definition.RabbitMqSupport.Advice;
import io.leveret.model.definition.RabbitMqSupport.Difference;
import io.leveret.model.definition.RabbitMqSupport.Values;
import io.leveret.testing.GeneratedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the tables about going back to RabbitMQ from {@link PolicyKey}, and checks that the page is current. */
class RabbitMqTableTest {
    private static final Path PAGE = Path.of("..", "docs/reference/going-back.md");
    private static final Advice NO_LOSS = new Advice("nothing changes", "remove it");

    @Test
    void referenceIsCurrent() throws IOException {
        Map<Advice, List<String>> lacking = new LinkedHashMap<>();
        List<String> refused = new ArrayList<>();
        List<String> different = new ArrayList<>();
        for (PolicyKey key : PolicyKey.values()) {
            if (key.has(Trait.EXTENSION)) {
                Advice absence = key.rabbitMq().absence();
                lacking.computeIfAbsent(absence == null ? NO_LOSS : absence, advice -> new ArrayList<>())
                        .add(key.key());
            }
            Values accepted = key.rabbitMq().accepted();
            if (accepted != null) {
                refused.add(row(code(Stream.of(key.key())), accepted.description()));
            }
            key.rabbitMq().differences().forEach(difference -> different.add(differenceRow(key, difference)));
        }
        String page = GeneratedFiles.read(PAGE);
        page = replaceRows(
                page,
                "| Key | Without it |",
                lacking.entrySet().stream().map(entry -> row(code(entry.getValue().stream()), cells(entry.getKey()))));
        page = replaceRows(page, "| Key | RabbitMQ accepts |", refused.stream());
        page = replaceRows(page, "| Setting | For |", different.stream());
        page = replaceRows(page, "| Queue type |", QueueType.DECLARABLE.stream().map(RabbitMqTableTest::typeRow));
        page = replaceRows(
                page,
                "| Parameter | Key |",
                Stream.of(ParameterExtension.values())
                        .map(key -> row(key.component(), code(Stream.of(key.key())), key.remedy() + ".")));
        List<PolicyKey> notInShovels = PolicyKey.matching(key -> key.has(Trait.NOT_IN_SHOVELS));
        page = replaceRows(
                page,
                "| Shovel key |",
                Stream.of(row(
                        code(Stream.of("src-queue-args", "dest-queue-args")),
                        "Custom arguments, those that RabbitMQ lacks, and "
                                + code(notInShovels.stream().map(PolicyKey::argument)))));
        GeneratedFiles.assertCurrent(PAGE, page);
    }

    private static String differenceRow(PolicyKey key, Difference difference) {
        String name = key.has(Trait.ARGUMENT_ONLY) ? key.argument() : key.key();
        String unless = difference.unless().entrySet().stream()
                .map(other -> ", without `" + other.getKey() + " " + other.getValue() + "`")
                .collect(Collectors.joining());
        return row(
                code(Stream.of(name)) + " " + difference.values().description() + unless,
                difference.scope().word().replace('_', ' '),
                cells(difference.advice()));
    }

    private static String typeRow(QueueType type) {
        List<PolicyKey> skipping = PolicyKey.matching(key -> key.makesRabbitMqSkip(type));
        List<PolicyKey> refused =
                PolicyKey.matching(key -> key.hasArgument() && !key.has(Trait.EXTENSION) && !key.isInRabbitMqFor(type));
        return row(
                type.keyword(),
                code(skipping.stream().map(PolicyKey::key)),
                code(refused.stream().map(PolicyKey::argument)));
    }

    private static String replaceRows(String page, String header, Stream<String> rows) {
        Matcher table = Pattern.compile(Pattern.quote(header) + ".*\n.*\n((?:\\|.*\n)*)")
                .matcher(page);
        assertThat(table.find()).as("a table starts with " + header).isTrue();
        return page.substring(0, table.start(1)) + rows.collect(Collectors.joining()) + page.substring(table.end(1));
    }

    private static String cells(Advice advice) {
        return sentence(advice.consequence()) + " | " + sentence(advice.remedy());
    }

    private static String sentence(String clause) {
        return Character.toUpperCase(clause.charAt(0)) + clause.substring(1) + ".";
    }

    private static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String code(Stream<String> names) {
        return names.collect(Collectors.joining("`, `", "`", "`"));
    }
}
