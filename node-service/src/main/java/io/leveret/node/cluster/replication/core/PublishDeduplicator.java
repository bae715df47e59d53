package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a publish that reaches the leader is new, a copy of an accepted one, or must be refused. See
 * docs/internals/replication.md, "Copies of a publish". Owned by the queue's executor.
 */
final class PublishDeduplicator {
    private final LeaderLog log;
    private final ReplicaState state;
    private final LeaderOutput output;
    private final ProtocolRules rules;
    private final long orderlySince;

    /** @param orderlySince see {@link Handover#orderlySince()} */
    PublishDeduplicator(LeaderLog log, LeaderOutput output, long orderlySince, ProtocolRules rules) {
        this.log = log;
        this.state = log.state();
        this.output = output;
        this.rules = rules;
        this.orderlySince = orderlySince;
    }

    /** @return the event that must be committed before the publish is confirmed; null if the publish is refused */
    @Nullable
    MessageId take(OriginMessage.Publish publish, OriginChannel channel) {
        ChannelKey key = publish.channel();
        long number = publish.number();
        PublishId deadLetter = publish.message().origin();
        if (deadLetter != null) {
            return deadLetter(publish, deadLetter, channel);
        }
        PublishId origin = new PublishId(key.node(), key.boot(), key.channel(), number);
        DedupeChannel table = state.dedupe().channel(key);
        if (table != null && (number <= table.highest || table.contains(number))) {
            return secondCopy(publish, origin, table);
        }
        return accept(publish, origin);
    }

    /**
     * Handles a number that is not above the highest of its channel. If the replica knows the message, the publish is a
     * copy, and is confirmed when everything that this leader holds is committed. Otherwise the first copy was refused
     * or lost. To accept this one now would change the order, and to confirm it would lose it.
     */
    private @Nullable MessageId secondCopy(OriginMessage.Publish publish, PublishId origin, DedupeChannel table) {
        MessageId held = table.get(publish.number());
        if (held != null && (state.known().contains(held) || !rules.has(ProtocolRule.DEDUPE_COUNTS_KNOWN_ONLY))) {
            return held(publish, origin, held);
        }
        if (rules.has(ProtocolRule.UNKNOWN_LOW_NUMBER_IS_REFUSED)) {
            return null;
        }
        table.remove(publish.number());
        return accept(publish, origin);
    }

    /**
     * Accepts a new message. It is marked as resent if a lost leader may have delivered it. That cannot be if every
     * leader since its first sending gave way in a planned move, because everything that they accepted is here.
     */
    private @Nullable MessageId accept(OriginMessage.Publish publish, PublishId origin) {
        long first = publish.firstEpoch();
        boolean isTrusting = orderlySince < log.epoch() && !rules.has(ProtocolRule.ORDER_SINCE_FIRST_SENDING);
        boolean isResent = first != 0 && first < orderlySince && !isTrusting;
        MessageId id = output.accept(publish.message().withOrigin(origin), origin, publish.floor(), isResent);
        if (id != null
                && first != 0
                && first < log.epoch()
                && !isResent
                && rules.has(ProtocolRule.RESENT_IS_REMEMBERED)) {
            // A leader that took its announcement back without being heard may have accepted the publish, too.
            log.put(new ReplicaRecord.Resent(log.nextId(), origin, id));
        }
        return id;
    }

    private MessageId held(OriginMessage.Publish publish, PublishId origin, MessageId held) {
        if (publish.firstEpoch() != 0
                && state.dedupe().resent(origin) == null
                && rules.has(ProtocolRule.RESENT_IS_REMEMBERED)) {
            log.put(new ReplicaRecord.Resent(log.nextId(), origin, held));
        }
        return rules.has(ProtocolRule.DUPLICATE_WAITS_FOR_COMMIT) ? state.end() : MessageId.ZERO;
    }

    /**
     * Handles a dead letter. Dead letters come in any order, so one that the replica does not know is accepted, even if
     * it was here before and got lost. It is marked as resent if an earlier leader of its source may have sent it: an
     * earlier leader of this queue may have delivered it.
     */
    private @Nullable MessageId deadLetter(OriginMessage.Publish publish, PublishId deadLetter, OriginChannel channel) {
        boolean isInherited = deadLetter.channel() < channel.sourceEpoch
                && rules.has(ProtocolRule.INHERITED_DEAD_LETTERS_ARE_FLAGGED);
        MessageId held = rules.has(ProtocolRule.DEAD_LETTERS_ARE_KNOWN_BY_SOURCE)
                ? state.dedupe().held(deadLetter)
                : null;
        return held != null && state.known().contains(held)
                ? held(publish, deadLetter, held)
                : output.accept(publish.message(), deadLetter, 0, publish.firstEpoch() != 0 || isInherited);
    }
}
