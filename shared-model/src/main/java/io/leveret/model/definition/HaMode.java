package io.leveret.model.definition;

import java.util.Arrays;
import java.util.Optional;

/** The values of ha-mode: how a policy chooses the nodes that hold a queue. */
public enum HaMode {
    /** Mirrors the queue to every node. */
    ALL("all"),
    /** Uses the number of nodes given in ha-params, or all nodes if there are fewer. */
    EXACTLY("exactly"),
    /** Uses the nodes listed in ha-params. */
    NODES("nodes");

    private final String keyword;

    HaMode(String keyword) {
        this.keyword = keyword;
    }

    /** Returns the name used in policies. */
    public String word() {
        return keyword;
    }

    /** Returns the constant with the given case-sensitive name, or empty if there is none. */
    public static Optional<HaMode> of(String keyword) {
        return Arrays.stream(values())
                .filter(mode -> mode.keyword.equals(keyword))
                .findFirst();
    }
}
