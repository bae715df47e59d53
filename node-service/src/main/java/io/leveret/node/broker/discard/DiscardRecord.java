package io.leveret.node.broker.discard;

import io.leveret.model.VhostName;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardView;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What one {@link DiscardMeter} has counted. Every field only advances, so copies can be {@linkplain #merge merged} in
 * any order and any number of times. The component names are stored, and sent to other nodes. Immutable.
 *
 * @param acknowledged how many of the discards an operator has acknowledged
 * @param isDeleted whether the queue is gone, and its discards are still to be reported
 * @param position a metadata position at which the vhost and exchange with these names were still the ones meant
 */
public record DiscardRecord(
        Id id,
        Subject subject,
        Reading reading,
        List<DiscardView> samples,
        long acknowledged,
        boolean isDeleted,
        long position) {
    /** The objects of a record and its index entries, excluding samples and the characters of strings. */
    private static final int OVERHEAD_BYTES = 600;

    /**
     * @param incarnation the queue's incarnation, {@link #EXCHANGE} or {@link #DELETIONS}
     * @param origin identifies the node and its boot
     */
    public record Id(long incarnation, long origin, long serial) implements Comparable<Id> {
        static final long EXCHANGE = -1;

        /** For the messages that were deleted with any queue of the name. */
        static final long DELETIONS = -2;

        private static final Comparator<Id> ORDER = Comparator.comparingLong(Id::incarnation)
                .thenComparingLong(Id::origin)
                .thenComparingLong(Id::serial);

        /** Returns the id under which every node records that a queue was lost, and its messages were not counted. */
        static Id ofUncountedLoss(long incarnation) {
            return new Id(incarnation, 0, 0);
        }

        /** If true, the record's count is 1 for the queue, or 0 once its leader has counted the messages after all. */
        boolean isUncountedLoss() {
            return serial == 0;
        }

        @Override
        public int compareTo(Id other) {
            return ORDER.compare(this, other);
        }
    }

    /** The queue or exchange, and the reason as a string, so that those of later releases can be passed on. */
    public record Subject(String vhost, String name, String reason, boolean isTemporary, long periodMillis) {
        public Subject {
            Objects.requireNonNull(name);
            Objects.requireNonNull(reason);
            vhost = new VhostName(vhost).value();
        }

        VhostName vhostName() {
            return new VhostName(vhost);
        }
    }

    /** A state of the meter, of which later ones have a higher revision. Times are monotonic milliseconds. */
    public record Reading(
            long revision,
            long count,
            long burst,
            long burstAt,
            long firstAt,
            long runStart,
            long lastAt,
            @Nullable DiscardCause cause,
            @Nullable String target) {}

    public DiscardRecord {
        Objects.requireNonNull(id);
        Objects.requireNonNull(subject);
        Objects.requireNonNull(reading);
        samples = isDeleted ? List.of() : List.copyOf(samples);
    }

    /** Combines two copies of a record. Returns this instance if the other adds nothing. */
    DiscardRecord merge(DiscardRecord other) {
        boolean isNewer = other.reading.revision > reading.revision;
        if (!isNewer && other.acknowledged <= acknowledged && (isDeleted || !other.isDeleted)) {
            return this;
        }
        DiscardRecord latest = isNewer ? other : this;
        return new DiscardRecord(
                id,
                latest.subject,
                latest.reading,
                latest.samples.isEmpty() ? samples : latest.samples,
                Math.max(acknowledged, other.acknowledged),
                isDeleted || other.isDeleted,
                Math.max(position, other.position));
    }

    DiscardRecord asAcknowledged() {
        return new DiscardRecord(id, subject, reading, samples, reading.count, isDeleted, position);
    }

    DiscardRecord asDeleted() {
        return new DiscardRecord(id, subject, reading, samples, acknowledged, true, position);
    }

    DiscardRecord confirmedAt(long newPosition) {
        return new DiscardRecord(
                id, subject, reading, samples, acknowledged, isDeleted, Math.max(position, newPosition));
    }

    /** Converts the times to a clock that is ahead by {@code millis}. */
    DiscardRecord shiftedBy(long millis) {
        Reading shifted = new Reading(
                reading.revision,
                reading.count,
                reading.burst,
                reading.burstAt + millis,
                reading.firstAt + millis,
                reading.runStart + millis,
                reading.lastAt + millis,
                reading.cause,
                reading.target);
        return new DiscardRecord(id, subject, shifted, samples, acknowledged, isDeleted, position);
    }

    long unacknowledged() {
        return Math.max(0, reading.count - acknowledged);
    }

    boolean hasLapsed(long now) {
        return now - reading.lastAt > Math.max(subject.periodMillis, DiscardMeter.RETENTION_MILLIS);
    }

    long heapBytes() {
        return OVERHEAD_BYTES
                + DiscardSamples.sizeOf(subject.vhost)
                + DiscardSamples.sizeOf(subject.name)
                + DiscardSamples.sizeOf(reading.target)
                + DiscardSamples.sizeOf(reading.cause)
                + samples.stream().mapToLong(DiscardSamples::sizeOf).sum();
    }
}
