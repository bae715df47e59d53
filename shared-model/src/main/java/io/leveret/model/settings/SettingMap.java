package io.leveret.model.settings;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Holds settings in the order in which they were read. For duplicate keys, the last one wins. */
final class SettingMap {
    private final Map<String, Setting> byKey = new LinkedHashMap<>();
    private final Map<Setting, String> termKeys = new HashMap<>();

    void put(Setting setting) {
        byKey.remove(setting.key());
        byKey.put(setting.key(), setting);
    }

    /** Like {@link #put}, for a setting that was written as an Erlang term, in the value of {@code termKey}. */
    void putTerm(Setting setting, String termKey) {
        put(setting);
        termKeys.put(setting, termKey);
    }

    boolean isFromTerms(Setting setting) {
        return termKeys.containsKey(setting);
    }

    /** Returns the application's key whose term contains the setting, or null if it was not written as a term. */
    @Nullable
    String termKey(Setting setting) {
        return termKeys.get(setting);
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
