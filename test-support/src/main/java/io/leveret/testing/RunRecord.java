package io.leveret.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints the command that reruns a failed test. Also writes these commands and each class's duration to the module's
 * {@code target}, for the summary of {@code .ci/run}. Thread-safe.
 */
public final class RunRecord implements TestExecutionListener {
    private final Map<TestIdentifier, Long> startTimes = new ConcurrentHashMap<>();

    @Override
    public void executionStarted(TestIdentifier test) {
        startTimes.put(test, System.nanoTime());
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Long start = startTimes.remove(test);
        TestSource source = test.getSource().orElse(null);
        Class<?> testClass;
        if (source instanceof ClassSource classSource && start != null) {
            testClass = classSource.getJavaClass();
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
            append("test-times.txt", "%5d s  %s".formatted(seconds, testClass.getSimpleName()));
        } else if (source instanceof MethodSource method) {
            testClass = method.getJavaClass();
        } else {
            return;
        }
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            String command = rerunCommand(testClass.getNestHost(), test.getDisplayName());
            System.err.println("repeat: " + command);
            append("test-failures.txt", command);
        }
    }

    /** Builds the Maven command that reruns a test class, including any -D options from the test's display name. */
    public static String rerunCommand(Class<?> testClass, String title) {
        String name = testClass.getSimpleName();
        String selection = name.endsWith("IT")
                ? "verify -Dit.test=" + name
                : "-pl %s -am verify -Dsurefire.failIfNoSpecifiedTests=false -Dtest=%s"
                        .formatted(Path.of("").toAbsolutePath().getFileName(), name);
        int optionsIndex = title.indexOf(" -D");
        return "mvn %s -D%s=%d%s"
                .formatted(
                        selection,
                        SourceHash.PROPERTY,
                        SourceHash.value(),
                        optionsIndex < 0 ? "" : title.substring(optionsIndex));
    }

    private static void append(String file, String line) {
        try {
            Files.writeString(
                    Path.of("target", file), line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
