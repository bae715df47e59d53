package io.leveret.admin.security;

import java.util.List;

/** A user's tags. They give rights in the HTTP API and the management UI, but none over messages. */
public enum Tag {
    /** May see and change objects in vhosts where the user has a permission. */
    MANAGEMENT("management"),
    /** May also set policies and parameters there. */
    POLICYMAKER("policymaker"),
    /** May also see nodes, all connections and all vhosts. */
    MONITORING("monitoring"),
    /** May do everything. */
    ADMINISTRATOR("administrator");

    private final String tagName;

    Tag(String tagName) {
        this.tagName = tagName;
    }

    /** Every tag but management implies management; administrator implies all. */
    boolean isGrantedBy(List<String> tags) {
        return tags.contains(tagName)
                || tags.contains(ADMINISTRATOR.tagName)
                || (this == MANAGEMENT && (tags.contains(MONITORING.tagName) || tags.contains(POLICYMAKER.tagName)));
    }

    /** As written in a user's tags. */
    public String word() {
        return tagName;
    }
}
