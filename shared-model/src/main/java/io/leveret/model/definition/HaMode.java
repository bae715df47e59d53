package io.leveret.model.definition;

import java.util.Arrays;
import java.util.Optional;

/** The values of ha-mode: how a policy chooses the nodes that hold a queue. */
public enum HaMode {
    /** Every node. */
    ALL("all"),
    /** The number of nodes in ha-params, or all nodes when there are fewer. */
    EXACTLY("exactly"),
    /** The nodes that ha-params lists. */
    NODES("nodes");

    private final String keyword;

    HaMode(String keyword) {
        this.keyword = keyword;
    }

    /** As written in a policy. */
    public String word() {
        return keyword;
    }

    /** The constant for a word, or nothing. Upper and lower case are different. */
    public static Optional<HaMode> of(String keyword) {
        return Arrays.stream(values())
                .filter(mode -> mode.keyword.equals(keyword))
                .findFirst();
    }
}
