package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import java.util.HashMap;
import java.util.Map;

/**
 * Fences the source queues that dead-letter into one target queue. For each source, the target's leader records the
 * highest epoch that has opened a session, and rejects lower ones. Otherwise a deposed source leader could resend dead
 * letters that its successor has already settled, and that the target no longer deduplicates.
 *
 * <p>A new target leader may start with an empty table: a node applies metadata in order, so it sees that a source's
 * leader was replaced before it sees the new target leader. Holds one entry per source queue. Owned by the queue's
 * executor.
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

    /** Opens a session for a source queue's leader, fencing older epochs. Returns false if a newer epoch was seen. */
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

    int count() {
        return epochsBySource.size();
    }

    /** Removes the deduplication entries of dead letters that their source queue has settled and will not resend. */
    void onDeadLettersSettled(OriginMessage.DeadLettersSettled settled) {
        if (log.state().dedupe().deadLetterSources().contains(settled.source())) {
            log.appendEvent(new ReplicaRecord.DeadLettersSettled(
                    log.nextId(), settled.source(), settled.floor(), settled.deadLetters()));
        }
    }

    /** Removes the state of deleted source queues, whose dead letters can no longer be resent. */
    void removeDeletedSources() {
        epochsBySource.keySet().removeIf(output::isDeleted);
        for (long source : log.state().dedupe().deadLetterSources()) {
            if (output.isDeleted(source)) {
                log.appendEvent(new ReplicaRecord.DeadLettersSettled(log.nextId(), source, MAX_ID, new IdRangeSet()));
            }
        }
    }

    /** Resets the progress of backup restores, so that a restore that resumes after a purge starts from scratch. */
    void resetRestores() {
        for (long source : RestorePublishIds.sources(log.state())) {
            log.appendEvent(new ReplicaRecord.DeadLettersSettled(log.nextId(), source, MAX_ID, new IdRangeSet()));
        }
    }
}
