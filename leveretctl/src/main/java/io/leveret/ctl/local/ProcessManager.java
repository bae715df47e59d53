package io.leveret.ctl.local;

import io.leveret.ctl.command.Await;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Starts and stops the local cluster's background processes, and tracks them with pid files. Not thread-safe. */
final class ProcessManager {
    private static final int KILL_TIMEOUT_SECONDS = 10;

    /** Runs a command detached from the terminal: with setsid, or else (as on macOS) by ignoring HUP and INT. */
    private static final String DETACH_SCRIPT =
            "trap '' HUP; command -v setsid >/dev/null && exec setsid \"$@\"; trap '' INT; exec \"$@\"";

    /** Matches the command line of our processes, which is just the executable, or empty, while one starts or exits. */
    private static final Pattern COMMAND_LINE =
            Pattern.compile("node-service|admin-ui|/run-node|/run-admin|/prepare-node|/java$|^$");

    private final ClusterDirectory dir;
    private final Map<String, ProcessHandle> launched = new HashMap<>();

    ProcessManager(ClusterDirectory dir) {
        this.dir = dir;
    }

    void launch(String name, List<String> command, SavedEnvironment settings, Map<String, String> env)
            throws IOException {
        Files.createDirectories(dir.processDir(name));
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", DETACH_SCRIPT, "sh")
                .directory(settings.directory().toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(dir.logFile(name).toFile()));
        builder.command().addAll(command);
        builder.environment().putAll(settings.variables());
        builder.environment().putAll(env);
        ProcessHandle process = builder.start().toHandle();
        launched.put(name, process);
        Files.writeString(pidFile(name), process.pid() + "\n");
    }

    boolean isRunning(String name) {
        return find(name).isPresent();
    }

    Optional<ProcessHandle> find(String name) {
        if (launched.containsKey(name)) {
            return Optional.of(launched.get(name)).filter(ProcessHandle::isAlive);
        }
        try {
            String pid = Files.exists(pidFile(name))
                    ? Files.readString(pidFile(name)).strip()
                    : "";
            // After a reboot, the pid may belong to another program.
            return pid.matches("\\d{1,18}")
                    ? ProcessHandle.of(Long.parseLong(pid))
                            .filter(process -> COMMAND_LINE
                                    .matcher(process.info().commandLine().orElse(""))
                                    .find())
                            .filter(ProcessManager::isAliveAndNotZombie)
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the process is alive and not a zombie. Zombies linger in containers whose init does not reap them. */
    private static boolean isAliveAndNotZombie(ProcessHandle process) {
        try {
            Path status = Path.of("/proc/" + process.pid() + "/status");
            return !Files.readString(status, StandardCharsets.ISO_8859_1).contains("State:\tZ");
        } catch (IOException e) {
            return process.isAlive();
        }
    }

    /** Stops a process gracefully, and kills it after the timeout. */
    void stop(String name, int timeoutSeconds) throws IOException {
        find(name).ifPresent(process -> {
            process.destroy();
            Await.until(timeoutSeconds, () -> !isAliveAndNotZombie(process));
        });
        kill(name);
    }

    void kill(String name) throws IOException {
        find(name).ifPresent(process -> {
            process.destroyForcibly();
            if (!Await.until(KILL_TIMEOUT_SECONDS, () -> !isAliveAndNotZombie(process))) {
                throw new LocalCommandException(name + " (process " + process.pid()
                        + ") did not exit after SIGKILL. Check whether it belongs to another user");
            }
        });
        Files.deleteIfExists(pidFile(name));
    }

    private Path pidFile(String name) {
        return dir.processDir(name).resolve("node.pid");
    }
}
