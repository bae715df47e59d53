package io.leveret.model.settings;

/**
 * A catalogue entry that describes the effect of a RabbitMQ setting. A trailing asterisk in the key matches any suffix.
 * Depending on the effect, {@code detail} is a Leveret variable or an explanation.
 */
record SettingRule(String key, String type, Effect effect, String detail) {
    /** How a setting is handled. The values are described at the top of catalogue.txt and variables.txt. */
    enum Effect {
        SET,
        ADD,
        KEY,
        CHANGED,
        NONE,
        MISSING,
        REFUSED,
        OWN
    }

    /** Returns whether the setting is only logged, so that its value does not matter. */
    boolean isInformational() {
        return effect == Effect.NONE || effect == Effect.MISSING || effect == Effect.CHANGED;
    }
}
