package io.leveret.node.broker.definitions;

/** The parameter names under which {@link InternalState} is stored. Ordinary parameter changes reject them. */
public final class ReservedNames {
    static final String FLAG_PREFIX = "leveret-feature:";
    static final String RELEASE_PREFIX = "leveret-release:";
    static final String MIGRATION = "leveret-migration";
    static final String SETTINGS_COMPONENT = "vhost-settings";
    static final String SETTINGS = "settings";

    static final String REPLICATION = "leveret-replication";

    private ReservedNames() {}

    /** Returns whether the name is reserved, so that no global parameter may use it. */
    public static boolean isReservedGlobal(String name) {
        return name.equals(MIGRATION) || name.startsWith(FLAG_PREFIX) || name.startsWith(RELEASE_PREFIX);
    }

    static boolean isReserved(String component, String name) {
        return component.equals(SETTINGS_COMPONENT) && (name.equals(SETTINGS) || name.equals(REPLICATION));
    }

    static void rejectIfReserved(boolean isReserved, String name) {
        if (isReserved) {
            throw new IllegalArgumentException(
                    "the name '" + name + "' is reserved for the broker. Choose another one");
        }
    }
}
