package io.leveret.model.settings;

import java.util.List;

/** Settings that keep a process from starting. The message has each fault with its place, one after the other. */
public final class InvalidSettingsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InvalidSettingsException(List<String> errors) {
        super(String.join("; ", errors));
    }
}
