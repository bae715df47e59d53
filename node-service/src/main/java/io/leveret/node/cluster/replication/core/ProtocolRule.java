package io.leveret.node.cluster.replication.core;

/**
 * Rules of the replication cores. Each is a switch: in production all are on, and the simulation turns off one at a
 * time to show that it would notice the loss. What breaks without each rule: docs/internals/replication.md, "Rules".
 */
enum ProtocolRule {
    /** An origin sends unanswered publishes to a new leader oldest first. */
    RESEND_IN_ORDER,
    /** A publish that is sent again says in which epoch it was sent first. */
    RESEND_IS_FLAGGED,
    /** An origin keeps a publish until it is answered, also when the leader is on its own node. */
    OWN_PUBLISHES_ARE_KEPT,
    /** A leader takes a publish only in an open session. */
    PUBLISH_NEEDS_SESSION,
    /** A mirror ignores every epoch below the highest that it has heard of. */
    EPOCHS_ARE_FENCED,
    /** A mirror accepts only the answer to its last Hello. */
    HELLO_IS_NUMBERED,
    /** A leader listens only to the boot and generation that metadata records. */
    SESSION_NEEDS_BOOT_AND_GENERATION,
    /** A session ends with its link. */
    SESSION_ENDS_WITH_CONNECTION,
    /** Commits wait for a mirror from the moment its join is proposed. */
    PENDING_JOIN_IS_NEEDED,
    /** A mirror with a pending join is adopted, never cut. */
    PENDING_JOIN_IS_ADOPTED,
    /**
     * A mirror joins only when it has on disk everything that it was sent for the comparison, and every durable event.
     */
    JOIN_NEEDS_FSYNC,
    /** A mirror joins only when everything up to its cut is committed. */
    JOIN_NEEDS_COMMITTED_CUT,
    /** A mirror joins only when everything up to its last comparison is committed. */
    JOIN_NEEDS_COMMITTED_COMPARISON,
    /** A mirror joins only when it has received every committed event. */
    JOIN_NEEDS_ALL_RECEIVED,
    /** A mirror joins only when it has received every message that it lacked. */
    JOIN_NEEDS_BACKFILL,
    /** A late mirror is needed until the leader has applied its Shrink. */
    SHRINK_COUNTS_WHEN_APPLIED,
    /** A commit needs the answers of all needed replicas, not of a majority. */
    COMMIT_NEEDS_ALL,
    /** A leader commits nothing before its epoch is open. */
    COMMIT_NEEDS_OPEN,
    /** Answers that mirrors gave to an earlier leader do not count. */
    OLD_ANSWERS_ARE_VOID,
    /** A persistent message is confirmed when every needed replica has it on disk. */
    PERSISTENT_WAITS_FOR_DISK,
    /** A mirror answers for its disk only when the record that began the session is on disk. */
    DISK_ANSWER_NEEDS_SESSION_ON_DISK,
    /** A member undoes events that its new leader does not have. */
    MEMBER_IS_TRUNCATED,
    /** Undoing a settle puts the messages back. */
    TRUNCATION_UNDOES_SETTLES,
    /** A truncation is written to the journal. */
    TRUNCATION_IS_JOURNALLED,
    /** A copy is confirmed when everything is committed that the leader holds when the copy arrives. */
    DUPLICATE_WAITS_FOR_COMMIT,
    /** The dedupe tables keep publishes that are settled. */
    DEDUPE_REMEMBERS_SETTLED,
    /** Truncating a publish also removes it from the dedupe tables. */
    DEDUPE_ROLLS_BACK,
    /** An entry of the dedupe tables counts only while the replica knows the message. */
    DEDUPE_COUNTS_KNOWN_ONLY,
    /** During a freeze the dedupe tables forget nothing of older epochs. */
    FREEZE_STOPS_TRIMMING,
    /** The queue remembers publishes that came more than once. */
    RESENT_IS_REMEMBERED,
    /** A publish below the highest number of its channel, whose message is unknown, is refused. */
    UNKNOWN_LOW_NUMBER_IS_REFUSED,
    /** A mirror ignores a backfilled message whose id it knows. */
    BACKFILL_SKIPS_KNOWN,
    /** A settle of a message that the mirror does not have yet marks its id as known. */
    SETTLED_MARKS_KNOWN,
    /** An id that is missing after a comparison is unknown until the message arrives. */
    MISSING_IS_NOT_KNOWN,
    /** The leader merges an abandoned replica before it cuts it. */
    ABANDONED_IS_MERGED,
    /** A merge takes only messages whose id the leader does not know. */
    MERGE_SKIPS_KNOWN,
    /** A message whose publish the leader has, or had, under another id is not merged. */
    MERGE_SKIPS_DUPLICATES,
    /** The leader settles what the abandoned replica knows to be settled. */
    MERGE_SETTLES_WHAT_IS_SETTLED_THERE,
    /** The commit of a transaction is answered when its acks are on every needed disk. */
    TX_ACKS_WAIT_FOR_DISK,
    /** The commit of a transaction is refused if it acks a message that the leader never had. */
    TX_ACKS_OF_UNKNOWN_ARE_REFUSED,
    /** A target recognises a dead letter by its source and its id there. */
    DEAD_LETTERS_ARE_KNOWN_BY_SOURCE,
    /** A dead letter that an earlier leader of the source may have sent is marked as redelivered. */
    INHERITED_DEAD_LETTERS_ARE_FLAGGED,
    /** A target ignores a leader of the source when it has heard of a later one. */
    FORMER_SOURCES_ARE_REFUSED,
    /**
     * A publish that comes again goes without the redelivered flag only if every leader since its first sending gave
     * way in a planned move.
     */
    ORDER_SINCE_FIRST_SENDING,
    /** A leader delivers nothing after it has announced what was delivered. */
    MOVE_STOPS_DELIVERIES,
    /** The announcement of a planned move counts only for the epoch after it. */
    MOVE_IS_OF_THE_LAST_EPOCH,
    /** A leader that takes the announcement of a move back delivers only when that is committed. */
    CANCELLED_MOVE_WAITS_FOR_COMMIT
}
