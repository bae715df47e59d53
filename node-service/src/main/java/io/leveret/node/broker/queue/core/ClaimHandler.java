package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.queue.DuplicateSettings.Claims;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.core.ServingState.Reason;

/**
 * The leader's side of claims, by which consumers keep their unacked messages in a leader change. See
 * docs/internals/replication.md, "Claims".
 *
 * <p>A claim takes no unacked message. It is therefore safe at any time: if a message has gone to another
 * consumer meanwhile, the claimant's settlement of it is ignored. Owned by the queue's executor.
 */
final class ClaimHandler {
    private final LiveMessages live;
    private final ServingState serving;
    private final ReadySet readySet;
    private final ConsumerRegistry consumers;
    private final SettlementHandler settlements;
    private final boolean isPlanned;
    private final boolean hasDeliveredMessages;
    private final long deliveredCount;
    private Claims mode = Claims.NEVER;

    ClaimHandler(
            LeaderDependencies deps, ReadySet readySet, ConsumerRegistry consumers, SettlementHandler settlements) {
        this.live = deps.state().live();
        this.serving = deps.serving();
        this.readySet = readySet;
        this.consumers = consumers;
        this.settlements = settlements;
        this.isPlanned = deps.inheritance().isPlanned();
        IdRangeSet deliveredIds = deps.inheritance().deliveredIds();
        this.hasDeliveredMessages = deliveredIds == null ? live.count() > 0 : !deliveredIds.isEmpty();
        this.deliveredCount = deliveredIds == null ? 0 : readySet.countClaimable(deliveredIds);
    }

    void configure(Claims newMode) {
        boolean isEnabled = newMode == Claims.ALWAYS && mode != Claims.ALWAYS;
        mode = newMode;
        if (isEnabled) {
            offerToAll();
        }
    }

    private boolean acceptsClaims() {
        return mode == Claims.ALWAYS || (mode == Claims.AFTER_MOVES && isPlanned);
    }

    /**
     * Starts to wait for claims if there can be any, and returns whether it does. A queue that is too long also waits,
     * because its consumers may have credit for the excess.
     */
    boolean startWaiting(boolean isTooLong) {
        serving.set(
                Reason.CLAIMS, isTooLong || (acceptsClaims() && (hasDeliveredMessages || consumers.isSingleActive())));
        return isWaiting();
    }

    boolean isWaiting() {
        return serving.has(Reason.CLAIMS);
    }

    /** Returns about how many of the ready messages consumers will claim. */
    long expectedCount() {
        return isWaiting()
                ? Math.max(0, deliveredCount - (live.count() - live.readyCount() - live.deadLetterCount()))
                : 0;
    }

    /** Gives a new subscription what it claims. */
    void apply(SubscriptionState subscription, Claim claim) {
        subscription.continueFrom(claim.lastNumber());
        if (!acceptsClaims()) {
            return;
        }

        claim.requeued().forEach(requeue -> settlements.repeat(requeue, subscription.options()));
        settle(claim.acked(), Settlement.ACK, subscription.options());
        settle(claim.rejected(), Settlement.REJECT, subscription.options());
        UnsettledDeliveries held = claim.held();
        for (int slot = held.slotOf(1); slot < held.end(); slot++) {
            if (held.isUnsettled(slot) && readySet.take(held.epoch(slot), held.index(slot))) {
                subscription.deliveries().add(held.number(slot), held.epoch(slot), held.index(slot));
            }
        }
        // After the wait, the consumer that is now active may already have messages.
        if (claim.isActive() && isWaiting()) {
            consumers.makeActive(subscription);
        }
    }

    private void settle(IdRangeSet ids, Settlement settlement, SubscriptionOptions options) {
        IdRangeSet present = live.filterPresent(ids);
        for (int range = 0; range < present.rangeCount(); range++) {
            long epoch = present.epoch(range);
            for (long index = present.firstIndex(range); index <= present.lastIndex(range); index++) {
                if (readySet.take(epoch, index)) {
                    settlements.settle(epoch, index, settlement, options);
                }
            }
        }
    }

    void onSubscribed(SubscriptionState subscription) {
        if (mode == Claims.ALWAYS) {
            subscription.offerClaims();
        }
    }

    /** Asks the consumers' nodes to prepare their claims for a planned move. */
    void prepareMove() {
        if (mode != Claims.NEVER) {
            offerToAll();
        }
    }

    private void offerToAll() {
        consumers.subscriptions().forEach(SubscriptionState::offerClaims);
    }

    /** Whether the next leader will get a claim for every unacked delivery. */
    boolean isReadyToMove() {
        return mode != Claims.NEVER
                && consumers.subscriptions().stream()
                        .allMatch(subscription -> subscription.isReadyToMove() || subscription.unsettledCount() == 0);
    }
}
