package io.leveret.model.settings;

/**
 * A catalogue entry that describes the effect of a RabbitMQ setting in Leveret.
 *
 * @param key the setting's key; a trailing asterisk matches any suffix
 * @param detail a Leveret variable or an explanation, depending on the effect
 */
record SettingRule(String key, String type, Effect effect, String detail) {
    /** How a setting is handled. The headers of the catalogue resources describe each value. */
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
}
