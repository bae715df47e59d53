package io.leveret.model.settings;

import java.util.List;

/** Thrown when invalid settings prevent startup. The message lists every error with its location. */
public final class InvalidSettingsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InvalidSettingsException(List<String> errors) {
        super(String.join("; ", errors));
    }
}
