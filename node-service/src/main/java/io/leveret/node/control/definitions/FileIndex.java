package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.control.view.RoutingGraph;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The identities of a file's objects, including those that an import skips. Immutable. */
final class FileIndex {
    private static final String BINDING_ENDS = "binding ends";

    private final DefinitionsFile file;
    private final Set<List<Object>> listed = new HashSet<>();

    FileIndex(DefinitionsFile file) {
        this.file = file;
        index("policies", "name");
        index("parameters", "component", "name");
        index("queues", "name");
        index("exchanges", "name");
        index("bindings", "source", "destination_type", "destination", "routing_key", "arguments");
        index("permissions", "user");
        index("topic_permissions", "user", "exchange");
        for (ImportEntry vhost : file.entries("vhosts")) {
            if (!vhost.json().path("limits").isEmpty()) {
                add("parameters", vhost.name(), List.of(ParameterDefinition.VHOST_LIMITS, "limits"));
            }
        }
        for (ImportEntry binding : file.entries("bindings")) {
            String vhost = binding.rawVhostName();
            add(BINDING_ENDS, vhost, List.of("exchange", binding.optionalString("source")));
            add(BINDING_ENDS, vhost, key(binding, "destination_type", "destination"));
        }
    }

    private void index(String section, String... fields) {
        file.entries(section).forEach(entry -> add(section, entry.rawVhostName(), key(entry, fields)));
    }

    private static List<?> key(ImportEntry entry, String... fields) {
        return Stream.of(fields)
                .map(field -> field.equals("arguments") ? entry.arguments() : entry.optionalString(field))
                .toList();
    }

    private void add(String section, String vhost, List<?> key) {
        listed.add(List.of(section, vhost, key));
    }

    /** Returns the section that holds a prunable kind of object. */
    static String sectionOf(String kind) {
        return kind.equals("operator_policies") ? "parameters" : kind;
    }

    /** Whether the file has the object of a prunable kind that {@code key} identifies within its vhost. */
    boolean has(String kind, VhostName vhost, Object... key) {
        List<Object> identity =
                kind.equals("operator_policies") ? List.of(ParameterDefinition.OPERATOR_POLICY, key[0]) : List.of(key);
        return listed.contains(List.of(sectionOf(kind), vhost.value(), identity));
    }

    boolean has(BindingDefinition binding) {
        return has(
                "bindings",
                binding.vhost(),
                binding.source().value(),
                typeOf(binding.destination()),
                binding.destination().name(),
                binding.bindingKey(),
                TopologyImportPlanner.exportedArguments(binding.arguments()));
    }

    /** Whether the file lists or binds a queue or exchange. */
    boolean mentions(VhostName vhost, Destination object) {
        return has(sectionOf(object), vhost, object.name()) || has(BINDING_ENDS, vhost, typeOf(object), object.name());
    }

    /**
     * Whether the file decides the routes of a queue or exchange: it mentions the object, or has no list from which the
     * object could be missing. The broker's own exchanges count as mentioned.
     */
    boolean manages(VhostName vhost, Destination object) {
        return !file.hasSection(sectionOf(object))
                || mentions(vhost, object)
                || (object.kind() == Kind.EXCHANGE && !DefinitionsExport.isExported(object.name()));
    }

    /** Whether the binding has a temporary end that the file does not mention. */
    boolean isTemporary(BindingDefinition binding, DefinitionsImage image) {
        return Stream.of(RoutingGraph.exchange(binding.source().value()), binding.destination())
                .anyMatch(
                        end -> RuntimeObjects.includes(end, binding.vhost(), image) && !mentions(binding.vhost(), end));
    }

    static String nameOf(BindingDefinition binding) {
        return binding.source().value() + " -> " + binding.destination().name();
    }

    private static String sectionOf(Destination object) {
        return object.kind() == Kind.QUEUE ? "queues" : "exchanges";
    }

    static String typeOf(Destination object) {
        return object.kind().name().toLowerCase(Locale.ROOT);
    }
}
