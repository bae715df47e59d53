package io.leveret.system.effects;

import java.util.List;
import java.util.SplittableRandom;

/** The random choices of one seed. Not thread-safe. */
final class Dice {
    private final SplittableRandom random;

    Dice(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /** Both bounds are inclusive. */
    int between(int min, int max) {
        return random.nextInt(min, max + 1);
    }

    boolean isOneIn(int outcomes) {
        return random.nextInt(outcomes) == 0;
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
