package io.leveret.node.config;

import io.leveret.model.settings.ErlangTerm;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An Erlang map or property list parsed from a setting. Its methods throw {@link ConfigException} with messages that
 * name the setting but never include a value.
 */
record TermMap(String settingName, Map<String, ErlangTerm> entries) {

    /** Parses the environment variable as an Erlang map or property list. Returns null if it is not set. */
    static @Nullable TermMap read(EnvironmentSettings settings, String variable) {
        String source = settings.optional(variable);
        try {
            return source == null ? null : of(variable, ErlangTerm.parse(source));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(variable + ": " + e.getMessage());
        }
    }

    static TermMap of(String settingName, ErlangTerm term) {
        if (!(term instanceof ErlangTerm.Sequence list)) {
            throw new ConfigException(settingName + ": expected a map, or a list of {key, value}");
        }
        Map<String, ErlangTerm> entries = new LinkedHashMap<>();
        for (ErlangTerm element : list.elements()) {
            if (!(element instanceof ErlangTerm.Tuple pair) || pair.elements().size() != 2) {
                throw new ConfigException(settingName + ": expected a map, or a list of {key, value}");
            }
            entries.putIfAbsent(pair.elements().get(0).word(), pair.elements().get(1));
        }
        return new TermMap(settingName, entries);
    }

    @Nullable
    String string(String key) {
        ErlangTerm value = entries.get(key);
        if (value != null && !value.isSimple()) {
            throw new ConfigException(settingName + ", " + key + ": expected a string");
        }
        return value == null ? null : value.word();
    }

    String string(String key, String fallback) {
        String value = string(key);
        return value == null ? fallback : value;
    }

    /** Returns a value as a list of strings. A single string is accepted as a list of one. */
    List<String> strings(String key, List<String> fallback) {
        ErlangTerm value = entries.get(key);
        if (value == null) {
            return fallback;
        }
        List<ErlangTerm> elements = value instanceof ErlangTerm.Sequence list ? list.elements() : List.of(value);
        if (!elements.stream().allMatch(ErlangTerm::isSimple)) {
            throw new ConfigException(settingName + ", " + key + ": expected a list of strings");
        }
        return elements.stream().map(ErlangTerm::word).toList();
    }

    @Nullable
    TermMap map(String key) {
        ErlangTerm value = entries.get(key);
        return value == null ? null : of(settingName + ", " + key, value);
    }

    /** Parses each value of this map as a nested map, and returns the results under the same keys. */
    Map<String, TermMap> nestedMaps() {
        Map<String, TermMap> maps = new LinkedHashMap<>();
        entries.forEach((key, value) -> maps.put(key, of(settingName + ", " + key, value)));
        return maps;
    }

    @Override
    public String toString() {
        return settingName;
    }
}
