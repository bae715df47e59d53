package io.leveret.model.api;

import io.leveret.model.PercentEncoding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A path such as {@code queues/{vhost}/{name}}. A variable may list its values: {@code {kind:e|q}}. Immutable. */
public final class PathTemplate {
    private final String pattern;
    private final List<Segment> segments = new ArrayList<>();

    /** A literal or a variable. It matches any text if it has no {@code values}. */
    public record Segment(String name, boolean isVariable, List<String> values) {}

    PathTemplate(String pattern) {
        this.pattern = pattern;
        for (String text : pattern.split("/")) {
            if (text.startsWith("{")) {
                String[] parts = text.substring(1, text.length() - 1).split(":");
                segments.add(
                        new Segment(parts[0], true, parts.length > 1 ? List.of(parts[1].split("\\|")) : List.of()));
            } else {
                segments.add(new Segment(text, false, List.of(text)));
            }
        }
    }

    /** Returns the template as it was declared, which is also valid in Spring MVC. */
    public String pattern() {
        return pattern;
    }

    public List<Segment> variables() {
        List<Segment> variables = new ArrayList<>();
        for (Segment segment : segments) {
            if (segment.isVariable()) {
                variables.add(segment);
            }
        }
        return variables;
    }

    /** Returns the values of the variables in a decoded path, or null if the path does not match. */
    public @Nullable Map<String, String> match(List<String> path) {
        if (path.size() != segments.size()) {
            return null;
        }
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < path.size(); i++) {
            Segment segment = segments.get(i);
            if (!segment.values().isEmpty() && !segment.values().contains(path.get(i))) {
                return null;
            }
            if (segment.isVariable()) {
                values.put(segment.name(), path.get(i));
            }
        }
        return values;
    }

    Map<String, String> bind(String... values) {
        List<Segment> variables = variables();
        if (values.length != variables.size()) {
            throw new IllegalArgumentException(this + " has " + variables.size() + " variables, not " + values.length);
        }
        Map<String, String> bound = new HashMap<>();
        for (int i = 0; i < values.length; i++) {
            bound.put(variables.get(i).name(), values[i]);
        }
        return bound;
    }

    /** Returns the encoded path, with a leading slash. A value that contains a slash remains one segment. */
    public String expand(Map<String, String> values) {
        StringBuilder path = new StringBuilder();
        for (Segment segment : segments) {
            String name = segment.name();
            path.append(
                    PercentEncoding.path(segment.isVariable() ? Objects.requireNonNull(values.get(name), name) : name));
        }
        return path.toString();
    }

    /** Returns the template without the lists of values. */
    @Override
    public String toString() {
        return pattern.replaceAll(":[^}]*", "");
    }
}
