package io.leveret.node.cluster.origin;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.core.Claim;
import io.leveret.node.broker.queue.core.UnsettledDeliveries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The message ids of one subscription's deliveries, on its client's node. A transaction acks by these ids, and the
 * subscription's {@link Claim} names them. Acks, rejections and counted requeues are retained until the leader has
 * replicated them.
 *
 * <p>Deterministic. Owned by the subscriber's executor. Holds an entry per unsettled delivery, and at most twice
 * {@link Claim#MAX_DELIVERIES} settled ones.
 */
final class DeliveryTracker {
    /** The number of retained settlements at which the leader is asked whether it has replicated them. */
    static final int REPORT_THRESHOLD = 256;

    private final UnsettledDeliveries held = new UnsettledDeliveries();

    /** The requeue counts of the held deliveries, by number. Omits the count 0. */
    private final TreeMap<Long, Long> requeueCounts = new TreeMap<>();

    private boolean isCounted;
    private long lastNumberWithId;
    private boolean isClaimable;
    private boolean isActive;

    /** The settlements since ids were requested, which the response may not reflect. Null without a request. */
    private @Nullable List<SettledRange> settledDuringRequest;

    private final IdRangeSetBuilder recentAcks = new IdRangeSetBuilder();
    private final IdRangeSetBuilder recentRejections = new IdRangeSetBuilder();
    private final Map<MessageId, Claim.Requeue> recentRequeues = new TreeMap<>();
    private int recentCount;

    /** The settlements that precede the last request for a report, or the last claim. */
    private IdRangeSet olderAcks = new IdRangeSet();

    private IdRangeSet olderRejections = new IdRangeSet();
    private final Map<MessageId, Claim.Requeue> olderRequeues = new TreeMap<>();
    private boolean isReportPending;

    private record SettledRange(
            long from, long to, @Nullable Settlement settlement) {}

    /** Called when a leader has announced that the next one accepts claims. */
    void onClaimable(boolean isSingleActive) {
        isClaimable = true;
        isActive = isSingleActive;
    }

    boolean isClaimable() {
        return isClaimable;
    }

    void onIdsRequested() {
        settledDuringRequest = new ArrayList<>(0);
    }

    void onMessageId(long number, long epoch, long index, long requeueCount) {
        if (number > lastNumberWithId) {
            lastNumberWithId = number;
            held.add(number, epoch, index);
            isCounted = requeueCount != QueueSettings.NOT_COUNTED;
            if (requeueCount > 0) {
                requeueCounts.put(number, requeueCount);
            }
        }
    }

    /** Called when the requested ids have arrived, or no longer can. */
    void onIdsReceived() {
        List<SettledRange> settled = settledDuringRequest;
        settledDuringRequest = null;
        if (settled != null) {
            settled.forEach(range -> settle(range.from, range.to, range.settlement));
        }
    }

    /** Called when a session ends. An id precedes its delivery, whose number the next session would use again. */
    void onSessionEnded(long lastDeliveryNumber) {
        onIdsReceived();
        held.removeAfter(lastDeliveryNumber);
        requeueCounts.tailMap(lastDeliveryNumber, false).clear();
        lastNumberWithId = Math.min(lastNumberWithId, lastDeliveryNumber);
        isReportPending = false;
    }

    int collectIds(long from, long to, IdRangeSetBuilder builder) {
        return held.collectIds(from, to, builder);
    }

    /** @param settlement null for deliveries that never reached the client */
    void settle(long from, long to, @Nullable Settlement settlement) {
        if (settledDuringRequest != null) {
            settledDuringRequest.add(new SettledRange(from, to, settlement));
        }
        if (isClaimable && settlement != null && recentCount < Claim.MAX_DELIVERIES) {
            retain(from, to, settlement);
        }
        held.settle(from, to);
        if (!requeueCounts.isEmpty() && from <= to) {
            requeueCounts.subMap(from, true, to, true).clear();
        }
    }

    /** Skips a requeue that is not counted, because the next leader requeues whatever is not claimed. */
    private void retain(long from, long to, Settlement settlement) {
        if (!settlement.isRequeue()) {
            recentCount += held.collectIds(from, to, settlement == Settlement.ACK ? recentAcks : recentRejections);
        } else if (isCounted && settlement != Settlement.RELEASE) {
            held.forEach(from, to, (number, epoch, index) -> {
                MessageId id = new MessageId(epoch, index);
                if (recentCount < Claim.MAX_DELIVERIES) {
                    recentCount++;
                    long count = requeueCounts.getOrDefault(number, 0L) + 1;
                    recentRequeues.put(id, new Claim.Requeue(id, count, settlement));
                }
            });
        }
    }

    /** Returns whether the caller must now request a report from the leader. */
    boolean tryStartReport(boolean ignoreThreshold) {
        if (isReportPending || (recentCount < REPORT_THRESHOLD && !ignoreThreshold)) {
            return false;
        }
        isReportPending = true;
        moveRecentToOlder();
        return true;
    }

    /** Called with the leader's report that the settlements before the request are replicated. */
    void onSettlementsDurable() {
        isReportPending = false;
        clearOlder();
    }

    private void clearOlder() {
        olderAcks = new IdRangeSet();
        olderRejections = new IdRangeSet();
        olderRequeues.clear();
    }

    private void moveRecentToOlder() {
        if (olderAcks.size() + olderRejections.size() + olderRequeues.size() + recentCount > Claim.MAX_DELIVERIES) {
            clearOlder();
        }
        olderAcks.addAll(recentAcks.build());
        olderRejections.addAll(recentRejections.build());
        olderRequeues.putAll(recentRequeues);
        recentRequeues.clear();
        recentCount = 0;
    }

    /** Whether any settlements may not be replicated yet. */
    boolean hasRetained() {
        return recentCount > 0 || !olderAcks.isEmpty() || !olderRejections.isEmpty() || !olderRequeues.isEmpty();
    }

    /** Whether a claim would name any message. */
    boolean hasClaimedMessages() {
        return isClaimable && (held.count() > 0 || hasRetained());
    }

    /** Returns the claim for a new session, or null if no leader has offered claims. */
    @Nullable
    Claim claim(long lastDeliveryNumber) {
        if (!isClaimable) {
            return null;
        }
        moveRecentToOlder();
        return new Claim(
                lastDeliveryNumber,
                isActive,
                held.copyOldest(Claim.MAX_DELIVERIES),
                olderAcks.copy(),
                olderRejections.copy(),
                List.copyOf(olderRequeues.values()));
    }
}
