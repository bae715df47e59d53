package io.leveret.node.control.definitions;

import io.leveret.model.FieldNames;
import io.leveret.model.definition.QueueType;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.control.http.ControlApiException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Refuses what an import would skip or ignore. Otherwise a plan could be empty although the cluster differs from the
 * file, or prune a binding whose replacement is never created. Deterministic.
 */
final class PlanValidator {
    /** The optional fields of each section, which would silently get their default if misspelt. */
    private static final Map<String, List<String>> OPTIONAL_FIELDS = Map.of(
            "parameters", List.of(),
            "policies", List.of("priority"),
            "queues", List.of("durable", "auto_delete", "arguments"),
            "exchanges", List.of("type", "durable", "auto_delete", "internal", "arguments"),
            "bindings", List.of("routing_key", "arguments"));

    private PlanValidator() {}

    /** Rejects a file with a misspelt section. */
    static void checkSections(JsonNode file) {
        findMisspelling(file, DefinitionsFile.SECTIONS).ifPresent(error -> {
            throw ControlApiException.badRequest(error);
        });
    }

    /** Marks the entries that {@code imported}, the planned result of the import, does not match as refused. */
    static void checkEntries(DefinitionsFile file, DefinitionsImage imported) {
        OPTIONAL_FIELDS.forEach((section, fields) -> file.entries(section).stream()
                .filter(entry -> !entry.isRefused() && !isOwnedByBroker(section, entry))
                .forEach(entry -> findMisspelling(entry.json(), fields)
                        .or(() -> findMismatch(section, entry, imported))
                        .ifPresent(entry::refuse)));
    }

    /** An export may list server-named queues that no longer exist. */
    private static boolean isOwnedByBroker(String section, ImportEntry entry) {
        return switch (section) {
            case "queues", "exchanges" -> entry.optionalString("name").startsWith("amq.");
            case "bindings" ->
                entry.optionalString("destination_type").equals("queue")
                        && entry.optionalString("destination").startsWith("amq.");
            default -> false;
        };
    }

    private static Optional<String> findMisspelling(JsonNode object, List<String> expected) {
        return expected.stream()
                .filter(field -> !object.has(field))
                .flatMap(field -> object.propertyNames().stream()
                        .filter(name -> FieldNames.resembles(name, field))
                        .map(name -> name + " is unknown. Did you mean " + field + "?"))
                .findFirst();
    }

    private static Optional<String> findMismatch(String section, ImportEntry entry, DefinitionsImage image) {
        if (entry.isOmitted()) {
            return Optional.of("correct this entry, or remove it from the file");
        }
        String name = entry.optionalString("name");
        return switch (section) {
            case "queues" ->
                Optional.ofNullable(image.queues(entry.vhost()).get(name))
                        .flatMap(queue -> compareArguments(queue.arguments(), entry));
            case "exchanges" ->
                Optional.ofNullable(image.exchanges(entry.vhost()).get(name))
                        .flatMap(exchange -> compareArguments(exchange.arguments(), entry));
            case "policies" -> name.isEmpty() ? Optional.of("the name is empty") : Optional.empty();
            default -> Optional.empty();
        };
    }

    /** Compares the arguments that a redeclaration ignores, such as those for retries and deduplication. */
    private static Optional<String> compareArguments(Map<String, Object> current, ImportEntry entry) {
        Map<String, Object> exported = TopologyImportPlanner.exportedArguments(current);
        Map<String, Object> wanted = entry.arguments();
        return Stream.concat(exported.keySet().stream(), wanted.keySet().stream())
                .filter(name -> !name.equals(QueueType.ARGUMENT) && !name.equals(DelayQueue.MARKER_ARGUMENT))
                .filter(name -> !Objects.equals(exported.get(name), wanted.get(name)))
                .findFirst()
                .map(name -> "the existing one differs in the argument '" + name
                        + "', which cannot be changed. Correct this entry, or use a policy or a new name");
    }
}
