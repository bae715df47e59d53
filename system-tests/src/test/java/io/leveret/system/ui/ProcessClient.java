package io.leveret.system.ui;

import io.leveret.system.harness.Requirement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An MQTT client that consists of other processes, which print its events. Not thread-safe. */
abstract class ProcessClient implements LibraryClient {
    private static final String PYTHON = "/usr/bin/python3";

    private final Path output;
    private final Map<List<String>, Process> processes = new HashMap<>();

    private ProcessClient(Options options, Path directory) {
        output = directory.resolve(options.id() + ".out");
    }

    static LibraryClient mosquitto(Options options, Path directory) throws Exception {
        Requirement.needs("Debian's mosquitto-clients", "/usr/bin/test", "-x", "/usr/bin/mosquitto_sub");
        String address = " -h 127.0.0.1 -p " + options.port();
        ProcessClient client = new ProcessClient(options, directory) {
            @Override
            public void publish(String topic, String payload, int qos, boolean isRetained) throws IOException {
                writeLine(
                        words("mosquitto_pub" + address + " -l -t " + topic + " -q " + qos + (isRetained ? " -r" : "")),
                        payload);
            }

            @Override
            public List<String> events() {
                return super.events().stream()
                        .map(line -> line.endsWith("received SUBACK") ? READY : line)
                        .toList();
            }
        };
        List<String> command = new ArrayList<>(words("stdbuf -oL mosquitto_sub" + address + " -d -q 2 -i "
                + options.id() + " -t " + options.filter() + " --will-topic " + options.willTopic()
                + " --will-qos 1 --will-payload " + WILL_PAYLOAD + (options.isPersistent() ? " -c" : "")));
        command.addAll(List.of("-F", "%t %p %q %r"));
        client.ensureStarted(command);
        return client;
    }

    /** Connects with TLS, and trusts the {@code ca.pem} in the directory. */
    static LibraryClient python(Options options, Path directory) throws Exception {
        Requirement.needs("Debian's python3-paho-mqtt", PYTHON, "-c", "import paho.mqtt");
        List<String> command = List.of(
                PYTHON,
                "-u",
                "src/test/clients/python/mqtt_device.py",
                String.valueOf(options.port()),
                options.id(),
                String.valueOf(options.isPersistent()),
                options.filter(),
                options.willTopic(),
                directory.resolve("ca.pem").toString());
        ProcessClient client = new ProcessClient(options, directory) {
            @Override
            public void publish(String topic, String payload, int qos, boolean isRetained) throws IOException {
                writeLine(command, topic + " " + payload + " " + qos + " " + isRetained);
            }
        };
        client.ensureStarted(command);
        return client;
    }

    private static List<String> words(String line) {
        return List.of(line.split(" "));
    }

    private Process ensureStarted(List<String> command) throws IOException {
        Process process = processes.get(command);
        if (process == null) {
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                    .start();
            processes.put(command, process);
        }
        return process;
    }

    final void writeLine(List<String> command, String line) throws IOException {
        ensureStarted(command).outputWriter().append(line).append('\n').flush();
    }

    @Override
    public List<String> events() {
        try {
            return Files.readAllLines(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        processes.values().forEach(Process::destroyForcibly);
    }
}
