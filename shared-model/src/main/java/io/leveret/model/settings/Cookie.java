package io.leveret.model.settings;

/** Derives the cluster secret from RabbitMQ's Erlang cookie. */
public final class Cookie {
    private static final String PREFIX = "cookie of the cluster: ";

    private Cookie() {}

    /** Returns the secret for a cookie. A fixed prefix pads it to the minimum length, but adds no entropy. */
    public static String secret(String cookie) {
        return PREFIX + cookie.strip();
    }
}
