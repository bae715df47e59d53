package io.leveret.admin.web.text;

import io.leveret.model.definition.BoundedPattern;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Filters the names of one list by a regular expression. An expensive expression takes milliseconds per name, and a
 * list may have a hundred thousand names, so the whole list has a time limit. Not thread-safe.
 */
public final class NameFilter implements Predicate<String> {
    static final long TIME_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final BoundedPattern pattern;
    private final LongSupplier nanoTime;
    private final long startNanos;

    /** Compiles the expression, and throws {@link IllegalArgumentException} if it is invalid. */
    public NameFilter(String expression) {
        this(expression, System::nanoTime);
    }

    NameFilter(String expression, LongSupplier nanoTime) {
        this.pattern = BoundedPattern.compile(expression);
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
    }

    /** Matches a name. Throws {@link IllegalArgumentException} once the time limit for the list is exceeded. */
    @Override
    public boolean test(String name) {
        if (nanoTime.getAsLong() - startNanos > TIME_LIMIT_NANOS) {
            throw new IllegalArgumentException("the regular expression takes too long");
        }
        return pattern.isIn(name);
    }
}
