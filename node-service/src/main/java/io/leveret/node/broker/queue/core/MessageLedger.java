package io.leveret.node.broker.queue.core;

import io.leveret.model.definition.PolicyKey;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.MessageOutcome;
import io.leveret.model.view.QueueOutcomes;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.diagnosis.RecentDiscards;
import io.leveret.node.broker.discard.DiscardMeter;
import io.leveret.node.broker.discard.OutcomeRecorder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.runtime.Cancellable;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts how messages enter and leave a queue under one leader, and samples those that it discards. The counters
 * are not replicated, so each leader starts from the length that it finds. Owned by the queue's executor. Counters and meters
 * are allocated on first use, and the meters are released once they have nothing to report.
 */
public final class MessageLedger {
    private static final MessageOutcome[] OUTCOMES = MessageOutcome.values();
    private static final long[] NO_COUNTS = {};
    private static final long RELEASE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final LeaderDependencies deps;
    private final long sinceMillis;
    private final long initialCount;
    private QueueSettings settings;
    private @Nullable OutcomeRecorder recorder;
    private boolean isSinceCreation;
    private boolean isCopy;
    private long receivedCount;
    private long recoveredCount;
    private boolean hasAppliedOwnTtl;
    private boolean hasAppliedQueueTtl;

    /** A bit for the ordinal of each outcome that has occurred. Only these have an element in {@link #counts}. */
    private int countedOutcomes;

    private long[] counts = NO_COUNTS;

    /** The delivered dead letters, by the ordinal of the outcome that each would have had as a discard. */
    private long[] deadLetterCounts = NO_COUNTS;

    private List<DiscardMeter> meters = List.of();
    private @Nullable Cancellable releaseTimer;

    MessageLedger(LeaderDependencies deps, QueueSettings settings) {
        this.deps = deps;
        this.settings = settings;
        this.sinceMillis = deps.clock().currentTimeMillis();
        this.initialCount = deps.state().live().count();
    }

    /** Starts sampling, and adding to the node's totals. Must be called before the leader starts. */
    public void attach(OutcomeRecorder newRecorder, boolean isNewQueue) {
        recorder = newRecorder;
        isSinceCreation = isNewQueue;
    }

    void configure(QueueSettings newSettings) {
        settings = newSettings;
    }

    /** Called while the queue is passive, and therefore misses what the active cluster discards. */
    public void markAsCopy() {
        isCopy = true;
    }

    /** Counts the messages that are deleted with the queue, which {@code lastImage} still defines. */
    void onQueueDeleted(MessageOutcome outcome, DefinitionsImage lastImage) {
        long count = deps.state().live().count();
        add(outcome, count);
        if (recorder != null && periodMillis() > 0) {
            meters.forEach(recorder::flush);
            // The messages of a requested deletion are recorded in the timeline.
            boolean isDiscard = outcome.category() == MessageOutcome.Category.DISCARDED;
            recorder.retainAfterDeletion(outcome, isDiscard ? count : 0, lastImage);
        }
    }

    void onReceived() {
        receivedCount++;
    }

    void onRecovered() {
        recoveredCount++;
    }

    /** Called when a new message gets a deadline, from its own TTL or else from the queue's. */
    void onTtlApplied(boolean isOwn) {
        hasAppliedOwnTtl |= isOwn;
        hasAppliedQueueTtl |= !isOwn;
    }

    /** Counts messages that the replication protocol has removed. Discarded ones can no longer be read for a sample. */
    public void onRemoved(MessageOutcome outcome, long count) {
        add(outcome, count);
        if (outcome.category() == MessageOutcome.Category.DISCARDED) {
            for (long i = 0; i < count; i++) {
                mark(meter(outcome));
            }
        }
    }

    /** Counts messages that have left the queue, or publishes that it has declined. */
    void add(MessageOutcome outcome, long count) {
        int slot = slotOf(outcome);
        if (!isCounted(outcome)) {
            countedOutcomes |= 1 << outcome.ordinal();
            counts = Arrays.copyOf(counts, counts.length + 1);
            System.arraycopy(counts, slot, counts, slot + 1, counts.length - slot - 1);
            counts[slot] = 0;
        }
        counts[slot] += count;
        if (recorder != null) {
            recorder.addToTotal(outcome, count);
        }
    }

    /** Counts the reason of a dead letter that its targets have confirmed. */
    void onDeadLettered(MessageOutcome reason) {
        if (reason.ordinal() >= deadLetterCounts.length) {
            deadLetterCounts = Arrays.copyOf(deadLetterCounts, reason.ordinal() + 1);
        }
        deadLetterCounts[reason.ordinal()]++;
    }

    private Map<String, Long> deadLettersByReason() {
        if (deadLetterCounts.length == 0) {
            return Map.of();
        }
        Map<String, Long> result = new LinkedHashMap<>();
        for (int i = 0; i < deadLetterCounts.length; i++) {
            if (deadLetterCounts[i] > 0) {
                result.put(OUTCOMES[i].word(), deadLetterCounts[i]);
            }
        }
        return result;
    }

    private boolean isCounted(MessageOutcome outcome) {
        return (countedOutcomes & (1 << outcome.ordinal())) != 0;
    }

    private int slotOf(MessageOutcome outcome) {
        return Integer.bitCount(countedOutcomes & ((1 << outcome.ordinal()) - 1));
    }

    /** Counts and samples a publish that the queue does not accept. */
    public void onDeclined(MessageOutcome reason, Message message) {
        add(reason, 1);
        DiscardMeter meter = meter(reason);
        if (mark(meter)) {
            sample(meter, message, responsibleKey(reason), null);
        }
    }

    /** Samples a message that is about to be discarded. It is counted when its removal is logged. */
    void beforeDiscard(long epoch, long index, MessageOutcome reason, @Nullable String target) {
        DiscardMeter meter = meter(reason);
        LiveMessage entry = mark(meter) ? deps.state().live().get(new MessageId(epoch, index)) : null;
        if (entry == null || recorder == null) {
            return;
        }
        PolicyKey key = responsibleKey(reason);
        if (entry.message() == null && recorder.tryAcquireRead(entry.bytes())) {
            deps.reader()
                    .read(
                            List.of(new BodyReader.Request(entry.id(), entry.position())),
                            messages -> sample(meter, messages.get(0), key, target));
        } else {
            sample(meter, entry.message(), key, target);
        }
    }

    /** Counts a discard, and returns whether to sample it. */
    private boolean mark(DiscardMeter meter) {
        boolean isSampled = meter.mark(now(), periodMillis());
        if (isSampled && recorder != null) {
            recorder.track(meter, periodMillis());
        }
        return isSampled;
    }

    private void sample(
            DiscardMeter meter, @Nullable Message message, @Nullable PolicyKey key, @Nullable String target) {
        if (recorder == null) {
            return;
        }
        DiscardCause cause;
        if (message == null && key == PolicyKey.MESSAGE_TTL && hasAppliedOwnTtl) {
            // If both kinds of TTL are in use, only the message could tell which one has ended.
            cause = hasAppliedQueueTtl ? null : DiscardCause.ofExpiration(null);
        } else {
            cause = key == null ? null : recorder.findCause(key, message);
        }
        meter.onSampled(recorder.sample(meter.reason(), message, cause, target));
        recorder.track(meter, periodMillis());
    }

    private @Nullable PolicyKey responsibleKey(MessageOutcome reason) {
        return switch (reason) {
            case EXPIRED -> PolicyKey.MESSAGE_TTL;
            case MAXLEN, REFUSED -> exceededLimit();
            case DELIVERY_LIMIT -> PolicyKey.DELIVERY_LIMIT;
            case DUPLICATE -> PolicyKey.MESSAGE_DEDUPLICATION;
            case REJECTED ->
                settings.hasDeadLetterExchange() ? PolicyKey.DEAD_LETTER_REASONS : PolicyKey.DEAD_LETTER_EXCHANGE;
            case CYCLE, TARGET_MISSING, TARGET_FULL -> settings.isDelayQueue() ? null : PolicyKey.DEAD_LETTER_EXCHANGE;
            default -> null;
        };
    }

    /** Returns the limit that one more message would exceed. The discarded message no longer counts as ready. */
    private PolicyKey exceededLimit() {
        LiveMessages live = deps.state().live();
        return settings.maxLengthBytes() == QueueSettings.UNLIMITED
                        || live.readyCount() + live.retryingCount() >= settings.maxLength()
                ? PolicyKey.MAX_LENGTH
                : PolicyKey.MAX_LENGTH_BYTES;
    }

    private DiscardMeter meter(MessageOutcome reason) {
        for (int i = 0; i < meters.size(); i++) {
            if (meters.get(i).reason() == reason) {
                return meters.get(i);
            }
        }
        DiscardMeter meter = new DiscardMeter(reason);
        meters = Stream.concat(meters.stream(), Stream.of(meter)).toList();
        scheduleRelease();
        return meter;
    }

    private void scheduleRelease() {
        if (releaseTimer == null && recorder != null) {
            releaseTimer = deps.executor().schedule(this::releaseMetersIfIdle, RELEASE_INTERVAL_NANOS);
        }
    }

    private void releaseMetersIfIdle() {
        releaseTimer = null;
        if (!recentDiscards().isEmpty()) {
            scheduleRelease();
        } else if (recorder != null) {
            meters = List.of();
            recorder.clearCache();
        }
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(deps.clock().nanoTime());
    }

    private long periodMillis() {
        return settings.diagnosisPeriodMillis();
    }

    /** Returns the reasons for discards and declined publishes in the last hour, most frequent first. */
    List<RecentDiscards> recentDiscards() {
        return meters.isEmpty()
                ? List.of()
                : meters.stream()
                        .map(meter -> meter.recent(now(), periodMillis()))
                        .filter(Objects::nonNull)
                        .sorted(Comparator.comparingLong(RecentDiscards::count).reversed())
                        .toList();
    }

    /** Returns the sampled discards, newest first. */
    public List<DiscardView> samples() {
        return recorder == null ? List.of() : recorder.samples();
    }

    /** Returns the counters without causes. A message whose removal has yet to be logged counts as being in the queue. */
    public QueueOutcomes outcomes() {
        return toOutcomes(Map.of());
    }

    /** Returns the counters with the latest known cause of each reason, from its meter or else from the samples. */
    public QueueOutcomes outcomesWithCauses() {
        Map<String, DiscardCause> causes = new TreeMap<>();
        for (DiscardView sample : samples()) {
            DiscardCause cause = sample.cause();
            if (cause != null) {
                causes.putIfAbsent(sample.reason(), cause.withoutMessageContent());
            }
        }
        for (DiscardMeter meter : meters) {
            DiscardCause cause = meter.cause();
            if (cause != null) {
                causes.put(meter.reason().word(), cause);
            }
        }
        return toOutcomes(causes);
    }

    private QueueOutcomes toOutcomes(Map<String, DiscardCause> causes) {
        return new QueueOutcomes(
                sinceMillis,
                isSinceCreation && !isCopy,
                isCopy,
                initialCount,
                receivedCount,
                recoveredCount,
                countsOf(MessageOutcome.Category.REMOVED),
                countsOf(MessageOutcome.Category.DISCARDED),
                deps.state().live().count(),
                countsOf(MessageOutcome.Category.DECLINED),
                causes,
                deadLettersByReason());
    }

    private Map<String, Long> countsOf(MessageOutcome.Category category) {
        if (countedOutcomes == 0) {
            return Map.of();
        }
        Map<String, Long> result = new LinkedHashMap<>();
        for (MessageOutcome outcome : OUTCOMES) {
            if (outcome.category() == category && isCounted(outcome) && counts[slotOf(outcome)] > 0) {
                result.put(outcome.word(), counts[slotOf(outcome)]);
            }
        }
        return result;
    }

    void close() {
        if (releaseTimer != null) {
            releaseTimer.cancel();
        }
        if (recorder != null) {
            meters.forEach(recorder::flush);
            recorder.close();
            recorder = null;
        }
    }
}
