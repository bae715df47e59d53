package io.leveret.admin.web.api;

import io.leveret.model.RabbitMq;
import io.leveret.model.api.Operation;
import io.leveret.model.api.Operations;
import io.leveret.model.api.Query;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Generates the OpenAPI 3.0 description of the HTTP API on demand, to avoid any startup cost. Not thread-safe. */
final class OpenApiGenerator {
    private final SchemaGenerator schemas = new SchemaGenerator();

    private OpenApiGenerator() {}

    /** Generates the OpenAPI document. {@code prefix} is the context path before {@code /api}, and may be empty. */
    static Map<String, Object> of(String prefix) {
        OpenApiGenerator api = new OpenApiGenerator();
        Map<String, Map<String, Object>> paths = new LinkedHashMap<>();
        Operations.exposedByTopic()
                .forEach((topic, operations) -> operations.forEach(
                        operation -> paths.computeIfAbsent("/api/" + operation.template(), key -> new LinkedHashMap<>())
                                .put(operation.method().toLowerCase(Locale.ROOT), api.operation(topic, operation))));
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("openapi", "3.0.3");
        document.put(
                "info",
                Map.of(
                        "title",
                        "Leveret HTTP API",
                        "version",
                        RabbitMq.VERSION,
                        "description",
                        "The version is that of the compatible RabbitMQ. Objects may have further fields."));
        document.put("servers", List.of(Map.of("url", prefix.isEmpty() ? "/" : prefix)));
        document.put("security", List.of(Map.of("basic", List.of()), Map.of("bearer", List.of())));
        document.put("paths", paths);
        document.put(
                "components",
                Map.of(
                        "securitySchemes",
                        Map.of(
                                "basic",
                                Map.of("type", "http", "scheme", "basic"),
                                "bearer",
                                Map.of("type", "http", "scheme", "bearer")),
                        "schemas",
                        api.schemas.namedSchemas()));
        return document;
    }

    private Map<String, Object> operation(String topic, Operation<?> operation) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("operationId", id(operation));
        description.put("tags", List.of(topic));
        description.put("summary", operation.description());
        description.put("parameters", parameters(operation));
        if (operation.requestType() != Void.class) {
            description.put("requestBody", Map.of("content", jsonContent(schemas.of(operation.requestType()))));
        }
        description.put("responses", responses(operation));
        return description;
    }

    /** Returns an operation id such as {@code get_queues_by_vhost}. */
    private static String id(Operation<?> operation) {
        String path = ("/" + operation.template()).replace("{", "by_").replace("}", "");
        return operation.method().toLowerCase(Locale.ROOT) + path.replaceAll("\\W+", "_");
    }

    private static List<Map<String, Object>> parameters(Operation<?> operation) {
        Stream<Map<String, Object>> inPath = operation.template().variables().stream()
                .map(variable -> parameter(variable.name(), "path", variable.values()));
        Stream<Map<String, Object>> inQuery = operation.query().stream()
                .flatMap(query -> query.names().stream())
                .map(name -> parameter(name, "query", List.of()));
        return Stream.concat(inPath, inQuery).toList();
    }

    private static Map<String, Object> parameter(String name, String location, List<String> values) {
        Map<String, Object> schema =
                values.isEmpty() ? Map.of("type", "string") : Map.of("type", "string", "enum", values);
        return Map.of("name", name, "in", location, "required", location.equals("path"), "schema", schema);
    }

    private Map<String, Object> responses(Operation<?> operation) {
        Map<String, Object> responses = new TreeMap<>();
        if (operation.responseType() != Void.class) {
            Map<String, Object> item = schemas.of(operation.responseType());
            Map<String, Object> schema = operation.isList() ? Map.of("type", "array", "items", item) : item;
            responses.put(
                    "200",
                    Map.of(
                            "description",
                            "The result",
                            "content",
                            jsonContent(operation.query().contains(Query.PAGED) ? listOrPage(schema) : schema)));
        }
        if (!operation.method().equals("GET")) {
            responses.put("2XX", Map.of("description", "Done; 201 if the object is new"));
        }
        // The error schema omits the "reason" field, which may be either a string or a list.
        responses.put(
                "default",
                Map.of(
                        "description",
                        "An error, with its reason",
                        "content",
                        jsonContent(
                                Map.of("type", "object", "properties", Map.of("error", schemas.of(String.class))))));
        return responses;
    }

    /** Allows either a plain list or the wrapper that is returned if the {@code page} parameter is set. */
    private static Map<String, Object> listOrPage(Map<String, Object> list) {
        Map<String, Object> fields = new TreeMap<>(Map.of("items", list));
        Stream.of("page", "page_size", "page_count", "item_count", "filtered_count", "total_count")
                .forEach(name -> fields.put(name, Map.of("type", "integer")));
        return Map.of("oneOf", List.of(list, Map.of("type", "object", "properties", fields)));
    }

    private static Map<String, Object> jsonContent(Map<String, Object> schema) {
        return Map.of("application/json", Map.of("schema", schema));
    }
}
