package io.leveret.node.config;

import java.time.Duration;

/**
 * Settings of node cleanup.
 *
 * @param interval the time between two checks of a member that is down
 * @param isForgetting whether a member that peer discovery no longer lists is forgotten, and not only logged
 */
public record CleanupSettings(Duration interval, boolean isForgetting) {
    private static final String INTERVAL = "LEVERET_NODE_CLEANUP_INTERVAL_SECONDS";
    private static final String ONLY_LOG_WARNING = "LEVERET_NODE_CLEANUP_ONLY_LOG_WARNING";
    private static final int DEFAULT_INTERVAL_SECONDS = 60;

    /** @throws ConfigException if a setting is invalid */
    static CleanupSettings read(EnvironmentSettings env) {
        return new CleanupSettings(
                env.seconds(INTERVAL, DEFAULT_INTERVAL_SECONDS, 1, Integer.MAX_VALUE),
                env.optional(ONLY_LOG_WARNING) != null && !env.flag(ONLY_LOG_WARNING));
    }
}
