package io.leveret.model.control;

/** The body of an error response. {@code error} is a code such as "bad_request", and {@code reason} the message. */
public record ApiError(String error, String reason) {}
