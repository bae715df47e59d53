package io.leveret.node.simulation;

import io.leveret.testing.RunRecord;
import io.leveret.testing.SourceHash;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The seeds of a simulation. Half are fixed, and half follow from the {@link SourceHash}. {@code -DPREFIX.rounds} sets their
 * number, {@code -DPREFIX.from} makes them consecutive, and {@code -DPREFIX.seed} runs one with a trace.
 */
public record Seeds(Class<?> test, String prefix, int usualRounds) {
    public boolean isTraced() {
        return Long.getLong(prefix + ".seed") != null;
    }

    public List<Long> all() {
        if (isTraced()) {
            return List.of(Long.getLong(prefix + ".seed"));
        }
        int rounds = Integer.getInteger(prefix + ".rounds", usualRounds);
        Long from = Long.getLong(prefix + ".from");
        if (from != null) {
            return range(from, rounds).toList();
        }
        return Stream.concat(range(1, rounds / 2), range(rounds + SourceHash.value(), rounds - rounds / 2))
                .toList();
    }

    private static Stream<Long> range(long first, int count) {
        return LongStream.range(first, first + count).boxed();
    }

    /** Runs one seed. A failure names the command that repeats it. */
    public <T> T run(long seed, LongFunction<T> simulation) {
        try {
            return simulation.apply(seed);
        } catch (RuntimeException | AssertionError e) {
            String command = RunRecord.rerunCommand(test, " -D" + prefix + ".seed=" + seed);
            throw new AssertionError("seed " + seed + ": " + e.getMessage() + "\nrepeat: " + command, e);
        }
    }
}
