package io.leveret.model.openapi;

import java.util.List;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Builds the elementary OpenAPI schemas. */
final class Schemas {
    private Schemas() {}

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static ObjectNode ofType(String type) {
        return object().put("type", type);
    }

    static ObjectNode arrayOf(ObjectNode items) {
        return ofType("array").set("items", items);
    }

    static ObjectNode reference(String name) {
        return object().put("$ref", "#/components/schemas/" + name);
    }

    /** Restricts the schema to the values, unless there are none. */
    static ObjectNode allow(ObjectNode schema, List<String> values) {
        values.forEach(value -> schema.withArrayProperty("enum").add(value));
        return schema;
    }

    /** Adds a description. A reference is wrapped, because OpenAPI 3.0 ignores its siblings. */
    static ObjectNode describe(ObjectNode schema, String description) {
        ObjectNode described =
                schema.has("$ref") ? object().set("allOf", schema.arrayNode().add(schema)) : schema;
        return described.put("description", description);
    }
}
