package io.leveret.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.control.Receivers;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Looks at what a command makes Java do, because its time depends on the machine. */
class FastStartTest extends CtlTest {
    @Test
    void aCommandStartsNoCostlyPartOfJava() throws Exception {
        answers.put("GET /node/process", "200 {\"state\":\"running\"}");
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xlog:class+init",
                "-cp",
                System.getProperty("java.class.path"),
                LeveretCtl.class.getName(),
                "-q",
                "check_running");
        command.environment().put("LEVERET_SECRET", SECRET);
        command.environment()
                .put("LEVERET_CONTROL", "127.0.0.1:" + server.getAddress().getPort());
        Process process = command.redirectErrorStream(true).start();
        String log = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).isZero();
        assertThat(log.lines().filter(line -> line.contains("Initializing")))
                .anyMatch(line -> line.contains("/SunJCE'"))
                .filteredOn(line -> line.matches(".*/(SunEC|JsonMapper)'.*"))
                .isEmpty();
        assertThat(log.lines().filter(line -> line.matches(".*Initializing 'io/leveret/model/api/\\w*Operations'.*")))
                .singleElement()
                .asString()
                .contains("/ProcessOperations'");
    }

    @Test
    void textsAreJoinedWithoutLinkingAtRunTime() throws Exception {
        for (Class<?> each : List.of(LeveretCtl.class, Receivers.class)) {
            try (InputStream code = each.getResourceAsStream(each.getSimpleName() + ".class")) {
                assertThat(new String(code.readAllBytes(), UTF_8)).doesNotContain("StringConcatFactory");
            }
        }
    }
}
