package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.PublishOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of the channels that publish to a leader. Handles their requests, and responds to each once the events
 * that it depends on are committed. Owned by one {@link LeaderCore}.
 */
final class PublisherSessions {
    private final LeaderLog log;
    private final ReplicaState state;
    private final InSyncSet inSync;
    private final DeadLetterSources deadLetterSources;
    private final PublishDeduplicator deduplicator;
    private final LeaderOutput output;
    private final ProtocolRules rules;
    private final PendingConfirms awaitingReceipt = new PendingConfirms();
    private final PendingConfirms awaitingFsync = new PendingConfirms();
    private final Map<ChannelKey, OriginChannel> channels = new HashMap<>();
    private @Nullable OriginChannel cachedChannel;

    PublisherSessions(
            LeaderLog log,
            InSyncSet inSync,
            DeadLetterSources deadLetterSources,
            Handover handover,
            LeaderOutput output,
            ProtocolRules rules) {
        this.log = log;
        this.state = log.state();
        this.inSync = inSync;
        this.deadLetterSources = deadLetterSources;
        this.deduplicator = new PublishDeduplicator(log, output, handover.plannedSinceEpoch(), rules);
        this.output = output;
        this.rules = rules;
    }

    /** Handles a request that is addressed to this leader's epoch. */
    void handle(OriginMessage.ToLeader message) {
        if (message instanceof OriginMessage.Publish publish) {
            handlePublish(publish);
        } else if (message instanceof OriginMessage.Open open) {
            handleOpen(open);
        } else if (message instanceof OriginMessage.Settle settle) {
            handleSettle(settle);
        } else if (message instanceof OriginMessage.Close close) {
            handleClose(close);
        } else if (message instanceof OriginMessage.DeadLettersSettled settled
                && findChannel(settled.channel(), settled.session()) != null) {
            deadLetterSources.onDeadLettersSettled(settled);
        }
    }

    boolean hasPendingConfirms() {
        return !awaitingReceipt.isEmpty() || !awaitingFsync.isEmpty();
    }

    /** Confirms or nacks the requests whose events are committed, or on disk if they need to be. */
    void completeCommitted(boolean hasEnoughInSync, boolean isDelayingTransients) {
        PublishOutcome outcome = hasEnoughInSync ? PublishOutcome.CONFIRMED : PublishOutcome.TOO_FEW_REPLICAS;
        if (!isDelayingTransients) {
            awaitingReceipt.completeUpTo(log.committed(), outcome, output);
        }
        awaitingFsync.completeUpTo(log.durable(), outcome, output);
    }

    /** Rejects a request and ends its session, so that no later publish overtakes it. The sender will retry. */
    void refuse(OriginMessage.ToLeader message) {
        ChannelKey key = message.channel();
        OriginChannel channel = channels.get(key);
        if (channel != null && channel.session == message.session()) {
            channel.session = OriginChannel.NO_SESSION;
        }
        output.sendNotLeader(key, message.epoch(), message.session());
    }

    private void handleOpen(OriginMessage.Open open) {
        if (isFromEarlierBoot(open.channel())) {
            return;
        }
        if (open.source() != 0) {
            cachedChannel = null;
            if (rules.isEnabled(ProtocolRule.FORMER_SOURCES_ARE_REFUSED) && !deadLetterSources.admit(open, channels)) {
                return;
            }
        }
        OriginChannel channel = channels.computeIfAbsent(open.channel(), OriginChannel::new);
        if (open.session() > channel.session) {
            channel.session = open.session();
            channel.lastNumber = 0;
            channel.lastRefusedNumber = 0;
            channel.source = open.source();
            channel.sourceEpoch = open.sourceEpoch();
        }
    }

    private @Nullable OriginChannel findChannel(ChannelKey key, long session) {
        OriginChannel channel = cachedChannel;
        if (channel == null || !channel.key.equals(key)) {
            channel = channels.get(key);
            cachedChannel = channel;
        }
        if (!rules.isEnabled(ProtocolRule.PUBLISH_NEEDS_SESSION)) {
            channel = channels.computeIfAbsent(key, OriginChannel::new);
            channel.session = session;
        }
        return channel != null && channel.session == session ? channel : null;
    }

    private void handlePublish(OriginMessage.Publish publish) {
        ChannelKey key = publish.channel();
        OriginChannel channel = findChannel(key, publish.session());
        if (channel == null) {
            refuse(publish);
            return;
        }
        long number = publish.number();
        long previousNumber = channel.lastNumber;
        channel.lastNumber = number;
        MessageId awaitedEvent = deduplicator.process(publish, channel);
        // A duplicate's confirm also vouches for its original, which may be persistent even if the duplicate is not.
        boolean needsFsync = state.isDurable() && (publish.message().isPersistent() || deduplicator.wasDroppedForKey());
        if (awaitedEvent == null) {
            channel.lastRefusedNumber = key.isOrdered() ? number : 0;
            output.sendResult(key, number, number, deduplicator.refusal());
        } else if (needsFsync && rules.isEnabled(ProtocolRule.PERSISTENT_WAITS_FOR_DISK)) {
            awaitingFsync.add(awaitedEvent, channel, number, previousNumber);
        } else {
            awaitingReceipt.add(awaitedEvent, channel, number, previousNumber);
        }
    }

    /** Settles the messages that a transaction has acked. */
    private void handleSettle(OriginMessage.Settle settle) {
        OriginChannel channel = findChannel(settle.channel(), settle.session());
        if (channel == null) {
            refuse(settle);
            return;
        }
        long previousNumber = channel.lastNumber;
        channel.lastNumber = settle.number();
        boolean isKnown = canConfirmAcks(settle.ids());
        output.settle(settle.ids(), channel.key.ackOutcome());
        if (!isKnown && rules.isEnabled(ProtocolRule.TX_ACKS_OF_UNKNOWN_ARE_REFUSED)) {
            output.sendResult(channel.key, settle.number(), settle.number(), PublishOutcome.UNKNOWN);
        } else if (rules.isEnabled(ProtocolRule.TX_ACKS_WAIT_FOR_DISK)) {
            awaitingFsync.add(state.end(), channel, settle.number(), previousNumber);
        } else {
            output.sendResult(channel.key, settle.number(), settle.number(), PublishOutcome.CONFIRMED);
        }
    }

    /**
     * Returns whether a transaction's acks for these message ids may be confirmed. That is safe for ids from this
     * leader's own log, which are settled by now. Any other id may belong to an uncommitted publish, which would be
     * resent, so that the acked message would return under another id.
     */
    private boolean canConfirmAcks(IdRangeSet ids) {
        boolean[] isSafe = {
            ids.minus(state.knownIds()).isEmpty()
                    && ids.intersection(state.dedupe().duplicateIds()).isEmpty()
        };
        ids.forEachRange((fromEpoch, fromIndex, toEpoch, toIndex) -> {
            MessageId from = new MessageId(
                    fromEpoch, Math.max(fromIndex, state.epochEnds().lastIndex(fromEpoch) + 1));
            MessageId to = new MessageId(toEpoch, toIndex);
            if (from.compareTo(to) <= 0) {
                isSafe[0] &= IdRangeSet.range(from, to)
                        .minus(state.liveIds(from, to))
                        .isEmpty();
            }
        });
        return isSafe[0];
    }

    private void handleClose(OriginMessage.Close close) {
        OriginChannel channel = findChannel(close.channel(), close.session());
        if (channel == null) {
            refuse(close);
            return;
        }
        DedupeChannel table = state.dedupe().channel(close.channel());
        if (table != null && !table.isClosed) {
            log.appendEvent(new ReplicaRecord.ChannelClosed(log.nextId(), close.channel(), false));
        }
        awaitingReceipt.add(state.end(), channel, close.number(), channel.lastNumber);
        channel.lastNumber = close.number();
        channels.remove(channel.key);
        cachedChannel = null;
    }

    /** Closes the channels of nodes that have restarted, since their publishes will never be resent. */
    void closeStaleChannels() {
        channels.keySet().removeIf(this::isFromEarlierBoot);
        cachedChannel = null;
        List<ChannelKey> stale = new ArrayList<>();
        state.dedupe().forEachOpenChannel(key -> {
            if (isFromEarlierBoot(key)) {
                stale.add(key);
            }
        });
        stale.forEach(key -> log.appendEvent(new ReplicaRecord.ChannelClosed(log.nextId(), key, true)));
    }

    private boolean isFromEarlierBoot(ChannelKey key) {
        return inSync.placement().boots().getOrDefault(key.node(), 0L) > key.boot();
    }
}
