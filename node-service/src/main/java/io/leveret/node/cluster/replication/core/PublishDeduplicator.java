package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.PublishOutcome;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a publish that reaches the leader is new, repeats an accepted one, or must be rejected. See
 * docs/internals/replication.md, "Copies of a publish". Owned by the queue's executor.
 */
final class PublishDeduplicator {
    private final LeaderLog log;
    private final ReplicaState state;
    private final LeaderOutput output;
    private final ProtocolRules rules;
    private final long plannedSinceEpoch;
    private boolean wasDroppedForKey;
    private PublishOutcome refusal = PublishOutcome.UNKNOWN;

    /** @param plannedSinceEpoch see {@link Handover#plannedSinceEpoch()} */
    PublishDeduplicator(LeaderLog log, LeaderOutput output, long plannedSinceEpoch, ProtocolRules rules) {
        this.log = log;
        this.state = log.state();
        this.output = output;
        this.rules = rules;
        this.plannedSinceEpoch = plannedSinceEpoch;
    }

    /** Whether the last {@link #process} dropped its publish for a known key. */
    boolean wasDroppedForKey() {
        return wasDroppedForKey;
    }

    /** Returns why the last {@link #process} rejected its publish. */
    PublishOutcome refusal() {
        return refusal;
    }

    /** Returns the event that must be committed before the publish is confirmed, or null if it is rejected. */
    @Nullable
    MessageId process(OriginMessage.Publish publish, OriginChannel channel) {
        wasDroppedForKey = false;
        refusal = PublishOutcome.UNKNOWN;
        ChannelKey key = publish.channel();
        long number = publish.number();
        PublishId deadLetterId = publish.message().publishId();
        if (deadLetterId != null) {
            return handleDeadLetter(publish, deadLetterId, channel);
        }
        PublishId publishId = new PublishId(key.node(), key.boot(), key.channel(), number);
        DedupeChannel table = state.dedupe().channel(key);
        if (table != null && (number <= table.highestNumber || table.contains(number))) {
            return handleResend(publish, publishId, table);
        }
        return hasKnownKey(publish) ? dropForKey(publish, publishId) : accept(publish, publishId);
    }

    private boolean hasKnownKey(OriginMessage.Publish publish) {
        return publish.channel().isDeduplicated() && output.deduplicate(publish.message());
    }

    /** Drops a publish with a known key. Returns the event that it waits for, until which its original may be undone. */
    private MessageId dropForKey(OriginMessage.Publish publish, PublishId publishId) {
        wasDroppedForKey = true;
        if (publish.firstEpoch() != 0
                && publish.firstEpoch() < log.epoch()
                && state.dedupe().resentId(publishId) == null) {
            // An earlier leader may have accepted it, and its replica may return after the key has left the window.
            log.appendEvent(new ReplicaRecord.Resent(log.nextId(), publishId, DedupeTables.DROPPED_FOR_KEY));
        }
        return rules.isEnabled(ProtocolRule.KNOWN_KEY_WAITS_FOR_COMMIT) ? state.end() : MessageId.ZERO;
    }

    /**
     * Handles a publish whose number is not above the highest one accepted from its channel. If the leader has accepted
     * it before, it is confirmed once the whole log is committed. Otherwise the first attempt was rejected or lost, and
     * the resend is rejected too: accepting it would reorder messages, and confirming it would lose it.
     */
    private @Nullable MessageId handleResend(OriginMessage.Publish publish, PublishId publishId, DedupeChannel table) {
        MessageId acceptedId = state.originalId(publishId);
        if (acceptedId != null) {
            return acceptDuplicate(publish, publishId, acceptedId);
        }
        if (rules.isEnabled(ProtocolRule.UNKNOWN_LOW_NUMBER_IS_REFUSED)) {
            // A publish that was dropped for its key has no entry.
            return hasKnownKey(publish) ? dropForKey(publish, publishId) : null;
        }
        table.remove(publish.number());
        return accept(publish, publishId);
    }

    /**
     * Accepts a new message, and flags it as resent if a failed leader may have delivered it. That is impossible if the
     * first attempt is not older than {@link Handover#plannedSinceEpoch()}.
     */
    private @Nullable MessageId accept(OriginMessage.Publish publish, PublishId publishId) {
        long firstEpoch = publish.firstEpoch();
        boolean skipCheck = plannedSinceEpoch < log.epoch() && !rules.isEnabled(ProtocolRule.ORDER_SINCE_FIRST_SENDING);
        // A refused publish has no deduplication entry, although it may have become a dead letter.
        boolean isResent =
                firstEpoch != 0 && ((firstEpoch < plannedSinceEpoch && !skipCheck) || output.storesRefusedPublishes());
        MessageId id = enqueue(publish.message().withPublishId(publishId), publishId, publish.floor(), isResent);
        if (id != null
                && firstEpoch != 0
                && firstEpoch < log.epoch()
                && !isResent
                && rules.isEnabled(ProtocolRule.RESENT_IS_REMEMBERED)) {
            // An earlier leader may have cancelled its handover and accepted this publish, with both events lost.
            log.appendEvent(new ReplicaRecord.Resent(log.nextId(), publishId, id));
        }
        return id;
    }

    private @Nullable MessageId enqueue(Message message, PublishId publishId, long floor, boolean isResent) {
        MessageId id = output.accept(message, publishId, floor, isResent);
        if (id == null) {
            refusal = output.explainRefusal(message);
        }
        return id;
    }

    private MessageId acceptDuplicate(OriginMessage.Publish publish, PublishId publishId, MessageId acceptedId) {
        if (publish.firstEpoch() != 0
                && state.dedupe().resentId(publishId) == null
                && rules.isEnabled(ProtocolRule.RESENT_IS_REMEMBERED)) {
            log.appendEvent(new ReplicaRecord.Resent(log.nextId(), publishId, acceptedId));
        }
        return rules.isEnabled(ProtocolRule.DUPLICATE_WAITS_FOR_COMMIT) ? state.end() : MessageId.ZERO;
    }

    /**
     * Handles a dead letter. Their ids arrive in any order, so one that this replica has not seen is new. It is flagged
     * as resent if an earlier leader of the source queue may have sent it, because an earlier leader of this queue may
     * then have delivered it.
     */
    private @Nullable MessageId handleDeadLetter(
            OriginMessage.Publish publish, PublishId deadLetterId, OriginChannel channel) {
        boolean isInherited = deadLetterId.channel() < channel.sourceEpoch
                && rules.isEnabled(ProtocolRule.INHERITED_DEAD_LETTERS_ARE_FLAGGED);
        MessageId acceptedId = rules.isEnabled(ProtocolRule.DEAD_LETTERS_ARE_KNOWN_BY_SOURCE)
                ? state.dedupe().acceptedId(deadLetterId)
                : null;
        if (acceptedId != null && state.hasOrConsumed(acceptedId)) {
            return acceptDuplicate(publish, deadLetterId, acceptedId);
        } else if (channel.lastRefusedNumber != 0 && publish.floor() <= channel.lastRefusedNumber) {
            refusal = PublishOutcome.OUT_OF_ORDER; // the floor shows that the origin may not have known of the refusal
            return null;
        }
        return enqueue(publish.message(), deadLetterId, 0, publish.firstEpoch() != 0 || isInherited);
    }
}
