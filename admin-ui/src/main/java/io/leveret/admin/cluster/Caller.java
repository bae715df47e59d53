package io.leveret.admin.cluster;

import java.util.List;

/** The user who sent the current HTTP request. Name, identity and credential are empty before login. */
public interface Caller {
    /** Returns the display name, which is not unique across backends. */
    String name();

    /** Returns a stable identifier that is unique to the user. */
    String identity();

    /** Returns the value that identifies the user to a node: the user name, or an external login's session ticket. */
    String credential();

    /** Returns the source of the request: "page" or "api". */
    String via();

    /** Called when a result for this caller lacks the share of some nodes. */
    default void onMissingNodes(List<String> nodes) {}
}
