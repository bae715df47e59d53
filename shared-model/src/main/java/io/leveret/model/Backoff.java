package io.leveret.model;

/** An exponential backoff that doubles from {@code initial} up to {@code max}, in the caller's unit. Deterministic. */
public record Backoff(long initial, long max) {
    public static Backoff ofDoublings(long initial, int maxDoublings) {
        return new Backoff(initial, initial << maxDoublings);
    }

    /** Returns the delay that follows the given number of earlier retries, without overflowing. */
    public long delay(long retries) {
        return retries < Long.numberOfLeadingZeros(initial) ? Math.min(max, initial << retries) : max;
    }
}
