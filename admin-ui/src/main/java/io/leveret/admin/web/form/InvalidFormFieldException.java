package io.leveret.admin.web.form;

/** Thrown when a form field cannot be parsed. The message explains the error and the expected input. */
public final class InvalidFormFieldException extends RuntimeException {
    private final String field;

    public InvalidFormFieldException(String field, String message) {
        super(message);
        this.field = field;
    }

    String field() {
        return field;
    }
}
