package io.leveret.model.control;

import io.leveret.model.view.DiagnosedQueue;
import io.leveret.model.view.Diagnosis;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.QueueFigures;
import io.leveret.model.view.Rate;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A statistic by which queues can be ranked. */
public enum QueueMeasure {
    READY,
    UNACKED,
    MESSAGES,
    BYTES,
    MEMORY,
    CONSUMERS,
    PUBLISH_RATE,
    DELIVER_RATE,
    ACK_RATE,
    RETRYING,
    AGE,
    /** The change of the number of messages per second. */
    GROWTH,
    /** The {@link DiagnosedQueue#rank rank} of the queue's diagnosis. */
    DIAGNOSIS;

    /** Returns the name used in URL paths. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the value for one queue, or 0 if it is unknown. */
    public double of(@Nullable QueueFigures queue, @Nullable MessageStats stats) {
        return switch (this) {
            case READY -> count(queue, QueueFigures::ready);
            case UNACKED -> count(queue, QueueFigures::unacked);
            case MESSAGES -> count(queue, QueueFigures::messages);
            case BYTES -> count(queue, QueueFigures::bytes);
            case MEMORY -> count(queue, QueueFigures::memory);
            case CONSUMERS -> count(queue, QueueFigures::consumers);
            case RETRYING -> count(queue, QueueFigures::retrying);
            case AGE -> count(queue, QueueFigures::oldestAgeSeconds);
            case GROWTH -> count(queue, QueueMeasure::growth);
            case DIAGNOSIS -> count(queue, QueueMeasure::diagnosisRank);
            case PUBLISH_RATE -> rate(stats, MessageStats.Counter.PUBLISH);
            case DELIVER_RATE -> rate(stats, MessageStats.Counter.DELIVER_GET);
            case ACK_RATE -> rate(stats, MessageStats.Counter.ACK);
        };
    }

    private static double growth(QueueFigures queue) {
        Rate rate = queue.messagesRate();
        return rate == null ? 0 : rate.rate();
    }

    private static long diagnosisRank(QueueFigures queue) {
        Diagnosis diagnosis = queue.diagnosis();
        return diagnosis == null
                ? 0
                : DiagnosedQueue.rankOf(diagnosis, Objects.requireNonNullElse(queue.messages(), 0L));
    }

    private static double count(@Nullable QueueFigures queue, Function<QueueFigures, @Nullable Number> getter) {
        Number value = queue == null ? null : getter.apply(queue);
        return value == null ? 0 : value.doubleValue();
    }

    private static double rate(@Nullable MessageStats stats, MessageStats.Counter counter) {
        return stats == null ? 0 : stats.perSecond(counter);
    }
}
