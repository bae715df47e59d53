package io.leveret.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

/** Rare situations that once broke an invariant or its checker. Each has a pinned seed in which it must occur. */
enum Scenario {
    /** Both leaders of a planned move accept a publish as new, and a merge finds the second copy. */
    ACCEPTED_TWICE_DURING_MOVE,
    /** A merge restores a publish of which an earlier leader has settled a copy as a duplicate. */
    DUPLICATE_IS_LAST_COPY,
    /** A mirror is promoted with two copies of a publish. */
    INHERITED_DUPLICATE,
    /** A mirror copies the tables of a leader that never saw a duplicate, and crashes before they compare ids. */
    UNLISTED_DUPLICATE,
    /** A replica returns with a publish whose resend the next leader dropped for its key. */
    DROPPED_PUBLISH_RETURNS,
    /** A replica supplies a message to a merge, and as a later leader with reservations delivers it again. */
    ABANDONED_COPY_DELIVERED,
    /** A volume returns with an unconfirmed publish, which overtakes an earlier one of its channel. */
    UNCONFIRMED_PUBLISH_OVERTAKES,
    /** A deposed leader purges or drops a confirmed message, and its successor loses the other copy. */
    UNCOMMITTED_DROP_OF_LAST_COPY,
    /** A leader drops a transient publish for its key, and then accepts and confirms its resend. */
    ACCEPTED_AFTER_DROP,
    /** A snapshot brings back a deleted replica without a confirmed message that only it had. */
    DELETED_REPLICA_SET_BACK,
    /** A disk is set back to a snapshot that has only the first of the two ids of a publish. */
    SET_BACK_BEFORE_RESEND,
    /** A merge drops a persistent message for its key, after a transient publish was dropped as its duplicate. */
    ORIGINAL_OF_TRANSIENT_DROPPED,
    /** A mirror copies the accept times of a leader that never saw a message, and later delivers that message. */
    DELIVERED_WITHOUT_ACCEPT_TIME,
    /** An unsynchronised replica is promoted, but first commits in a later epoch, after a clean promotion. */
    LOSSY_EPOCH_SKIPPED,
    /** A fair queue is too long while a consumer waits for messages that do not fit into the index of the groups. */
    LIMIT_DEFERRED_FOR_INDEX,
    /** A passive leader receives a message again that an abandoned mirror is about to drop. */
    RESTORED_BEFORE_DROP;

    void assertOccurred(Coverage coverage) {
        assertThat(coverage.scenarios)
                .as("the scenarios of a pinned seed. To replace it, see docs/internals/testing.md")
                .containsKey(this);
    }
}
