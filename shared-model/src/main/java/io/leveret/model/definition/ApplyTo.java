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
    /** There are no streams, so such a policy is kept and applies to nothing. */
    STREAMS("streams");

    private final String keyword;

    ApplyTo(String keyword) {
        this.keyword = keyword;
    }

    /** As written in JSON and on the command line. */
    public String word() {
        return keyword;
    }

    /** The constant for a word, or nothing. Upper and lower case are different. */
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
