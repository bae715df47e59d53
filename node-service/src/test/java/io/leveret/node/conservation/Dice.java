package io.leveret.node.conservation;

import io.leveret.node.runtime.Randomness;
import java.util.List;
import java.util.SplittableRandom;

/** Seeded random choices. Not thread-safe. */
final class Dice implements Randomness {
    private final SplittableRandom random;

    Dice(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Returns an independent source, whose use does not change the choices of this one. */
    Dice split() {
        return new Dice(nextLong());
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    /** Returns a number from {@code min} to {@code max}, inclusive. */
    int between(int min, int max) {
        return random.nextInt(min, max + 1);
    }

    int pick(int... values) {
        return values[random.nextInt(values.length)];
    }

    <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    @Override
    public void fill(byte[] bytes) {
        random.nextBytes(bytes);
    }

    @Override
    public long nextLong() {
        return random.nextLong();
    }
}
