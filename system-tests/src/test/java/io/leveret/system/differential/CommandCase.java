package io.leveret.system.differential;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A command line of {@code commands.txt}, whose head describes the format and the comparison. */
record CommandCase(String line, @Nullable Known known) {
    /** @param documented words from the manual */
    record Known(int rabbitCode, int leveretCode, String documented) {}

    static Map<String, List<CommandCase>> byTopic() throws IOException {
        Map<String, List<CommandCase>> topics = new LinkedHashMap<>();
        List<CommandCase> cases = new ArrayList<>();
        for (String line :
                Files.readAllLines(BrokerCluster.HOME.resolve("system-tests/src/test/resources/commands.txt"))) {
            if (line.startsWith("[")) {
                cases = new ArrayList<>();
                topics.put(line.substring(1, line.length() - 1), cases);
            } else if (line.startsWith(" ")) {
                String[] cells = line.strip().split(" ", 3);
                Known known = new Known(Integer.parseInt(cells[0]), Integer.parseInt(cells[1]), cells[2]);
                cases.add(new CommandCase(cases.remove(cases.size() - 1).line(), known));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                cases.add(new CommandCase(line, null));
            }
        }
        return topics;
    }

    /** A listing may lag behind a change, and can be repeated. */
    boolean isListing() {
        return line.contains(" list_");
    }

    boolean accepts(Output rabbit, Output leveret) {
        boolean isAlike = rabbit.code() == leveret.code() && isAlike(rabbit.out(), leveret.out());
        return known == null
                ? isAlike
                        && (rabbit.code() == 0
                                || rabbit.err().isBlank()
                                || !leveret.err().isBlank())
                : !isAlike && rabbit.code() == known.rabbitCode && leveret.code() == known.leveretCode;
    }

    private boolean isAlike(String rabbit, String leveret) {
        try {
            JsonNode expected = JsonMapper.shared().readTree(rabbit);
            JsonNode seen = JsonMapper.shared().readTree(leveret);
            return line.endsWith("# keys")
                    ? expected.isObject() && seen.propertyNames().containsAll(expected.propertyNames())
                    : isWithin(expected, seen);
        } catch (JacksonException notJson) {
            return rows(rabbit).equals(rows(leveret));
        }
    }

    private static boolean isWithin(JsonNode expected, JsonNode seen) {
        if (expected.isObject() && seen.isObject()) {
            return expected.properties().stream().allMatch(each -> isWithin(each.getValue(), seen.path(each.getKey())));
        }
        if (expected.isArray() && seen.isArray()) {
            return expected.size() == seen.size()
                    && expected.values().stream()
                            .allMatch(one -> seen.values().stream().anyMatch(other -> isWithin(one, other)));
        }
        return expected.equals(seen);
    }

    private static List<String> rows(String text) {
        return text.lines().filter(each -> !each.isBlank()).sorted().toList();
    }
}
