package io.leveret.node.runtime;

/** The source of random values in a node. Thread-safe. */
public interface Randomness {
    void fill(byte[] bytes);

    long nextLong();

    /** Returns a number in [0, bound). */
    default long nextLongBelow(long bound) {
        return Math.floorMod(nextLong(), bound);
    }
}
