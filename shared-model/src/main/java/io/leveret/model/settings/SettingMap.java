package io.leveret.model.settings;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Settings in the order in which they were read. Of two settings with one key, the later one wins. */
final class SettingMap {
    private final Map<String, Setting> byKey = new LinkedHashMap<>();
    private final Set<Setting> fromTerms = new HashSet<>();

    void put(Setting setting) {
        byKey.remove(setting.key());
        byKey.put(setting.key(), setting);
    }

    /** As {@link #put}, for a setting that was written as a term of Erlang. */
    void putTerm(Setting setting) {
        put(setting);
        fromTerms.add(setting);
    }

    boolean isFromTerms(Setting setting) {
        return fromTerms.contains(setting);
    }

    /** Forgets a key and all keys below it, because a list replaces a list as a whole. */
    void clear(String key) {
        byKey.keySet().removeIf(each -> each.equals(key) || each.startsWith(key + "."));
    }

    void clear(String key, Predicate<Setting> filter) {
        byKey.values().removeIf(setting -> setting.key().equals(key) && filter.test(setting));
    }

    boolean has(String key) {
        return byKey.containsKey(key);
    }

    /** Whether there is this key, or one below it. */
    boolean hasKeyOrSubkey(String key) {
        return byKey.keySet().stream().anyMatch(each -> each.equals(key) || each.startsWith(key + "."));
    }

    @Nullable
    Setting get(String key) {
        return byKey.get(key);
    }

    Collection<Setting> all() {
        return List.copyOf(byKey.values());
    }
}
