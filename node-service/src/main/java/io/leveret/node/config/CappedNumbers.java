package io.leveret.node.config;

import io.leveret.model.Values;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the numbers of authentication backends. RabbitMQ has no maximum for them, so a larger one must not be an error. */
final class CappedNumbers {
    static final long MAX_TIMEOUT_MILLIS = 3_600_000;
    /** About a century, which still fits in a {@code long} as nanoseconds. */
    static final long MAX_LIFETIME_MILLIS = 36_500L * 86_400_000;

    private static final Logger LOG = LoggerFactory.getLogger(CappedNumbers.class);

    private CappedNumbers() {}

    /** Returns the variable's value, or {@code max} with a warning if it is larger. */
    static long read(EnvironmentSettings env, String variable, long fallback, long min, long max) {
        String text = env.string(variable, String.valueOf(fallback));
        long value = text.matches("[+-]?[0-9]{1,18}") ? Long.parseLong(text) : -1;
        if (value < min) {
            throw new ConfigException(variable + ": " + Values.invalid("number", text, min + " or more"));
        } else if (value > max) {
            LOG.warn("{}: {} is above the maximum, so {} applies", variable, value, max);
        }
        return Math.min(value, max);
    }
}
