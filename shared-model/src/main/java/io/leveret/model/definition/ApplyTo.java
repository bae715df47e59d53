package io.leveret.model.definition;

import java.util.Arrays;
import java.util.Optional;

/** The kinds of objects that a policy applies to. */
public enum ApplyTo {
    ALL("all"),
    QUEUES("queues"),
    EXCHANGES("exchanges"),
    CLASSIC_QUEUES("classic_queues"),
    QUORUM_QUEUES("quorum_queues"),
    /** Leveret has no streams, so such a policy is stored but never applies. */
    STREAMS("streams");

    private final String keyword;

    ApplyTo(String keyword) {
        this.keyword = keyword;
    }

    /** Returns the name used in JSON and on the command line. */
    public String word() {
        return keyword;
    }

    /** Returns the constant with the given case-sensitive name, or empty if there is none. */
    public static Optional<ApplyTo> of(String keyword) {
        return Arrays.stream(values())
                .filter(kind -> kind.keyword.equals(keyword))
                .findFirst();
    }

    public boolean coversClassicQueues() {
        return this == ALL || this == QUEUES || this == CLASSIC_QUEUES;
    }

    public boolean coversQuorumQueues() {
        return this == ALL || this == QUEUES || this == QUORUM_QUEUES;
    }

    public boolean coversExchanges() {
        return this == ALL || this == EXCHANGES;
    }
}
