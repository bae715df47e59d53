package io.leveret.model.json;

/** Thrown when the input is not valid JSON. The message includes the 1-based line and column of the error. */
public final class NotJsonException extends Exception {
    private static final long serialVersionUID = 1L;

    NotJsonException(String message) {
        super(message);
    }
}
