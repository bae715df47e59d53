package io.leveret.admin.web.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import io.leveret.model.control.ApiError;
import io.leveret.model.view.OverviewView;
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
import org.springframework.util.StringUtils;

/** The schemas of an OpenAPI description. They follow from the records that the API reads and writes. One thread. */
final class SchemaGenerator {
    private static final Map<Class<?>, Map<String, Object>> PLAIN = Map.of(
            String.class, Map.of("type", "string"),
            Boolean.class, Map.of("type", "boolean"),
            Integer.class, Map.of("type", "integer"),
            Long.class, Map.of("type", "integer", "format", "int64"),
            Double.class, Map.of("type", "number"),
            Object.class, Map.of());

    /** The API shows the members of these beside the other figures of a node. */
    private static final Set<String> FLATTENED = Set.of("counters", "io_times");

    private final Map<String, Object> named = new TreeMap<>();

    /** The records to which the schemas so far refer. */
    Map<String, Object> named() {
        return named;
    }

    /** @param notation as in {@code api.txt} */
    Map<String, Object> of(String notation) {
        if (notation.startsWith("[")) {
            return Map.of("type", "array", "items", of(notation.substring(1, notation.length() - 1)));
        }
        if (notation.startsWith("{")) {
            Map<String, Object> fields = new LinkedHashMap<>();
            StringUtils.commaDelimitedListToSet(notation.substring(1, notation.length() - 1))
                    .forEach(field -> fields.put(field, of(String.class)));
            return Map.of("type", "object", "properties", fields, "additionalProperties", true);
        }
        String view = OverviewView.class.getPackageName() + "." + notation;
        String other = ApiError.class.getPackageName() + "." + notation;
        ClassLoader loader = ApiError.class.getClassLoader();
        return of(ClassUtils.resolveClassName(ClassUtils.isPresent(view, loader) ? view : other, loader));
    }

    private Map<String, Object> of(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] parts = generic.getActualTypeArguments();
            return generic.getRawType() == Map.class
                    ? Map.of("type", "object", "additionalProperties", of(parts[1]))
                    : Map.of("type", "array", "items", of(parts[0]));
        }
        Class<?> plain = ClassUtils.resolvePrimitiveIfNecessary((Class<?>) type);
        Map<String, Object> known = PLAIN.get(plain.isEnum() ? String.class : plain);
        if (known != null) {
            return known;
        }
        if (Stream.of(plain.getDeclaredMethods()).anyMatch(each -> each.isAnnotationPresent(JsonValue.class))) {
            return of("{}"); // counters and rates, whose fields vary
        }
        String name = ClassUtils.getShortName(plain).replaceAll("View|\\.", "");
        if (!named.containsKey(name)) {
            named.put(name, Map.of("type", "object", "properties", fields(plain)));
        }
        return Map.of("$ref", "#/components/schemas/" + name);
    }

    private Map<String, Object> fields(Class<?> record) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent part : record.getRecordComponents()) {
            JsonProperty renamed = part.getAccessor().getAnnotation(JsonProperty.class);
            String name = renamed == null ? part.getName() : renamed.value();
            if (part.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
                fields.putAll(fields(part.getType()));
            } else if (!FLATTENED.contains(name)) {
                Map<String, Object> schema = new TreeMap<>(of(part.getGenericType()));
                if (schema.containsKey("type") && part.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
                    schema.put("nullable", true);
                }
                fields.put(name, schema);
            }
        }
        return fields;
    }
}
