package io.leveret.node.config;

/** Thrown for an invalid setting. The message names the setting and the accepted values. */
public final class ConfigException extends RuntimeException {
    private final boolean isTransient;

    ConfigException(String reason) {
        this(reason, false);
    }

    ConfigException(String reason, boolean isTransient) {
        super(reason);
        this.isTransient = isTransient;
    }

    /** Whether the same settings may work later, because the error depends on DNS or the network. */
    public boolean isTransient() {
        return isTransient;
    }
}
