package io.leveret.node.config;

/** Thrown for an invalid setting. The message names the setting and the accepted values. */
public final class ConfigException extends RuntimeException {
    ConfigException(String reason) {
        super(reason);
    }
}
