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

/** The OpenAPI 3.0 description of the HTTP API. It is made on request, and so costs nothing at the start. One thread. */
final class OpenApiGenerator {
    private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");
    private static final String PAGE = "PAGE";
    private static final Map<String, List<String>> GROUPS = Map.of(
            "LIST",
            List.of("sort", "sort_reverse", "columns"),
            PAGE,
            List.of("page", "page_size", "name", "use_regex"),
            "STATISTICS",
            List.of("disable_stats", "enable_queue_totals"),
            "SAMPLES",
            Stream.of(Window.Figures.values())
                    .flatMap(each -> Stream.of(each.age(), each.interval()))
                    .toList());

    private final SchemaGenerator schemas = new SchemaGenerator();

    private OpenApiGenerator() {}

    /** @param prefix the path before {@code /api}; may be empty */
    static Map<String, Object> of(List<Operation> operations, String prefix) {
        OpenApiGenerator api = new OpenApiGenerator();
        Map<String, Map<String, Object>> paths = new LinkedHashMap<>();
        for (Operation each : operations) {
            paths.computeIfAbsent(each.path(), first -> new LinkedHashMap<>())
                    .put(each.method().toLowerCase(Locale.ROOT), api.operation(each));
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
                        api.schemas.named()));
        return document;
    }

    private Map<String, Object> operation(Operation operation) {
        Map<String, Object> described = new LinkedHashMap<>();
        described.put("operationId", id(operation));
        described.put("tags", List.of(operation.topic()));
        described.put("summary", operation.summary());
        described.put("parameters", parameters(operation));
        if (!operation.request().isEmpty()) {
            described.put("requestBody", Map.of("content", json(schemas.of(operation.request()))));
        }
        described.put("responses", responses(operation));
        return described;
    }

    /** Such as {@code get_queues_by_vhost}. */
    private static String id(Operation operation) {
        String path =
                operation.path().substring("/api".length()).replace("{", "by_").replace("}", "");
        return operation.method().toLowerCase(Locale.ROOT) + path.replaceAll("\\W+", "_");
    }

    private static List<Map<String, Object>> parameters(Operation operation) {
        Stream<Map<String, Object>> inPath =
                VARIABLE.matcher(operation.path()).results().map(found -> parameter(found.group(1), "path"));
        Stream<Map<String, Object>> inQuery = operation.query().stream()
                .flatMap(word -> GROUPS.getOrDefault(word, List.of(word)).stream())
                .map(name -> parameter(name, "query"));
        return Stream.concat(inPath, inQuery).toList();
    }

    private static Map<String, Object> parameter(String name, String place) {
        Map<String, Object> schema = name.equals("check")
                ? Map.of("type", "string", "enum", List.of(Api.HEALTH_CHECKS.split("\\|")))
                : Map.of("type", "string");
        return Map.of("name", name, "in", place, "required", place.equals("path"), "schema", schema);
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
                            json(operation.query().contains(PAGE) ? orPage(schema) : schema)));
        }
        if (!operation.method().equals("GET")) {
            responses.put("2XX", Map.of("description", "Done; 201 if the object is new"));
        }
        // The reason is a text or a list.
        responses.put(
                "default", Map.of("description", "An error, with its reason", "content", json(schemas.of("{error}"))));
        return responses;
    }

    /** With the parameter {@code page}, a list is wrapped. */
    private static Map<String, Object> orPage(Map<String, Object> list) {
        Map<String, Object> fields = new TreeMap<>(Map.of("items", list));
        Stream.of("page", "page_size", "page_count", "item_count", "filtered_count", "total_count")
                .forEach(name -> fields.put(name, Map.of("type", "integer")));
        return Map.of("oneOf", List.of(list, Map.of("type", "object", "properties", fields)));
    }

    private static Map<String, Object> json(Map<String, Object> schema) {
        return Map.of("application/json", Map.of("schema", schema));
    }
}
