package io.leveret.testing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;

/**
 * Fails a test whose cluster logs an ERROR line that the test does not {@link #expect}. JUnit registers this extension for all
 * tests of a module. Owned by the thread that runs the test class.
 */
public final class ErrorLines
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, InvocationInterceptor {
    private static final int MAX_REPORTED_LINES = 10;
    private static final ThreadLocal<Set<Log>> LOGS = ThreadLocal.withInitial(LinkedHashSet::new);
    /** The expected ERROR patterns for each nested scope: the test class, the running test, and a dynamic test. */
    private static final ThreadLocal<Deque<List<Pattern>>> EXPECTED = ThreadLocal.withInitial(ArrayDeque::new);

    public interface Log {
        /** The ERROR lines since the last call. */
        List<String> readNewErrors();
    }

    /** Checks this log after each test, until the test class ends. Returns false if it is already being watched. */
    public static boolean watch(Log log) {
        currentScope();
        return LOGS.get().add(log);
    }

    /** Allows ERROR lines matching these regexes in this test or, from {@code @BeforeAll}, in its class. */
    public static void expect(String... patterns) {
        Stream.of(patterns).map(Pattern::compile).forEach(currentScope()::add);
    }

    private static List<Pattern> currentScope() {
        if (EXPECTED.get().isEmpty()) {
            throw new IllegalStateException("call this on the thread of a test, in a module that registers ErrorLines");
        }
        return EXPECTED.get().getLast();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        openScope();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        openScope();
    }

    @Override
    public void interceptDynamicTest(
            Invocation<Void> test, DynamicTestInvocationContext invocationContext, ExtensionContext context)
            throws Throwable {
        AutoCloseable scope = openScope();
        try (scope) {
            test.proceed();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        checkAndClose();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        checkAndClose();
    }

    private static AutoCloseable openScope() {
        EXPECTED.get().addLast(new ArrayList<>());
        return ErrorLines::checkAndClose;
    }

    private static void checkAndClose() {
        List<Pattern> expected = EXPECTED.get().stream().flatMap(List::stream).toList();
        List<Log> logs = List.copyOf(LOGS.get());
        EXPECTED.get().removeLast();
        if (EXPECTED.get().isEmpty()) {
            LOGS.remove();
        }
        List<String> unexpected = logs.stream()
                .flatMap(log -> log.readNewErrors().stream())
                .filter(line -> expected.stream()
                        .noneMatch(pattern -> pattern.matcher(line).find()))
                .toList();
        if (!unexpected.isEmpty()) {
            throw new AssertionError("%d unexpected ERROR lines. If the test causes them, call ErrorLines.expect:%n%s"
                    .formatted(
                            unexpected.size(),
                            String.join("\n", unexpected.subList(0, Math.min(MAX_REPORTED_LINES, unexpected.size())))));
        }
    }
}
