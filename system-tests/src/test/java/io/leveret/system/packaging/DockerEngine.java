package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Requirement;
import io.leveret.testing.ErrorLines;
import io.leveret.testing.LogFile;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * A Docker engine for one test, with a network of its own. The script {@code src/test/docker/engine} runs it. It stops
 * with this process at the latest.
 */
final class DockerEngine implements AutoCloseable {
    private static final Path SCRIPTS = Path.of("src/test/docker").toAbsolutePath();
    /** Long enough to build both base images beside another test, which has taken ten minutes. */
    private static final int MAX_COMMAND_SECONDS = 1_800;

    private static final String LOGS = "containers.log";
    private static final int MAX_END_SECONDS = 60;

    private final long start = System.nanoTime();
    private final Path directory;
    private final Process process;
    private final String address;

    private DockerEngine(Path directory, Process process, String address) {
        this.directory = directory;
        this.process = process;
        this.address = address;
        ErrorLines.watch(new LogFile(directory.resolve(LOGS)));
    }

    /** An engine in which the Dockerfile gets the jars of this build, which saves minutes. */
    static DockerEngine withBuiltJars() throws Exception {
        return start().standIn("small");
    }

    /** An engine in which the Dockerfile compiles the sources. It also has Prometheus, and a Debian with systemd. */
    static DockerEngine withMaven() throws Exception {
        return start().standIn("large");
    }

    private static DockerEngine start() throws Exception {
        Requirement.met(
                "a Docker engine needs root, and Debian's docker.io, docker-compose, debootstrap, iptables and iproute2",
                "/bin/sh",
                "-c",
                "PATH=$PATH:/usr/sbin:/sbin; [ $(id -u) = 0 ] && type dockerd docker docker-compose debootstrap iptables ip");
        // The path must be short, because the directory contains a socket.
        Path directory = Files.createTempDirectory(
                Files.createDirectories(Cluster.HOME.resolve("system-tests/target/docker")), "");
        Process process = new ProcessBuilder(SCRIPTS.resolve("engine").toString(), directory.toString())
                .redirectError(directory.resolve("engine.err").toFile())
                .start();
        var said = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        String address = said.readLine();
        assertThat(address)
                .as("the engine starts; it says: %s", Files.readString(directory.resolve("engine.err")))
                .isNotNull();
        return new DockerEngine(directory, process, address);
    }

    /** The address of the published ports of containers. */
    String address() {
        return address;
    }

    private DockerEngine standIn(String size) throws Exception {
        run(Map.of(), SCRIPTS.resolve("stand-ins").toString(), size, System.getProperty("localRepository", ""));
        tell("base images");
        return this;
    }

    /** Prints the time of a step. */
    void tell(String step) {
        System.out.printf(
                "%d s: %s%n", Duration.ofNanos(System.nanoTime() - start).toSeconds(), step);
    }

    /** Adds to the file of logs that stays after the test. */
    void keep(String logs) throws IOException {
        Files.writeString(directory.resolve(LOGS), logs, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Waits long enough for six JVMs that start at the same time on a machine with two cores. */
    ConditionFactory await(String what) {
        return Awaitility.await(what + ", see " + directory)
                .atMost(Duration.ofMinutes(5))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions();
    }

    String docker(String... words) throws Exception {
        return run(
                Map.of(), Stream.concat(Stream.of("docker"), Stream.of(words)).toArray(String[]::new));
    }

    /** Runs a command with this engine and returns its output. The command must succeed. */
    String run(Map<String, String> environment, String... command) throws Exception {
        File out = Files.createTempFile(directory, "command", ".out").toFile();
        File err = Files.createTempFile(directory, "command", ".err").toFile();
        ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(out).redirectError(err);
        builder.environment().put("DOCKER_HOST", "unix://" + directory.resolve("socket"));
        builder.environment().putAll(environment);
        Process running = builder.start();
        boolean hasEnded = running.waitFor(MAX_COMMAND_SECONDS, TimeUnit.SECONDS);
        running.destroyForcibly();
        String said = Files.readString(out.toPath());
        assertThat(hasEnded && running.exitValue() == 0)
                .as("%s succeeds; it says: %s%s", List.of(command), said, Files.readString(err.toPath()))
                .isTrue();
        Files.delete(out.toPath());
        Files.delete(err.toPath());
        return said;
    }

    /** Stops the engine, and with it all containers, networks and mounts. The logs stay. */
    @Override
    public void close() throws IOException, InterruptedException {
        process.getOutputStream().close();
        if (!process.waitFor(MAX_END_SECONDS, TimeUnit.SECONDS)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(each -> each.toFile().delete());
        }
    }
}
