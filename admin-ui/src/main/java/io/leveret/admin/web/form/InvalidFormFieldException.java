package io.leveret.admin.web.form;

/** A field of a form cannot be read. The message says what is wrong and what to type. */
public final class InvalidFormFieldException extends RuntimeException {
    private final String field;

    /** @param field the name of the field in the request */
    InvalidFormFieldException(String field, String message) {
        super(message);
        this.field = field;
    }

    String field() {
        return field;
    }
}
