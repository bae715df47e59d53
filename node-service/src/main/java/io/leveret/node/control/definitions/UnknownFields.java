package io.leveret.node.control.definitions;

import io.leveret.model.FieldNames;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyPrecedence;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Names the fields of a definitions file that an import does not read. They are not refused, because other brokers and
 * later releases may export fields of their own. Deterministic.
 */
final class UnknownFields {
    private static final Pattern COMMENT = Pattern.compile("[_#$]|//");
    private static final String APPLY_TO = "apply-to";
    private static final String ARGUMENTS = "arguments";
    private static final String DEFINITION = "definition";

    /** The top-level fields with which an export describes its origin. */
    private static final Set<String> HEADER = Set.of(
            "rabbit_version",
            "rabbitmq_version",
            "product_name",
            "product_version",
            "rabbitmq_definition_format",
            "original_cluster_name",
            "original_vhost_name",
            "explanation");

    /** The top-level fields with which RabbitMQ 4's export of one vhost describes that vhost. */
    private static final Set<String> VHOST_HEADER = Set.of("description", "metadata", "limits");

    private static final Map<String, List<String>> FIELDS = Map.of(
            "users", words("name password password_hash hashing_algorithm tags limits"),
            "vhosts", words("name description tags default_queue_type protected_from_deletion limits metadata"),
            "permissions", words("user vhost configure write read"),
            "topic_permissions", words("user vhost exchange write read"),
            "global_parameters", words("name value"),
            "parameters", words("vhost component name value author external_author"),
            "policies", words("vhost name pattern apply-to priority definition"),
            "queues", words("vhost name type durable auto_delete arguments"),
            "exchanges", words("vhost name type durable auto_delete internal arguments"),
            "bindings", words("vhost source destination destination_type routing_key arguments"));

    private static final List<String> METADATA = words("description tags default_queue_type protected_from_deletion");
    private static final List<String> OPERATOR_POLICY = words("pattern apply-to priority definition");
    private static final List<String> EXTERNAL_AUTHOR = words("name backend tags scopes");

    private UnknownFields() {}

    private static List<String> words(String text) {
        return List.of(text.split(" ", -1));
    }

    /** Returns the top-level fields that are ignored, each with the reason. */
    static Map<String, String> ofFile(JsonNode file, List<String> sections) {
        Map<String, String> reasons = new LinkedHashMap<>();
        for (String name : file.propertyNames()) {
            if (VHOST_HEADER.contains(name)) {
                if (!isDefault(file.path(name))) {
                    reasons.put(name, "a vhost gets its settings only from an entry in vhosts");
                }
            } else if (!HEADER.contains(name) && isUnknown(name, sections)) {
                reasons.put(name, "this section is unknown. " + suggest(name, sections));
            }
        }
        return reasons;
    }

    /** Whether a setting of a vhost says nothing that a new vhost lacks. */
    private static boolean isDefault(JsonNode value) {
        return value.isContainer()
                ? value.values().stream().allMatch(UnknownFields::isDefault)
                : Set.of("", "undefined", "classic", "false").contains(value.asString(""));
    }

    static void addNotes(String section, ImportEntry entry) {
        JsonNode json = entry.json();
        check(entry, "", json, FIELDS.getOrDefault(section, List.of()));
        if (section.equals("vhosts")) {
            check(entry, "metadata.", json.path("metadata"), METADATA);
        } else if (section.equals("parameters")) {
            check(entry, "external_author.", json.path("external_author"), EXTERNAL_AUTHOR);
            if (entry.optionalString("component").equals(ParameterDefinition.OPERATOR_POLICY)) {
                check(entry, "value.", SettingsImportPlanner.asObject(json.path("value")), OPERATOR_POLICY);
            }
        }
    }

    private static void check(ImportEntry entry, String prefix, JsonNode object, List<String> known) {
        List<String> unknown = object.propertyNames().stream()
                .filter(name -> isUnknown(name, known))
                .toList();
        List<String> ignored = unknown.stream()
                .filter(name ->
                        !known.contains(APPLY_TO) || object.has(APPLY_TO) || !FieldNames.resembles(name, APPLY_TO))
                .toList();
        if (ignored.size() < unknown.size()) {
            // PolicyResource usually obeys this misspelling.
            entry.addNote(prefix + APPLY_TO + " is misspelt, so RabbitMQ would apply the policy to all objects");
        }
        if (!ignored.isEmpty()) {
            String names = NameList.of(ignored.stream().map(prefix::concat).toList());
            entry.addNote((ignored.size() == 1
                            ? "the unknown field %s is ignored. %s"
                            : "the unknown fields %s are ignored. %s")
                    .formatted(names, suggest(ignored.get(0), known)));
        }
    }

    private static boolean isUnknown(String name, List<String> known) {
        return !known.contains(name) && !COMMENT.matcher(name).lookingAt();
    }

    private static String suggest(String name, List<String> known) {
        Optional<String> similar = known.stream()
                .filter(field -> FieldNames.resembles(name, field) || (field.equals(ARGUMENTS) && name.equals("args")))
                .findFirst();
        if (similar.isPresent()) {
            return "Did you mean " + similar.get() + "?";
        } else if (known.contains(ARGUMENTS) && name.startsWith(PolicyPrecedence.ARGUMENT_PREFIX)) {
            return "Move " + name + " into " + ARGUMENTS;
        } else if (known.contains(DEFINITION) && PolicyKey.of(name) != null) {
            return "Move " + name + " into " + DEFINITION;
        }
        return "The known ones are " + String.join(", ", known);
    }
}
