package io.leveret.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/check-results} on the files that a build leaves. */
class ResultCheckTest {
    @TempDir
    Path checkout;

    private String check(String selection, int expectedStatus) throws Exception {
        String script = Path.of("../.ci/check-results").toAbsolutePath().toString();
        Process process = new ProcessBuilder(script, selection)
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(expectedStatus);
        return output;
    }

    @Test
    void eachSelectedClassMustHaveRun() throws Exception {
        assertThat(check("TlsIT", 1)).contains("TlsIT was selected, but did not run");

        Path target = Files.createDirectories(checkout.resolve("module/target"));
        Files.writeString(target.resolve("test-times.txt"), "   12 s  TlsIT\n    3 s  LargeMigrationIT\n");
        assertThat(check("short,TlsIT#any,LargeMigrationIT", 0)).isEmpty();
        assertThat(check("TlsIT,MigrationIT", 1)).startsWith("MigrationIT was selected");
    }

    @Test
    void noTestMayBeSkipped() throws Exception {
        Path reports = Files.createDirectories(checkout.resolve("module/target/surefire-reports"));
        Files.writeString(reports.resolve("TEST-a.xml"), "<testcase><skipped/></testcase>");

        assertThat(check("short", 1)).contains("TEST-a.xml", "skipped");
    }
}
