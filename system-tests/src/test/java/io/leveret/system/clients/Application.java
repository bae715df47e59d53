package io.leveret.system.clients;

import io.leveret.system.harness.BrokerCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A small application of a framework, with its sources in {@code src/test/applications}. Its {@code Procfile} names its
 * processes. Those called {@code client} send work, and the others do it. A process that ends is started again, as
 * supervisors do, because some frameworks give up when they lose their connection.
 *
 * <p>Thread-safe.
 */
final class Application {
    private static final Path SOURCES = BrokerCluster.HOME.resolve("system-tests/src/test/applications");
    private static final String CLIENT = "client";

    private final String name;
    private final Path directory;
    private final Map<String, String> environment = new HashMap<>();
    private final Map<String, String> commands = new TreeMap<>();
    private final Map<String, Process> processes = new HashMap<>();
    private final Ledger ledger;
    private int restarts;

    /**
     * @param directory for logs and the ledger
     * @param environment where the brokers are
     */
    Application(String name, Path directory, Map<String, String> environment) throws IOException {
        this.name = name;
        this.directory = directory;
        this.ledger = new Ledger(directory.resolve(name + ".ledger"));
        this.environment.putAll(environment);
        this.environment.put("LEDGER", ledger.file().toString());
        this.environment.put("PYTHONDONTWRITEBYTECODE", "1");
        for (String line : Files.readAllLines(SOURCES.resolve(name).resolve("Procfile"))) {
            String[] parts = line.split(": ", 2);
            commands.put(parts[0], parts[1]);
        }
    }

    String name() {
        return name;
    }

    Ledger ledger() {
        return ledger;
    }

    /** How many processes ended by themselves and were started again. */
    synchronized int restarts() {
        return restarts;
    }

    /** Starts each process that does not run. */
    synchronized void revive() {
        for (Map.Entry<String, String> each : commands.entrySet()) {
            Process old = processes.get(each.getKey());
            if (old == null || !old.isAlive()) {
                restarts += old == null ? 0 : 1;
                processes.put(each.getKey(), launch(each.getKey(), each.getValue()));
            }
        }
    }

    private Process launch(String process, String command) {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", command)
                .directory(SOURCES.resolve(name).toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(name + "-" + process + ".log").toFile()));
        builder.environment().putAll(environment);
        try {
            return builder.start();
        } catch (IOException e) {
            throw new IllegalStateException("cannot start " + command, e);
        }
    }

    /** Stops the clients permanently. The other processes continue with the remaining work. */
    synchronized void stopClients() throws InterruptedException {
        List<String> clients = commands.keySet().stream()
                .filter(each -> each.startsWith(CLIENT))
                .toList();
        clients.forEach(commands::remove);
        for (String each : clients) {
            end(processes.remove(each));
        }
    }

    synchronized void stop() throws InterruptedException {
        commands.clear();
        for (Process each : processes.values()) {
            end(each);
        }
        processes.clear();
    }

    private static void end(Process process) throws InterruptedException {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroy();
        if (!process.waitFor(10, TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
        started.forEach(ProcessHandle::destroyForcibly);
    }
}
