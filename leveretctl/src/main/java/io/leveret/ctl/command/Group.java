package io.leveret.ctl.command;

/** The sections of the command list in the help, in display order. */
public enum Group {
    HELP("Help"),
    NODES("Nodes"),
    CLUSTER("Cluster"),
    REPLICATION("Replication"),
    USERS("Users"),
    ACCESS_CONTROL("Access Control"),
    MONITORING("Monitoring, observability and health checks"),
    LOGS("Log and events"),
    RUNTIME("Runtime"),
    PARAMETERS("Parameters"),
    SHOVELS("Shovel plugin"),
    FEDERATION("Federation plugin"),
    MQTT("MQTT plugin"),
    MIGRATION("Migration"),
    PASSIVE("Passive cluster"),
    POLICIES("Policies"),
    VHOSTS("Virtual hosts"),
    CONFIGURATION("Configuration and Environment"),
    DEFINITIONS("Definitions"),
    BACKUP("Backup"),
    FEATURE_FLAGS("Feature flags"),
    OPERATIONS("Operations"),
    QUEUES("Queues"),
    PLUGINS("Plugin Management"),
    UPGRADE("Upgrade"),
    DEPRECATED("Deprecated"),
    UNSUPPORTED("Not supported");

    private final String heading;

    Group(String heading) {
        this.heading = heading;
    }

    String heading() {
        return heading;
    }
}
