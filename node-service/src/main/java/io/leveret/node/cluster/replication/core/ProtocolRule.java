package io.leveret.node.cluster.replication.core;

/**
 * The rules of the replication protocol. All are enabled in production. The simulation disables one at a time, to prove
 * that it detects the violation. See docs/internals/replication.md, "Rules".
 */
enum ProtocolRule {
    /** An origin resends pending publishes to a new leader in their original order. */
    RESEND_IN_ORDER,
    /** A resent publish carries the epoch in which it was first sent. */
    RESEND_IS_FLAGGED,
    /** An origin retains a publish until it is confirmed or nacked, even if the leader is local. */
    OWN_PUBLISHES_ARE_KEPT,
    /** A leader accepts publishes only within an open session. */
    PUBLISH_NEEDS_SESSION,
    /** A mirror ignores all epochs below the highest one it has seen. */
    EPOCHS_ARE_FENCED,
    /** A mirror accepts only the response to its latest Hello. */
    HELLO_IS_NUMBERED,
    /** A leader ignores mirrors whose boot or generation differs from the metadata. */
    SESSION_NEEDS_BOOT_AND_GENERATION,
    /** A session ends when its link closes. */
    SESSION_ENDS_WITH_CONNECTION,
    /** Commits wait for a mirror from the moment its join is proposed. */
    PENDING_JOIN_IS_NEEDED,
    /** A mirror with a pending join is adopted, never cut. */
    PENDING_JOIN_IS_ADOPTED,
    /** A mirror joins only when it has fsynced everything sent for the comparison, and every durable event. */
    JOIN_NEEDS_FSYNC,
    /** A mirror joins only when everything up to its cut is committed. */
    JOIN_NEEDS_COMMITTED_CUT,
    /** A mirror joins only when everything up to its last comparison is committed. */
    JOIN_NEEDS_COMMITTED_COMPARISON,
    /** A mirror joins only when it has received every committed event. */
    JOIN_NEEDS_ALL_RECEIVED,
    /** A mirror joins only when it has received every message that it lacked. */
    JOIN_NEEDS_BACKFILL,
    /** Commits keep waiting for a late mirror until the leader has applied its Shrink. */
    SHRINK_COUNTS_WHEN_APPLIED,
    /** A commit requires acks from all needed replicas, not just a majority. */
    COMMIT_NEEDS_ALL,
    /** A leader commits nothing before its epoch is open. */
    COMMIT_NEEDS_OPEN,
    /** Acks that mirrors sent to an earlier leader do not count. */
    STALE_ACKS_ARE_IGNORED,
    /** A persistent message is confirmed when every needed replica has it on disk. */
    PERSISTENT_WAITS_FOR_DISK,
    /** A mirror reports events as durable only once the record that started the session is on disk. */
    DURABLE_ACK_NEEDS_SESSION_ON_DISK,
    /** An in-sync replica undoes the events that its new leader does not have. */
    MEMBER_IS_TRUNCATED,
    /** Undoing a settlement puts the messages back into the queue. */
    TRUNCATION_UNDOES_SETTLES,
    /** A truncation is written to the journal. */
    TRUNCATION_IS_JOURNALLED,
    /** A resent publish is confirmed only once the leader's log, as of its arrival, is committed. */
    DUPLICATE_WAITS_FOR_COMMIT,
    /** The dedupe tables retain the entries of settled messages. */
    DEDUPE_REMEMBERS_SETTLED,
    /** Truncating a publish also removes it from the dedupe tables. */
    DEDUPE_ROLLS_BACK,
    /** A dedupe entry is only valid while its message id is known to the replica. */
    DEDUPE_COUNTS_KNOWN_ONLY,
    /** During a freeze, the dedupe tables retain all entries from older epochs. */
    FREEZE_STOPS_TRIMMING,
    /** The queue records the publishes that it received more than once. */
    RESENT_IS_REMEMBERED,
    /** A publish is rejected if its number is not above its channel's highest and its message is unknown. */
    UNKNOWN_LOW_NUMBER_IS_REFUSED,
    /** A mirror ignores a backfilled message whose id is already known. */
    BACKFILL_SKIPS_KNOWN,
    /** Settling a message that the mirror does not have yet marks its id as known. */
    SETTLED_MARKS_KNOWN,
    /** An id that a comparison finds to be missing stays unknown until its message arrives. */
    MISSING_IS_NOT_KNOWN,
    /** The leader merges an abandoned replica's messages before it cuts the replica. */
    ABANDONED_IS_MERGED,
    /** A merge only adds messages whose ids are unknown to the leader. */
    MERGE_SKIPS_KNOWN,
    /** A message is not merged if the leader has, or had, the same publish under another id. */
    MERGE_SKIPS_DUPLICATES,
    /** The leader settles the messages that are settled on the abandoned replica. */
    MERGE_SETTLES_WHAT_IS_SETTLED_THERE,
    /** A transaction's commit is confirmed only once its acks are on disk on all needed replicas. */
    TX_ACKS_WAIT_FOR_DISK,
    /** A transaction's commit is rejected if it acks a message that the leader never had. */
    TX_ACKS_OF_UNKNOWN_ARE_REFUSED,
    /** A target queue identifies a dead letter by its source queue and its id in that queue. */
    DEAD_LETTERS_ARE_KNOWN_BY_SOURCE,
    /** A dead letter that an earlier leader of the source may have sent is marked as redelivered. */
    INHERITED_DEAD_LETTERS_ARE_FLAGGED,
    /** A target queue ignores a source's leader once it has seen a later one. */
    FORMER_SOURCES_ARE_REFUSED,
    /** A resend is flagged as redelivered, unless every leader change since its first attempt was a planned move. */
    ORDER_SINCE_FIRST_SENDING,
    /** A leader stops delivering once it has announced the delivered messages for a planned move. */
    MOVE_STOPS_DELIVERIES,
    /** The announcement of a planned move is only valid for the next epoch. */
    MOVE_IS_OF_THE_LAST_EPOCH,
    /** A leader that cancels a planned move resumes delivering only once the cancellation is committed. */
    CANCELLED_MOVE_WAITS_FOR_COMMIT
}
