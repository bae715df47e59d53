package io.leveret.system.faults;

import io.leveret.testing.TestPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A round of a fault test, as selected by the test plan and the system properties.
 *
 * @param property names the faults, and is the prefix of {@code .rounds}, {@code .seed} and {@code .brokers}
 */
record PlannedRound<F extends Enum<F>>(String property, Broker broker, F fault, long seed) {
    /** All brokers get the same seeds. By default a fault's first round has the same seed in a slice as in the whole run. */
    static <F extends Enum<F>> List<PlannedRound<F>> select(Class<?> test, Class<F> type, String property) {
        List<F> faults = faults(test, type, System.getProperty(property));
        int count = Integer.getInteger(property + ".rounds", faults.size());
        Long firstSeed = Long.getLong(property + ".seed");
        List<PlannedRound<F>> rounds = new ArrayList<>();
        for (String broker :
                System.getProperty(property + ".brokers", "LEVERET").split(",")) {
            long[] repeats = new long[type.getEnumConstants().length];
            for (int round = 0; round < count; round++) {
                F fault = faults.get(round % faults.size());
                long defaultSeed = 1 + fault.ordinal() + repeats[fault.ordinal()]++ * repeats.length;
                long seed = firstSeed == null ? defaultSeed : firstSeed + round;
                rounds.add(new PlannedRound<>(property, Broker.valueOf(broker), fault, seed));
            }
        }
        return rounds;
    }

    private static <F extends Enum<F>> List<F> faults(Class<?> test, Class<F> type, String names) {
        if (names != null && !names.equals("ALL")) {
            return Stream.of(names.split(","))
                    .map(name -> Enum.valueOf(type, name))
                    .toList();
        }
        TestPlan build = TestPlan.ofThisBuild();
        return Stream.of(type.getEnumConstants())
                .filter(each -> names != null || build.includesFault(test, each))
                .toList();
    }

    /** Includes the options that repeat the round. */
    String title() {
        return "%s -D%s=%s -D%s.seed=%d".formatted(broker.title(), property, fault, property, seed);
    }
}
