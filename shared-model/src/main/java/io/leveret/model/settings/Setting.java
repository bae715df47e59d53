package io.leveret.model.settings;

/** A raw setting with its {@code rabbitmq.conf} key. The location is a file and line, or an environment variable. */
record Setting(String location, String key, String value) {}
