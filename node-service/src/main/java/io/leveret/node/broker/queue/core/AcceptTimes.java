package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * When a queue accepted its messages. A sample has the time of one message, which also stands for the later ones of the
 * same epoch. Beyond {@link #MAX_SAMPLES}, the sample that matters least for its age is dropped, so a time may be early
 * by a small fraction of the age. Deterministic. Owned by the queue's executor.
 */
final class AcceptTimes {
    static final int MAX_SAMPLES = 256;

    private static final int STRIDE = 3;

    /** The time of a sample whose messages have no known time. */
    private static final long UNKNOWN = 0;

    /** The epoch, index and time of each sample, in id order. */
    private long[] samples = {};

    boolean isEmpty() {
        return samples.length == 0;
    }

    int size() {
        return samples.length / STRIDE;
    }

    private long epoch(int sample) {
        return samples[STRIDE * sample];
    }

    private MessageId id(int sample) {
        return new MessageId(epoch(sample), samples[STRIDE * sample + 1]);
    }

    private long millis(int sample) {
        return samples[STRIDE * sample + 2];
    }

    /** Returns the last sample at or before the id, or -1. */
    private int floor(MessageId id) {
        int low = 0;
        int high = size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (id(middle).compareTo(id) <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /** Returns about when the message was accepted, or null if that is unknown. */
    @Nullable
    Long get(MessageId id) {
        int sample = floor(id);
        return sample >= 0 && epoch(sample) == id.epoch() && millis(sample) != UNKNOWN ? millis(sample) : null;
    }

    /** Adds a sample, and discards those of messages that have left, and of later publishes, which were undone. */
    void add(MessageId id, AcceptTime time) {
        int end = floor(new MessageId(id.epoch(), id.index() - 1)) + 1;
        int start = time.oldestId().equals(MessageId.ZERO) ? end : Math.min(end, Math.max(0, floor(time.oldestId())));
        samples = Arrays.copyOfRange(samples, STRIDE * start, STRIDE * (end + 1));
        set(size() - 1, id, time.millis());
        while (size() > MAX_SAMPLES) {
            int dropped = leastSignificant(time.millis());
            System.arraycopy(
                    samples, STRIDE * (dropped + 1), samples, STRIDE * dropped, STRIDE * (size() - dropped - 1));
            samples = Arrays.copyOf(samples, samples.length - STRIDE);
        }
    }

    /** Makes the time of a message unknown, and so that of the later ones up to the next sample. */
    void invalidate(MessageId id) {
        int next = floor(id) + 1;
        if (get(id) != null && !id(next - 1).equals(id)) {
            samples = Arrays.copyOf(samples, samples.length + STRIDE);
            System.arraycopy(samples, STRIDE * next, samples, STRIDE * (next + 1), STRIDE * (size() - next - 1));
            set(next, id, UNKNOWN);
        }
    }

    private void set(int sample, MessageId id, long millis) {
        samples[STRIDE * sample] = id.epoch();
        samples[STRIDE * sample + 1] = id.index();
        samples[STRIDE * sample + 2] = millis;
    }

    /** Returns the inner sample whose removal causes the smallest relative error, preferably not an epoch's first. */
    private int leastSignificant(long nowMillis) {
        int best = 1;
        double bestError = Double.MAX_VALUE;
        for (int sample = 1; sample < size() - 1; sample++) {
            double error =
                    (millis(sample + 1) - millis(sample - 1)) / (double) Math.max(1, nowMillis - millis(sample + 1));
            if (error >= 0 && error < bestError && millis(sample) != UNKNOWN && epoch(sample) == epoch(sample - 1)) {
                best = sample;
                bestError = error;
            }
        }
        return best;
    }

    AcceptTimes copy() {
        AcceptTimes copy = new AcceptTimes();
        copy.samples = samples.clone();
        return copy;
    }

    void write(RecordWriter out) {
        out.putVarint(size());
        for (long value : samples) {
            out.putVarint(value);
        }
    }

    static AcceptTimes read(RecordReader in) {
        AcceptTimes times = new AcceptTimes();
        times.samples = new long[STRIDE * in.getCount()];
        Arrays.setAll(times.samples, i -> in.getVarint());
        return times;
    }
}
