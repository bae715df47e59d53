package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A release that CHANGELOG.md names. */
public record Release(String version, String commit) {
    private static final Pattern HEADING = Pattern.compile("(?m)^## (\\d\\S*) \\(commit ([0-9a-f]+)\\)$");

    public static Release last() throws IOException {
        return all().get(0);
    }

    public static Release of(String version) throws IOException {
        return all().stream()
                .filter(each -> each.version.equals(version))
                .findFirst()
                .orElseThrow();
    }

    private static List<Release> all() throws IOException {
        List<Release> all = HEADING.matcher(Files.readString(BrokerCluster.HOME.resolve("CHANGELOG.md")))
                .results()
                .map(heading -> new Release(heading.group(1), heading.group(2)))
                .toList();
        assertThat(all).as("CHANGELOG.md has a heading like %s", HEADING).isNotEmpty();
        return all;
    }

    /** The files of the commit with their packaged programs. They are built once, and stay until {@code mvn clean}. */
    public Path build() throws IOException, InterruptedException {
        Path home = Files.createDirectories(BrokerCluster.HOME.resolve("system-tests/target/releases/" + commit));
        Path built = home.resolve("built");
        if (!Files.exists(built)) {
            String archive = home.resolve("sources.tar").toString();
            run(home, "git", "-C", BrokerCluster.HOME.toString(), "archive", "--output", archive, commit);
            run(home, "tar", "-xf", archive);
            run(
                    home,
                    "mvn",
                    "-B",
                    "-Pquick",
                    "-Dmaven.test.skip",
                    "-pl",
                    "node-service,admin-ui,leveretctl",
                    "-am",
                    "package");
            Files.createFile(built);
        }
        return home;
    }

    private static void run(Path home, String... command) throws IOException, InterruptedException {
        Path log = home.resolve("build.log");
        Process process = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(15, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .as("%s succeeds, see %s", String.join(" ", command), log)
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
    }
}
