package io.leveret.admin.web.api;

import io.leveret.model.RabbitMq;
import io.leveret.model.view.Window;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Generates the OpenAPI 3.0 description of the HTTP API on demand, to avoid any startup cost. Not thread-safe. */
final class OpenApiGenerator {
    private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");
    private static final String PAGE = "PAGE";
    private static final Map<String, List<String>> PARAMETER_GROUPS = Map.of(
            "LIST",
            List.of("sort", "sort_reverse", "columns"),
            PAGE,
            List.of("page", "page_size", "name", "use_regex"),
            "STATISTICS",
            List.of("disable_stats", "enable_queue_totals"),
            "SAMPLES",
            Stream.of(Window.Figures.values())
                    .flatMap(group -> Stream.of(group.age(), group.interval()))
                    .toList());

    private final SchemaGenerator schemas = new SchemaGenerator();

    private OpenApiGenerator() {}

    /** Generates the OpenAPI document. {@code prefix} is the context path before {@code /api}, and may be empty. */
    static Map<String, Object> of(List<Operation> operations, String prefix) {
        OpenApiGenerator api = new OpenApiGenerator();
        Map<String, Map<String, Object>> paths = new LinkedHashMap<>();
        for (Operation operation : operations) {
            paths.computeIfAbsent(operation.path(), key -> new LinkedHashMap<>())
                    .put(operation.method().toLowerCase(Locale.ROOT), api.operation(operation));
        }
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

    private Map<String, Object> operation(Operation operation) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("operationId", id(operation));
        description.put("tags", List.of(operation.topic()));
        description.put("summary", operation.summary());
        description.put("parameters", parameters(operation));
        if (!operation.request().isEmpty()) {
            description.put("requestBody", Map.of("content", jsonContent(schemas.of(operation.request()))));
        }
        description.put("responses", responses(operation));
        return description;
    }

    /** Returns an operation id such as {@code get_queues_by_vhost}. */
    private static String id(Operation operation) {
        String path =
                operation.path().substring("/api".length()).replace("{", "by_").replace("}", "");
        return operation.method().toLowerCase(Locale.ROOT) + path.replaceAll("\\W+", "_");
    }

    private static List<Map<String, Object>> parameters(Operation operation) {
        Stream<Map<String, Object>> inPath =
                VARIABLE.matcher(operation.path()).results().map(match -> parameter(match.group(1), "path"));
        Stream<Map<String, Object>> inQuery = operation.query().stream()
                .flatMap(token -> PARAMETER_GROUPS.getOrDefault(token, List.of(token)).stream())
                .map(name -> parameter(name, "query"));
        return Stream.concat(inPath, inQuery).toList();
    }

    private static Map<String, Object> parameter(String name, String location) {
        Map<String, Object> schema = name.equals("check")
                ? Map.of("type", "string", "enum", List.of(Api.HEALTH_CHECKS.split("\\|")))
                : Map.of("type", "string");
        return Map.of("name", name, "in", location, "required", location.equals("path"), "schema", schema);
    }

    private Map<String, Object> responses(Operation operation) {
        Map<String, Object> responses = new TreeMap<>();
        if (!operation.response().isEmpty()) {
            Map<String, Object> schema = schemas.of(operation.response());
            responses.put(
                    "200",
                    Map.of(
                            "description",
                            "The result",
                            "content",
                            jsonContent(operation.query().contains(PAGE) ? listOrPage(schema) : schema)));
        }
        if (!operation.method().equals("GET")) {
            responses.put("2XX", Map.of("description", "Done; 201 if the object is new"));
        }
        // The error schema omits the "reason" field, which may be either a string or a list.
        responses.put(
                "default",
                Map.of("description", "An error, with its reason", "content", jsonContent(schemas.of("{error}"))));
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
