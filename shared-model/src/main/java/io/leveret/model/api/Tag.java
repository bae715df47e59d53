package io.leveret.model.api;

import java.util.List;

/** User tags, which grant access to the HTTP API and the management UI, but not to messages. */
public enum Tag {
    /** May see and change objects in vhosts where the user has a permission. */
    MANAGEMENT("management"),
    /** Like management, and may also set policies and parameters in the user's vhosts. */
    POLICYMAKER("policymaker"),
    /** Like management, and may also see nodes, all connections and all vhosts. */
    MONITORING("monitoring"),
    /** May do everything. */
    ADMINISTRATOR("administrator");

    private final String tagName;

    Tag(String tagName) {
        this.tagName = tagName;
    }

    /** Whether the tags include or imply this one. Every tag implies management, and administrator implies all. */
    public boolean isGrantedBy(List<String> tags) {
        return tags.contains(tagName)
                || tags.contains(ADMINISTRATOR.tagName)
                || (this == MANAGEMENT && (tags.contains(MONITORING.tagName) || tags.contains(POLICYMAKER.tagName)));
    }

    /** Returns the name that appears in a user's tag list. */
    public String word() {
        return tagName;
    }
}
