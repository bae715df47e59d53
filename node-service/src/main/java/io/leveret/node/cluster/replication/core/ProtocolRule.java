package io.leveret.node.cluster.replication.core;

/**
 * The rules of the replication protocol. All are enabled in production. The simulation disables one at a time, to prove
 * that it detects the violation. See docs/internals/replication.md, "Rules".
 */
enum ProtocolRule {
    /** The publisher's node resends pending publishes to a new leader in their original order. */
    RESEND_IN_ORDER,
    /** A resent publish carries the epoch in which it was first sent. */
    RESEND_IS_FLAGGED,
    /** The publisher's node retains a publish until it is confirmed or nacked, even if the leader is local. */
    OWN_PUBLISHES_ARE_KEPT,
    /** A leader accepts publishes only within an open session. */
    PUBLISH_NEEDS_SESSION,
    /** A mirror ignores all epochs below the highest one it has seen. */
    EPOCHS_ARE_FENCED,
    /** A mirror accepts only the response to its latest session request (Hello). */
    HELLO_IS_NUMBERED,
    /** A leader ignores a mirror whose node process or replica generation differs from that in the metadata. */
    SESSION_NEEDS_BOOT_AND_GENERATION,
    /** A mirror's replication session ends when its link to the leader closes. */
    SESSION_ENDS_WITH_CONNECTION,
    /** Commits wait for a mirror from the moment it is proposed for the in-sync set. */
    PENDING_JOIN_IS_NEEDED,
    /** A mirror proposed for the in-sync set is treated as in sync when it reconnects, and is not resynchronised. */
    PENDING_JOIN_IS_ADOPTED,
    /** A mirror becomes in sync only when it has fsynced all synchronisation data and every durable event. */
    JOIN_NEEDS_FSYNC,
    /** A mirror becomes in sync only when all events from before the start of its synchronisation are committed. */
    JOIN_NEEDS_COMMITTED_CUT,
    /** A mirror becomes in sync only when all events from before its last comparison with the leader are committed. */
    JOIN_NEEDS_COMMITTED_COMPARISON,
    /** A mirror becomes in sync only when it has received every committed event. */
    JOIN_NEEDS_ALL_RECEIVED,
    /** A mirror becomes in sync only when it has received every message that it lacked. */
    JOIN_NEEDS_BACKFILL,
    /** Commits keep waiting for a late mirror until the leader sees it removed from the in-sync set in the metadata. */
    SHRINK_COUNTS_WHEN_APPLIED,
    /** A commit requires acks from all in-sync replicas, not just a majority. */
    COMMIT_NEEDS_ALL,
    /** A leader commits nothing until the cluster metadata marks its epoch as open. */
    COMMIT_NEEDS_OPEN,
    /** A leader commits nothing while a replica outside the in-sync set is still recorded as a holder. */
    COMMIT_NEEDS_RELEASE,
    /** A leader confirms nothing while a replica outside the in-sync set is still recorded as eligible. */
    CONFIRM_NEEDS_RELEASE,
    /** Acks that mirrors sent to an earlier leader do not count. */
    STALE_ACKS_ARE_IGNORED,
    /** A persistent message is confirmed only when every in-sync replica has it on disk. */
    PERSISTENT_WAITS_FOR_DISK,
    /** A mirror reports events as durable only once the record that started the session is on disk. */
    DURABLE_ACK_NEEDS_SESSION_ON_DISK,
    /** An in-sync replica undoes the events that its new leader does not have. */
    MEMBER_IS_TRUNCATED,
    /** Undoing a settlement puts the messages back into the queue. */
    TRUNCATION_UNDOES_SETTLES,
    /** A truncation is written to the journal. */
    TRUNCATION_IS_JOURNALLED,
    /** A resent publish is confirmed only once all events that the leader had when it arrived are committed. */
    DUPLICATE_WAITS_FOR_COMMIT,
    /** The dedupe tables retain the entries of settled messages. */
    DEDUPE_REMEMBERS_SETTLED,
    /** Truncating a publish also removes it from the dedupe tables. */
    DEDUPE_ROLLS_BACK,
    /** A deduplication entry is only valid if the replica has its message queued, or has settled it. */
    DEDUPE_COUNTS_KNOWN_ONLY,
    /** A deduplication entry is not valid if its message was only settled as a duplicate of another. */
    DUPLICATE_IS_NO_ORIGINAL,
    /** After an unclean promotion, deduplication entries of older epochs are kept until all replicas are in sync. */
    FREEZE_STOPS_TRIMMING,
    /** The queue records the publishes that it received more than once. */
    RESENT_IS_REMEMBERED,
    /** A publish is rejected if its number is out of order for its channel, unless it resends an accepted message. */
    UNKNOWN_LOW_NUMBER_IS_REFUSED,
    /** A mirror ignores a backfilled message that it already has or has settled. */
    BACKFILL_SKIPS_KNOWN,
    /** A mirror records the settlement of a message even if it has not received the message yet. */
    SETTLED_MARKS_KNOWN,
    /** A message that a mirror lacks is not recorded as seen, and thus settled, before it has been backfilled. */
    MISSING_IS_NOT_KNOWN,
    /** The leader merges the messages left on a replica by an unclean promotion before resynchronising it. */
    ABANDONED_IS_MERGED,
    /** A merge only adds messages that the leader neither has nor has settled. */
    MERGE_SKIPS_KNOWN,
    /** A message is not merged if the leader has, or had, the same publish under another id. */
    MERGE_SKIPS_DUPLICATES,
    /** During a merge, the leader settles the messages that the returning replica has already settled. */
    MERGE_SETTLES_WHAT_IS_SETTLED_THERE,
    /** A transaction's commit is confirmed only once its acks are on disk on all in-sync replicas. */
    TX_ACKS_WAIT_FOR_DISK,
    /** A transaction's commit is rejected if it acks a message that the leader never had. */
    TX_ACKS_OF_UNKNOWN_ARE_REFUSED,
    /** A target queue identifies a dead letter by its source queue and its id in that queue. */
    DEAD_LETTERS_ARE_KNOWN_BY_SOURCE,
    /** A dead letter that an earlier leader of its source queue may have sent is marked as redelivered. */
    INHERITED_DEAD_LETTERS_ARE_FLAGGED,
    /** A queue rejects dead letters from a source queue's leader once it has seen a newer leader of that source. */
    FORMER_SOURCES_ARE_REFUSED,
    /** A resend is flagged as redelivered, unless every leader change since its first attempt was a planned move. */
    ORDER_SINCE_FIRST_SENDING,
    /** A leader stops delivering once it has announced the delivered messages for a planned move. */
    MOVE_STOPS_DELIVERIES,
    /** The announcement of a planned move is only valid for the next epoch. */
    MOVE_IS_OF_THE_LAST_EPOCH,
    /** A leader that cancels a planned move resumes delivering only once the cancellation is committed. */
    CANCELLED_MOVE_WAITS_FOR_COMMIT,
    /** A reservation from before an unclean promotion is not trusted. */
    RESERVATION_ENDS_WITH_LOSS,
    /** A publish whose key the queue already has is confirmed only once the original is committed. */
    KNOWN_KEY_WAITS_FOR_COMMIT,
    /** Truncating a publish also removes its deduplication key. */
    KEYS_ROLL_BACK,
    /** A new leader discards the deduplication keys of messages that it neither has nor has settled. */
    KEYS_OF_UNKNOWN_ARE_DISCARDED
}
