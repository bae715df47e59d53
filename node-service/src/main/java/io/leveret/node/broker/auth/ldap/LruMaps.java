package io.leveret.node.broker.auth.ldap;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Creates bounded maps that evict the least recently used entry. */
final class LruMaps {
    private LruMaps() {}

    static <K, V> Map<K, V> synchronizedMap(int maxSize) {
        return Collections.synchronizedMap(new LinkedHashMap<K, V>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
                return size() > maxSize;
            }
        });
    }
}
