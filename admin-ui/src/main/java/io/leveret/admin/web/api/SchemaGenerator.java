package io.leveret.admin.web.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Derives OpenAPI schemas from the records that the API reads and writes. Not thread-safe. */
final class SchemaGenerator {
    private static final Map<Class<?>, Map<String, Object>> SIMPLE_TYPES = Map.of(
            String.class, Map.of("type", "string"),
            Boolean.class, Map.of("type", "boolean"),
            Integer.class, Map.of("type", "integer"),
            Long.class, Map.of("type", "integer", "format", "int64"),
            Double.class, Map.of("type", "number"),
            Object.class, Map.of());

    /** Nested fields that the schema omits, because /api/nodes moves their members to the top level. */
    private static final Set<String> FLATTENED = Set.of("counters", "io_times");

    private final Map<String, Object> namedSchemas = new TreeMap<>();

    /** Returns the named record schemas that have been referenced so far. */
    Map<String, Object> namedSchemas() {
        return namedSchemas;
    }

    Map<String, Object> of(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] typeArgs = generic.getActualTypeArguments();
            return generic.getRawType() == Map.class
                    ? Map.of("type", "object", "additionalProperties", of(typeArgs[1]))
                    : Map.of("type", "array", "items", of(typeArgs[0]));
        }
        Class<?> rawType = ClassUtils.resolvePrimitiveIfNecessary((Class<?>) type);
        Map<String, Object> simpleSchema = SIMPLE_TYPES.get(rawType.isEnum() ? String.class : rawType);
        if (simpleSchema != null) {
            return simpleSchema;
        }
        if (Stream.of(rawType.getDeclaredMethods()).anyMatch(method -> method.isAnnotationPresent(JsonValue.class))) {
            return Map.of("type", "object", "additionalProperties", true); // counters and rates, whose fields vary
        }
        String name = ClassUtils.getShortName(rawType).replaceAll("View|\\.", "");
        if (!namedSchemas.containsKey(name)) {
            namedSchemas.put(name, Map.of("type", "object", "properties", fields(rawType)));
        }
        return Map.of("$ref", "#/components/schemas/" + name);
    }

    private Map<String, Object> fields(Class<?> record) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : record.getRecordComponents()) {
            String name = BodyConverter.fieldName(component);
            if (component.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
                fields.putAll(fields(component.getType()));
            } else if (!FLATTENED.contains(name)) {
                Map<String, Object> schema = new TreeMap<>(of(component.getGenericType()));
                if (schema.containsKey("type") && component.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
                    schema.put("nullable", true);
                }
                fields.put(name, schema);
            }
        }
        return fields;
    }
}
