package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

    /** The files of the commit with their packaged programs. They are built once, and cached outside the checkout. */
    public Path build() throws IOException, InterruptedException {
        Path script = BrokerCluster.HOME.resolve("system-tests/src/test/build-release");
        List<String> lines = Lab.run(script.toString(), commit).lines().toList();
        return Path.of(lines.get(lines.size() - 1));
    }
}
