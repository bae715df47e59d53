package io.leveret.ctl.local;

import io.leveret.ctl.command.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/**
 * The scripts and jars of a checkout or an unpacked archive. Processes run copies of the jars in {@code lib}, so that a
 * later build does not replace their files. Not thread-safe.
 */
record Installation(Path home, Path lib) {
    Path script(String name) {
        return home.resolve("bin").resolve(name);
    }

    Path nodeJar() {
        return lib.resolve("node-service.jar");
    }

    Path adminJar() {
        return lib.resolve("admin-ui.jar");
    }

    /** Whether {@code bin/prepare-node} has completed the startup cache of the installed node. */
    boolean hasNodeCache() throws IOException {
        return Files.exists(nodeDir().resolve("node-service.stamp"));
    }

    Path nodeDir() throws IOException {
        return lib.resolve(Files.readSymbolicLink(nodeJar()).getName(0));
    }

    /** Unpacks the jars, and deletes earlier builds unless a running process may need them ({@code isInUse}). */
    void install(boolean isInUse, PrintStream err) throws IOException {
        Files.createDirectories(lib);
        List<Build> builds = List.of(findBuild("admin-ui", "admin-"), findBuild("node-service", "node-"));
        Map<Build, Process> unpacking = new LinkedHashMap<>();
        for (Build build : builds) {
            if (!build.isInstalled()) {
                unpacking.put(build, build.startUnpacking());
            }
        }
        if (!unpacking.isEmpty()) {
            Progress progress = Progress.start(err, "unpacking the build");
            while (!Await.until(1, () -> unpacking.values().stream().noneMatch(Process::isAlive))) {
                progress.reportIfDue("still working");
            }
        }
        for (Map.Entry<Build, Process> entry : unpacking.entrySet()) {
            Build build = entry.getKey();
            if (entry.getValue().exitValue() != 0) {
                throw new LocalCommandException(build.jar() + " cannot be unpacked into " + build.dir());
            }
            Files.deleteIfExists(build.link());
            Files.createSymbolicLink(build.link(), build.linkTarget());
        }
        for (Path path : isInUse ? List.<Path>of() : ClusterDirectory.entries(lib)) {
            if (path.getFileName().toString().matches("(node|admin)-\\d+")
                    && builds.stream().map(Build::dir).noneMatch(path::equals)) {
                ClusterDirectory.deleteTree(path);
            }
        }
    }

    /** A module's packaged jar, and the directory into which it is unpacked. A link names the installed build. */
    private record Build(String module, Path jar, Path dir) {
        Path link() {
            return dir.resolveSibling(module + ".jar");
        }

        Path linkTarget() {
            return dir.getFileName().resolve(module + ".jar");
        }

        boolean isInstalled() throws IOException {
            return Files.isSymbolicLink(link())
                    && Files.readSymbolicLink(link()).equals(linkTarget())
                    && Files.exists(link());
        }

        Process startUnpacking() throws IOException {
            // Unpacking a build again changes the jar's modification time, which invalidates its cache.
            Files.deleteIfExists(dir.resolve(module + ".stamp"));
            return new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-Djarmode=tools",
                            "-jar",
                            jar.toString(),
                            "extract",
                            "--force",
                            "--application-filename",
                            module + ".jar",
                            "--destination",
                            dir.toString())
                    .inheritIO()
                    .start();
        }
    }

    private Build findBuild(String module, String prefix) throws IOException {
        Path jar = findPackagedJar(module);
        return new Build(module, jar, lib.resolve(prefix + checksum(jar)));
    }

    private Path findPackagedJar(String module) throws IOException {
        return ClusterDirectory.entries(home.resolve(module).resolve("target")).stream()
                .filter(path -> path.getFileName().toString().matches(module + "-.*\\.jar"))
                .findFirst()
                .orElse(home.resolve(module + ".jar"));
    }

    /** Checksums the jar and the Java build, because a class data archive is valid for only one jar and one JVM. */
    private static long checksum(Path jar) throws IOException {
        CRC32 crc = new CRC32();
        try (InputStream in = new CheckedInputStream(Files.newInputStream(jar), crc)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        crc.update((System.getProperty("java.home") + Runtime.version()).getBytes(StandardCharsets.UTF_8));
        return crc.getValue();
    }
}
