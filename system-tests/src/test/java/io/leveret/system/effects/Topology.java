package io.leveret.system.effects;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** The definitions of one vhost as the test has sent them. It does not interpret policies or routes. Immutable. */
record Topology(String vhost, Set<Definition> definitions) {
    static final JsonMapper JSON = JsonMapper.shared();

    /** An object of the vhost. Its components are named like the fields of a definitions file. */
    sealed interface Definition {}

    record Queue(String name, Map<String, Object> arguments) implements Definition {}

    record Exchange(String name, String type, Map<String, Object> arguments) implements Definition {}

    record Binding(String source, String destination, boolean isToQueue, String key) implements Definition {
        String destinationKind() {
            return isToQueue ? "q" : "e";
        }

        /** Returns the binding's identifier in the HTTP API. */
        String propertiesKey() {
            return key.isEmpty() ? "~" : key;
        }
    }

    record Policy(
            boolean isOperator, String name, String pattern, String applyTo, int priority, Map<String, Object> keys)
            implements Definition {
        /** Returns the first path segment of its API routes and pages. */
        String collection() {
            return isOperator ? "operator-policies" : "policies";
        }

        Map<String, Object> body() {
            return new TreeMap<>(
                    Map.of("pattern", pattern, "apply-to", applyTo, "priority", priority, "definition", keys));
        }

        boolean isVersionOf(Definition other) {
            return other instanceof Policy policy && policy.isOperator == isOperator && policy.name.equals(name);
        }
    }

    /** Creates or replaces an object, or deletes it. */
    record Edit(boolean isDeletion, Definition target) {
        @Override
        public String toString() {
            return (isDeletion ? "delete " : "save ") + target;
        }
    }

    <T extends Definition> List<T> all(Class<T> type) {
        return definitions.stream().filter(type::isInstance).map(type::cast).toList();
    }

    List<String> queueNames() {
        return all(Queue.class).stream().map(Queue::name).toList();
    }

    Optional<Policy> findVersionOf(Policy policy) {
        return all(Policy.class).stream().filter(policy::isVersionOf).findFirst();
    }

    /** Returns the edit that undoes a change of this topology, if the change is that of one policy. */
    Optional<Edit> inverseOf(List<Edit> edits) {
        if (edits.size() != 1 || !(edits.get(0).target() instanceof Policy policy)) {
            return Optional.empty();
        }
        return Optional.of(
                findVersionOf(policy).map(old -> new Edit(false, old)).orElse(new Edit(true, policy)));
    }

    Topology with(List<Edit> edits) {
        Set<Definition> result = new LinkedHashSet<>(definitions);
        for (Edit edit : edits) {
            result.removeIf(existing -> isReplaced(existing, edit.target()));
            if (!edit.isDeletion()) {
                result.add(edit.target());
            }
        }
        return new Topology(vhost, result);
    }

    private static boolean isReplaced(Definition existing, Definition target) {
        if (target instanceof Policy policy) {
            return policy.isVersionOf(existing);
        }
        if (existing instanceof Binding binding && target instanceof Queue queue) {
            return binding.destination().equals(queue.name());
        }
        if (existing instanceof Binding binding && target instanceof Exchange exchange) {
            return binding.source().equals(exchange.name())
                    || binding.destination().equals(exchange.name());
        }
        return existing.equals(target);
    }

    /** Returns a definitions file with all objects. */
    String toFile() {
        Map<String, List<Map<String, Object>>> file = new TreeMap<>();
        Stream.of("queues", "exchanges", "bindings", "policies", "parameters")
                .forEach(section -> file.put(section, new ArrayList<>()));
        for (Definition definition : definitions) {
            Map<String, Object> fields = new TreeMap<>(Map.of("vhost", vhost));
            file.get(describe(definition, fields)).add(fields);
        }
        return JSON.writeValueAsString(file);
    }

    /** Adds the object's fields to the map, and returns its section of the file. */
    private static String describe(Definition definition, Map<String, Object> fields) {
        if (definition instanceof Queue queue) {
            fields.putAll(Map.of("name", queue.name(), "durable", true, "arguments", queue.arguments()));
            return "queues";
        }
        if (definition instanceof Exchange exchange) {
            fields.putAll(Map.of("name", exchange.name(), "durable", true, "arguments", exchange.arguments()));
            fields.put("type", exchange.type());
            return "exchanges";
        }
        if (definition instanceof Binding binding) {
            fields.putAll(Map.of("source", binding.source(), "destination", binding.destination()));
            fields.put("destination_type", binding.isToQueue() ? "queue" : "exchange");
            fields.put("routing_key", binding.key());
            return "bindings";
        }
        Policy policy = (Policy) definition;
        fields.put("name", policy.name());
        fields.putAll(
                policy.isOperator() ? Map.of("component", "operator_policy", "value", policy.body()) : policy.body());
        return policy.isOperator() ? "parameters" : "policies";
    }

    @Override
    public String toString() {
        return definitions.stream().map(each -> "  " + each).collect(Collectors.joining("\n"));
    }
}
