package io.leveret.junit;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The node and the CLI from the resources of this jar. They are unpacked once, and deleted when the JVM ends. Any thread. */
final class BundledPrograms {
    private static final String OPTIONS =
            "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError"
                    + " -Xmx512m --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow";

    private static @Nullable BundledPrograms unpacked;

    private final Path folder;

    private BundledPrograms(Path folder) {
        this.folder = folder;
    }

    static synchronized BundledPrograms get() throws IOException {
        if (unpacked == null) {
            BundledPrograms programs = new BundledPrograms(Files.createTempDirectory("leveret-junit"));
            Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteTree(programs.folder)));
            programs.unpack();
            unpacked = programs;
        }
        return unpacked;
    }

    private void unpack() throws IOException {
        copy("leveretctl.jar", folder);
        copy("picocli.jar", folder);
        copy("NodeMain.class", folder.resolve("main/io/leveret/junit"));
        Path packed = copy("node-service.jar", folder.resolve("packed"));
        run(
                List.of(
                        "-Djarmode=tools",
                        "-jar",
                        packed.toString(),
                        "extract",
                        "--force",
                        "--destination",
                        folder.toString()),
                Map.of(),
                "unpacking the node");
        Files.delete(packed);
    }

    private static Path copy(String resource, Path target) throws IOException {
        try (InputStream in = BundledPrograms.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IllegalStateException("leveret-junit lacks " + resource + ". Build it with 'mvn package'");
            }
            Files.copy(in, Files.createDirectories(target).resolve(resource));
            return target.resolve(resource);
        }
    }

    /** A new folder that does not outlive the JVM. */
    Path newFolder() throws IOException {
        return Files.createTempDirectory(folder, "cluster");
    }

    Process startNode(Map<String, String> settings, Path log) throws IOException {
        return java(List.of("-cp", path("main", "node-service.jar"), "io.leveret.junit.NodeMain"), settings)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** The CLI shares its other libraries with the node. */
    String ctl(List<String> words, Map<String, String> settings) throws IOException {
        List<String> all = new ArrayList<>(List.of(
                "-cp", path("leveretctl.jar", "picocli.jar", "node-service.jar"), "io.leveret.ctl.LeveretCtl", "-q"));
        all.addAll(words);
        return run(all, settings, "rabbitmqctl " + String.join(" ", words));
    }

    private String path(String... entries) {
        return Stream.of(entries)
                .map(each -> folder.resolve(each).toString())
                .collect(Collectors.joining(File.pathSeparator));
    }

    private String run(List<String> arguments, Map<String, String> settings, String what) throws IOException {
        Path errors = Files.createTempFile(folder, "errors", "");
        Process process =
                java(arguments, settings).redirectError(errors.toFile()).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = process.onExit().join().exitValue();
        if (status != 0) {
            throw new IllegalStateException(what + " has failed with status " + status + ":\n" + output
                    + new String(Files.readAllBytes(errors), StandardCharsets.UTF_8));
        }
        return output;
    }

    /** The arguments go through a file, so that they keep their letters in any locale of the test. */
    private ProcessBuilder java(List<String> arguments, Map<String, String> settings) throws IOException {
        Path file = Files.writeString(
                Files.createTempFile(folder, "arguments", ""),
                arguments.stream()
                        .map(BundledPrograms::quoted)
                        .collect(Collectors.joining("\n", OPTIONS + "\n", "\n")));
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "@" + file);
        // Settings for the developer's own broker, or agents for the test, must not reach these processes.
        builder.environment()
                .keySet()
                .removeIf(name -> name.matches("(LEVERET|RABBITMQ)_.*|(JAVA_TOOL|JDK_JAVA|_JAVA)_OPTIONS"));
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().putAll(settings);
        return builder;
    }

    private static String quoted(String word) {
        return '"'
                + word.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }

    /** What cannot be deleted stays in the temporary directory, which is no reason to fail a test. */
    static void deleteTree(Path folder) {
        try (Stream<Path> all = Files.walk(folder)) {
            all.sorted(Comparator.reverseOrder()).forEach(each -> each.toFile().delete());
        } catch (IOException | UncheckedIOException e) {
            System.err.println("leveret-junit: cannot delete " + folder + ": " + e);
        }
    }
}
