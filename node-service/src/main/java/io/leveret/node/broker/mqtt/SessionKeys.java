package io.leveret.node.broker.mqtt;

/**
 * The keys of the session queue. A {@link SessionRecord} has the client id, which contains no NUL, and all other keys
 * of the client follow it directly in key order. See docs/internals/formats.md, "MQTT". Deterministic.
 */
public final class SessionKeys {
    private static final char SEPARATOR = '\0';

    private SessionKeys() {}

    public static boolean isRecord(String key) {
        return key.indexOf(SEPARATOR) < 0;
    }

    public static String clientIdOf(String key) {
        return isRecord(key) ? key : key.substring(0, key.indexOf(SEPARATOR));
    }

    /** Returns the key of a will that is being published, which is also the prefix of the keys below. */
    public static String will(String clientId) {
        return clientId + SEPARATOR;
    }

    /** Returns the key of a change of several entries that is being applied. It precedes those of the entries. */
    public static String intent(String clientId) {
        return will(clientId) + SEPARATOR;
    }

    /** Returns the key of an entry of the {@link SessionState}. */
    public static String entry(String clientId, String name) {
        return will(clientId) + name;
    }
}
