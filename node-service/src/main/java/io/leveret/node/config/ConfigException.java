package io.leveret.node.config;

/** A setting that cannot be used. The message names the setting and says which values are right. */
public final class ConfigException extends RuntimeException {
    ConfigException(String reason) {
        super(reason);
    }
}
