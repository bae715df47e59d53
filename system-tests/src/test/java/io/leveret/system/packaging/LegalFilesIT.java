package io.leveret.system.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Programs;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Every distribution has Leveret's licence, and the licence text of each library that is not under Apache 2.0. */
class LegalFilesIT {
    private static final Path PACKAGED = Cluster.HOME.resolve("deploy/archive/target/root/usr/share/leveret/legal");

    @Test
    void archiveAndPackages() throws IOException {
        assertComplete(PACKAGED);
    }

    @Test
    void junitExtension() throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(Programs.packaged(Cluster.HOME, "leveret-junit"))) {
            assertComplete(jar.getPath("META-INF"));
        }
    }

    @Test
    void image(@TempDir Path layers) throws Exception {
        Process layOut = new ProcessBuilder("bash", "deploy/docker/lay-out", layers.toString())
                .directory(Cluster.HOME.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(layOut.getInputStream().readAllBytes(), UTF_8);
        assertThat(layOut.waitFor()).as("%s", output).isZero();

        Path legal = layers.resolve("leveret/opt/leveret/legal");
        assertComplete(legal);
        List<String> listed =
                components(legal).stream().map(LegalFilesIT::nameAndVersion).toList();
        // Spring Boot's plugin adds its jar mode, which is not a dependency.
        assertThat(layers.resolve("libraries/opt/leveret/lib").toFile().list())
                .isNotEmpty()
                .allMatch(
                        jar -> jar.startsWith("spring-boot-jarmode")
                                || listed.stream().anyMatch(jar::startsWith),
                        "in the SBOM");
    }

    private static void assertComplete(Path legal) throws IOException {
        assertThat(legal.resolve("LICENSE")).hasSameBinaryContentAs(Cluster.HOME.resolve("LICENSE"));
        assertThat(legal.resolve("NOTICE")).isNotEmptyFile();
        assertThat(Files.readString(legal.resolve("THIRD-PARTY.txt"))).contains("hazelcast", "picocli");
        Path texts = legal.resolve("licenses");
        List<Path> paths;
        try (Stream<Path> walk = Files.walk(texts)) {
            paths = walk.toList();
        }
        paths.stream()
                .filter(Files::isDirectory)
                .forEach(directory -> assertThat(directory).isNotEmptyDirectory());
        List<String> licensed = paths.stream()
                .filter(path ->
                        path.getFileName().toString().toUpperCase(Locale.ROOT).startsWith("LICENSE"))
                .map(path -> texts.relativize(path).getName(0).toString())
                .toList();
        assertThat(components(PACKAGED))
                .filteredOn(library -> !library.path("licenses").toString().contains("Apache"))
                .isNotEmpty()
                .allMatch(
                        library -> licensed.contains(library.path("name").asString())
                                || licensed.contains(nameAndVersion(library) + "-jar"),
                        "has a text in its jar, or in deploy/legal/src/texts/licenses");
    }

    private static Collection<JsonNode> components(Path legal) {
        return new JsonMapper()
                .readTree(legal.resolve("sbom.cdx.json"))
                .path("components")
                .values();
    }

    private static String nameAndVersion(JsonNode component) {
        return component.path("name").asString() + "-"
                + component.path("version").asString();
    }
}
