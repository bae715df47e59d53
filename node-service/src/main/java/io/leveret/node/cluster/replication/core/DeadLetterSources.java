package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import java.util.HashMap;
import java.util.Map;

/**
 * The dead-letter sources of a target. For each source the target's leader remembers the highest epoch that has opened
 * a session, and refuses lower ones. A replaced leader of the source might still send dead letters that its successor
 * has sent and settled, and that the target was told to forget.
 *
 * <p>A new leader of the target begins with an empty table. That is safe, because a node applies metadata in order: it
 * learns that a leader of the source was replaced before it learns of the new leader of the target. Owned by the
 * queue's executor. Bound: one entry for each source that exists.
 */
final class DeadLetterSources {
    private static final MessageId MAX_ID = new MessageId(Long.MAX_VALUE, 0);

    private final LeaderLog log;
    private final LeaderOutput output;
    private final Map<Long, Long> epochsBySource = new HashMap<>();

    DeadLetterSources(LeaderLog log, LeaderOutput output) {
        this.log = log;
        this.output = output;
    }

    /**
     * A leader of a source opens a session. This ends the sessions of earlier leaders of the source.
     *
     * @return false if a later leader of the source has opened one before
     */
    boolean admit(OriginMessage.Open open, Map<ChannelKey, OriginChannel> channels) {
        Long highestEpoch = epochsBySource.get(open.source());
        if (highestEpoch != null && highestEpoch > open.sourceEpoch()) {
            return false;
        }
        if (highestEpoch == null || highestEpoch < open.sourceEpoch()) {
            epochsBySource.put(open.source(), open.sourceEpoch());
            channels.values()
                    .removeIf(channel -> channel.source == open.source() && channel.sourceEpoch < open.sourceEpoch());
        }
        return true;
    }

    /** How many sources are remembered. */
    int count() {
        return epochsBySource.size();
    }

    /** Forgets dead letters that have left their source for good. */
    void onDeadLettersSettled(OriginMessage.DeadLettersSettled settled) {
        if (log.state().dedupeTables().deadLetterSources().contains(settled.source())) {
            log.appendEvent(new ReplicaRecord.DeadLettersSettled(
                    log.nextId(), settled.source(), settled.floor(), settled.deadLetters()));
        }
    }

    /** Forgets queues that were deleted: nobody sends their dead letters again. */
    void removeDeletedSources() {
        epochsBySource.keySet().removeIf(output::isDeleted);
        for (long source : log.state().dedupeTables().deadLetterSources()) {
            if (output.isDeleted(source)) {
                log.appendEvent(new ReplicaRecord.DeadLettersSettled(log.nextId(), source, MAX_ID, new IdRangeSet()));
            }
        }
    }

    /** After a purge, a restore that is resumed begins this queue again. */
    void resetRestores() {
        for (long source : RestorePublishIds.sources(log.state())) {
            log.appendEvent(new ReplicaRecord.DeadLettersSettled(log.nextId(), source, MAX_ID, new IdRangeSet()));
        }
    }
}
