package io.leveret.admin.web.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.leveret.model.api.Operation;
import io.leveret.model.api.Operation.BodyMode;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts a body to the request type of an operation, as leniently as RabbitMQ does and with its errors. */
public final class BodyConverter {
    private BodyConverter() {}

    /** Returns the fields to send to a node. An absent field gets its default, unless it is nullable. */
    public static Map<String, Object> convert(JsonBody body, Operation<?> operation) {
        body.requireFieldsOf(operation);
        if (operation.bodyMode() == BodyMode.RAW) {
            return body.fields();
        }
        List<String> names = fieldNames(operation);
        if (operation.bodyMode() == BodyMode.STRICT
                && !names.containsAll(body.fields().keySet())) {
            throw ApiException.badRequest("the body has an unknown field. Use " + String.join(" or ", names));
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : operation.requestType().getRecordComponents()) {
            String name = fieldName(component);
            if (body.has(name) || !component.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
                fields.put(name, convertField(body, name, component));
            }
        }
        return fields;
    }

    static List<String> fieldNames(Operation<?> operation) {
        Class<?> type = operation.requestType();
        return type.isRecord()
                ? Stream.of(type.getRecordComponents())
                        .map(BodyConverter::fieldName)
                        .toList()
                : List.of();
    }

    private static String fieldName(RecordComponent component) {
        JsonProperty property = component.getAccessor().getAnnotation(JsonProperty.class);
        return property == null ? component.getName() : property.value();
    }

    private static @Nullable Object convertField(JsonBody body, String name, RecordComponent component) {
        JsonProperty property = component.getAccessor().getAnnotation(JsonProperty.class);
        return switch (component.getType().getSimpleName()) {
            case "String" -> body.text(name, property == null ? "" : property.defaultValue());
            case "boolean", "Boolean" -> body.bool(name, false);
            case "int", "Integer" -> body.integer(name, 0);
            case "List" -> body.stringList(name);
            case "Map" -> body.object(name);
            default -> body.get(name);
        };
    }
}
