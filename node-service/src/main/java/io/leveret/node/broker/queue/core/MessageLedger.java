package io.leveret.node.broker.queue.core;

import io.leveret.model.definition.PolicyKey;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.MessageOutcome;
import io.leveret.model.view.QueueOutcomes;
import io.leveret.node.broker.diagnosis.RecentDiscards;
import io.leveret.node.broker.discard.DiscardMeter;
import io.leveret.node.broker.discard.OutcomeRecorder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueSettings;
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
 * Counts how messages enter and leave a queue under one leader, and samples those that it discards. Nothing is
 * replicated, so each leader starts from the length that it finds. Owned by the queue's executor. Counters and meters
 * are allocated on first use.
 */
public final class MessageLedger {
    private static final MessageOutcome[] OUTCOMES = MessageOutcome.values();

    private final LeaderDependencies deps;
    private final long sinceMillis;
    private final long initialCount;
    private QueueSettings settings;
    private @Nullable OutcomeRecorder recorder;
    private boolean isSinceCreation;
    private long receivedCount;
    private long recoveredCount;
    private long @Nullable [] counts;
    private List<DiscardMeter> meters = List.of();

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

    void onReceived() {
        receivedCount++;
    }

    void onRecovered() {
        recoveredCount++;
    }

    /** Counts messages that have left the queue, or publishes that it has declined. */
    public void add(MessageOutcome outcome, long count) {
        if (counts == null) {
            counts = new long[OUTCOMES.length];
        }
        counts[outcome.ordinal()] += count;
        if (recorder != null) {
            recorder.addToTotal(outcome, count);
        }
    }

    /** Counts and samples a publish that the queue does not accept. */
    public void onDeclined(MessageOutcome reason, Message message) {
        add(reason, 1);
        DiscardMeter meter = meter(reason);
        if (meter.mark(now(), periodMillis())) {
            sample(meter, message, responsibleKey(reason), null);
        }
    }

    /** Samples a message that is about to be discarded. It is counted when its removal is logged. */
    void beforeDiscard(long epoch, long index, MessageOutcome reason, @Nullable String target) {
        DiscardMeter meter = meter(reason);
        LiveMessage entry =
                meter.mark(now(), periodMillis()) ? deps.state().live().get(new MessageId(epoch, index)) : null;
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

    private void sample(
            DiscardMeter meter, @Nullable Message message, @Nullable PolicyKey key, @Nullable String target) {
        if (recorder != null) {
            meter.onSampled(recorder.sample(meter.reason(), message, key, target));
        }
    }

    private @Nullable PolicyKey responsibleKey(MessageOutcome reason) {
        return switch (reason) {
            case EXPIRED -> PolicyKey.MESSAGE_TTL;
            case MAXLEN, REFUSED -> exceededLimit();
            case DELIVERY_LIMIT -> PolicyKey.DELIVERY_LIMIT;
            case DUPLICATE -> PolicyKey.MESSAGE_DEDUPLICATION;
            case REJECTED, CYCLE, TARGET_MISSING, TARGET_FULL ->
                settings.isDelayQueue() ? null : PolicyKey.DEAD_LETTER_EXCHANGE;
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
        return meter;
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

    /** Returns the counters. A message whose removal has yet to be logged counts as being in the queue. */
    public QueueOutcomes outcomes() {
        Map<String, DiscardCause> causes = meters.isEmpty() ? Map.of() : new TreeMap<>();
        for (DiscardMeter meter : meters) {
            DiscardCause cause = meter.cause();
            if (cause != null) {
                causes.put(meter.reason().word(), cause);
            }
        }
        return new QueueOutcomes(
                sinceMillis,
                isSinceCreation,
                initialCount,
                receivedCount,
                recoveredCount,
                countsOf(MessageOutcome.Category.REMOVED),
                countsOf(MessageOutcome.Category.DISCARDED),
                deps.state().live().count(),
                countsOf(MessageOutcome.Category.DECLINED),
                causes);
    }

    private Map<String, Long> countsOf(MessageOutcome.Category category) {
        if (counts == null) {
            return Map.of();
        }
        Map<String, Long> result = new LinkedHashMap<>();
        for (MessageOutcome outcome : OUTCOMES) {
            if (outcome.category() == category && counts[outcome.ordinal()] > 0) {
                result.put(outcome.word(), counts[outcome.ordinal()]);
            }
        }
        return result;
    }

    void close() {
        if (recorder != null) {
            recorder.close();
            recorder = null;
        }
    }
}
