package io.leveret.model.settings;

/**
 * What a setting of RabbitMQ does here, as a line of a table in the resources says.
 *
 * @param key of the setting; a star at its end stands for any rest
 * @param detail a variable of Leveret, or a reason
 */
record SettingRule(String key, String type, Effect effect, String detail) {
    /** The tables describe these. */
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
