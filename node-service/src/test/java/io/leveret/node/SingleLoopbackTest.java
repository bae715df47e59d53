package io.leveret.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs the short tests that simulate several hosts with only 127.0.0.1 and without epoll, as on macOS. Needs root. */
class SingleLoopbackTest {
    private static final String SCRIPT = """
            ip link set lo up
            ip address flush dev lo
            ip address add 127.0.0.1/32 dev lo
            exec "$0/bin/java" -XX:TieredStopAtLevel=1 -Dio.netty.transport.noNative=true -Dselection=short "$@"
            """;

    @ParameterizedTest
    @ValueSource(
            strings = {"io.leveret.node.clients.ClientConnectionContractTest", "io.leveret.node.config.LdapLoginTest"})
    void passesWithOneLoopbackAddress(String testClass, @TempDir Path directory) throws Exception {
        Files.createDirectory(directory.resolve("target"));
        ProcessBuilder builder = new ProcessBuilder(
                "unshare",
                "--net",
                "sh",
                "-ec",
                SCRIPT,
                System.getProperty("java.home"),
                Runner.class.getName(),
                testClass);
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process process =
                builder.directory(directory.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
    }

    /** Runs one test class inside the network namespace. */
    static final class Runner {
        private Runner() {}

        @SuppressWarnings("SystemOut") // the test reads it
        public static void main(String[] args) {
            SummaryGeneratingListener listener = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(DiscoverySelectors.selectClass(args[0]))
                                    .build(),
                            listener);
            TestExecutionSummary summary = listener.getSummary();
            summary.printFailuresTo(new PrintWriter(System.out, true, UTF_8));
            System.exit(summary.getTestsSucceededCount() > 0 && summary.getTotalFailureCount() == 0 ? 0 : 1);
        }
    }
}
