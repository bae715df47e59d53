package io.leveret.model.settings;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Holds settings in the order in which they were read. For duplicate keys, the last one wins. */
final class SettingMap {
    private final Map<String, Setting> byKey = new LinkedHashMap<>();
    private final Set<Setting> fromTerms = new HashSet<>();

    void put(Setting setting) {
        byKey.remove(setting.key());
        byKey.put(setting.key(), setting);
    }

    /** Like {@link #put}, for a setting that was written as an Erlang term. */
    void putTerm(Setting setting) {
        put(setting);
        fromTerms.add(setting);
    }

    boolean isFromTerms(Setting setting) {
        return fromTerms.contains(setting);
    }

    /** Removes a key and all its subkeys, because a list replaces an earlier list entirely. */
    void clear(String key) {
        byKey.keySet().removeIf(name -> name.equals(key) || name.startsWith(key + "."));
    }

    void clear(String key, Predicate<Setting> filter) {
        byKey.values().removeIf(setting -> setting.key().equals(key) && filter.test(setting));
    }

    boolean has(String key) {
        return byKey.containsKey(key);
    }

    /** Returns whether the key or any of its subkeys is present. */
    boolean hasKeyOrSubkey(String key) {
        return byKey.keySet().stream().anyMatch(name -> name.equals(key) || name.startsWith(key + "."));
    }

    @Nullable
    Setting get(String key) {
        return byKey.get(key);
    }

    Collection<Setting> all() {
        return List.copyOf(byKey.values());
    }
}
