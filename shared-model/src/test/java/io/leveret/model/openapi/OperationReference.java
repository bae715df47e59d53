package io.leveret.model.openapi;

import io.leveret.model.api.Operation;
import io.leveret.model.api.Operations;
import io.leveret.model.api.Query;
import io.leveret.model.api.Tag;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Generates the manual's reference of HTTP operations. */
final class OperationReference {
    private OperationReference() {}

    /** Keeps the introduction of the current page, and replaces its sections. */
    static String generate(String current) {
        StringBuilder page = new StringBuilder(current.substring(0, current.indexOf("\n## ")));
        Operations.exposedByTopic().forEach((topic, operations) -> {
            page.append(section(topic, "Operation", "Purpose", "Tag", "Query", "Body", "Response"));
            operations.forEach(operation -> page.append(describe(operation)));
        });
        page.append(section("Query parameters", "Group", "Parameter", "Values", "Meaning"));
        for (Query group : Query.values()) {
            for (Query.Parameter parameter : group.parameters()) {
                page.append(row(
                        label(group),
                        "`" + parameter.name() + "`",
                        parameter.values().isEmpty()
                                ? parameter.type().getSimpleName().toLowerCase(Locale.ROOT)
                                : codeList(parameter.values()),
                        parameter.description()));
            }
        }
        return page.toString();
    }

    private static String describe(Operation<?> operation) {
        Tag tag = operation.tag();
        String choices = operation.template().variables().stream()
                .filter(variable -> !variable.values().isEmpty())
                .map(variable -> ". `" + variable.name() + "`: " + codeList(variable.values()))
                .collect(Collectors.joining());
        String body = (operation.isList() ? "list of " : "") + schemaName(UntypedBodies.responseType(operation));
        List<String> statuses = new ArrayList<>(
                operation.statuses().stream().map(String::valueOf).toList());
        statuses.set(0, (statuses.get(0) + " " + body).strip());
        return row(
                "`" + operation + "`",
                operation.description() + choices,
                tag == null ? "no login" : tag.word(),
                operation.query().stream().map(OperationReference::label).collect(Collectors.joining(", ")),
                schemaName(UntypedBodies.requestType(operation)),
                String.join(", ", statuses));
    }

    private static String schemaName(Class<?> type) {
        if (type == Void.class) {
            return "";
        }
        return type == byte[].class ? "binary" : SchemaGenerator.nameOf(type);
    }

    private static String label(Query group) {
        return group.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String codeList(List<String> values) {
        return "`" + String.join("`, `", values) + "`";
    }

    private static String section(String title, String... columns) {
        return "\n## " + title + "\n\n" + row(columns) + "|---".repeat(columns.length) + "|\n";
    }

    private static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
