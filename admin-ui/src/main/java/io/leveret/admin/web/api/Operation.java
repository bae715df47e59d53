package io.leveret.admin.web.api;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.core.io.ClassPathResource;

/**
 * An HTTP API operation, parsed from one line of {@code api.txt}, which documents the notation. The topic is the
 * heading above the line, and the path starts with {@code /api}.
 */
public record Operation(
        String topic, String method, String path, String summary, String request, String response, List<String> query) {

    static List<Operation> loadAll() throws IOException {
        List<Operation> operations = new ArrayList<>();
        String topic = "";
        for (String line : new ClassPathResource("api.txt")
                .getContentAsString(StandardCharsets.UTF_8)
                .lines()
                .toList()) {
            if (line.startsWith("## ")) {
                topic = line.substring(3);
            } else if (!line.isBlank() && !line.startsWith("#")) {
                operations.add(of(topic, line));
            }
        }
        return operations;
    }

    private static Operation of(String topic, String line) {
        List<String> cells =
                Stream.of((line + "|||").split("\\|", -1)).map(String::strip).toList();
        String[] route = cells.get(0).split(" ", 2);
        List<String> query =
                cells.get(4).isEmpty() ? List.of() : List.of(cells.get(4).split(" "));
        return new Operation(topic, route[0], "/api" + route[1], cells.get(1), cells.get(2), cells.get(3), query);
    }
}
