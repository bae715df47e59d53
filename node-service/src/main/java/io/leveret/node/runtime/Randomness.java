package io.leveret.node.runtime;

/** The source of random values in a node. Any thread. */
public interface Randomness {
    /** Fills the array with random bytes. */
    void fill(byte[] bytes);

    long nextLong();

    /** @return a number in [0, bound) */
    default long nextLongBelow(long bound) {
        return Math.floorMod(nextLong(), bound);
    }
}
