package io.leveret.admin.cluster;

/** The user whose request the current thread serves. All three texts about the user are empty when nobody has logged in yet. */
public interface Caller {
    /** The name to show. Users of different backends may share it. */
    String name();

    /** Differs between any two users, and stays the same for one. */
    String identity();

    /** What tells a node who asks: an internal user's name, or the ticket of an external login, which is secret. */
    String credential();

    /** Where the request came in: "page" or "api". */
    String via();
}
