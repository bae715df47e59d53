package io.leveret.admin.cluster;

/** The user of the current thread's request. Name, identity and credential are empty before login. */
public interface Caller {
    /** Returns the display name, which is not unique across backends. */
    String name();

    /** Returns a stable identifier that is unique to the user. */
    String identity();

    /** Identifies the user to a node: an internal user's name, or the secret ticket of an external login. */
    String credential();

    /** Returns the source of the request: "page" or "api". */
    String via();
}
