package io.leveret.ctl.local;

import io.leveret.ctl.command.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
        List<Path> current = List.of(unpack("admin-ui", "admin", err), unpack("node-service", "node", err));
        for (Path path : isInUse ? List.<Path>of() : ClusterDirectory.entries(lib)) {
            if (path.getFileName().toString().matches("(node|admin)-\\d+") && !current.contains(path)) {
                ClusterDirectory.deleteTree(path);
            }
        }
    }

    /** Unpacks a build into its own directory, points the module's jar link at it, and returns the directory. */
    private Path unpack(String module, String name, PrintStream err) throws IOException {
        Path jar = findPackagedJar(module);
        Path dir = lib.resolve(name + "-" + checksum(jar));
        Path link = lib.resolve(module + ".jar");
        Path target = lib.relativize(dir).resolve(link.getFileName());
        if (!Files.isSymbolicLink(link) || !Files.readSymbolicLink(link).equals(target) || !Files.exists(link)) {
            Progress progress = Progress.start(err, "unpacking the " + name);
            // Unpacking a build again changes the jar's modification time, which invalidates its cache.
            Files.deleteIfExists(dir.resolve(module + ".stamp"));
            Process process = new ProcessBuilder(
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
            while (!Await.until(1, () -> !process.isAlive())) {
                progress.reportIfDue("still working");
            }
            if (process.onExit().join().exitValue() != 0) {
                throw new LocalCommandException(jar + " cannot be unpacked into " + dir);
            }
            Files.deleteIfExists(link);
            Files.createSymbolicLink(link, target);
        }
        return dir;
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
