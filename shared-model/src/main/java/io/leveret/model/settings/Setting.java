package io.leveret.model.settings;

/**
 * A setting as somebody wrote it.
 *
 * @param location the file with its line, or the environment variable
 * @param key in the words of {@code rabbitmq.conf}, such as {@code listeners.tcp.default}
 */
record Setting(String location, String key, String value) {}
