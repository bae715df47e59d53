package io.leveret.model.settings;

/**
 * A raw setting as it appears in the configuration.
 *
 * @param location the file and line, or the environment variable
 * @param key the key in {@code rabbitmq.conf} notation, such as {@code listeners.tcp.default}
 */
record Setting(String location, String key, String value) {}
