package io.leveret.ctl.verb.process;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.NodeUnreachableException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.Causes;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.settings.LocalHost;
import io.leveret.model.settings.RabbitMqSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Commands that stop or wait for a node's process. They use its pid, so they must run on the node's host. */
public final class ProcessVerbs {
    private static final int AWAIT_SECONDS = 300;
    /** Substring of every node's command line. Distinguishes a node from another program with the same pid. */
    private static final String COMMAND_LINE_MARKER = "node-service";

    private ProcessVerbs() {}

    public static List<Verb> all() {
        return List.of(
                Verb.of(
                                "shutdown",
                                Group.NODES,
                                "Stops the process of a node on this machine, and waits until it has exited",
                                call -> stop(call, !call.has("no-wait")))
                        .withOptions(
                                Option.flag("--wait", "Waits until the process has exited (default)"),
                                Option.flag("--no-wait", "Returns without waiting")),
                Verb.of(
                                "stop",
                                Group.NODES,
                                "Stops the process of a node on this machine. With a pid file, waits until it has exited",
                                ProcessVerbs::stop)
                        .withArguments("[<pidfile>]", 0, 1)
                        .withOptions(Option.flag("--idempotent", "Succeeds if the node is not running")),
                Verb.of(
                                "wait",
                                Group.NODES,
                                "Waits until a node on this machine has booted; fails if its process exits",
                                ProcessVerbs::await)
                        .withArguments("[<pidfile>]", 0, 1)
                        .withOptions(Option.withValue("--pid", "<pid>", "The process id, in place of a pid file")
                                .withAlias("-P")));
    }

    private static void stop(Invocation call) {
        try {
            stop(call, !call.args().isEmpty());
        } catch (NodeUnreachableException e) {
            if (!call.has("idempotent")) {
                throw e;
            }
            call.print("Node " + call.node() + " is no longer running");
        }
    }

    private static void stop(Invocation call, boolean waitForExit) {
        ProcessHandle process = findNodeProcess(call);
        call.printInfo("Stopping and halting node " + call.node() + " ...");
        if (!process.destroy() && process.isAlive()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "cannot stop process " + process.pid() + ". Run the command as the node's user, or as root.");
        }
        if (waitForExit && !Await.until(Await.timeoutSeconds(call, AWAIT_SECONDS), () -> !process.isAlive())) {
            throw CtlException.error(
                    CtlException.TIMED_OUT,
                    Causes.timedOut(
                            "waiting for process " + process.pid() + " of node " + call.node() + " to exit",
                            Duration.ofSeconds(Await.timeoutSeconds(call, AWAIT_SECONDS))));
        }
    }

    /** Finds the node's process, using the pid file if given and otherwise the pid that the node reports. */
    private static ProcessHandle findNodeProcess(Invocation call) {
        String pid = call.args().isEmpty()
                ? fetchPid(call)
                : readPidFile(Path.of(call.arg(0)))
                        .orElseThrow(() -> CtlException.error(
                                CtlException.UNAVAILABLE, "there is no process id in " + call.arg(0)));
        return findProcess(pid)
                .filter(ProcessVerbs::isNode)
                .orElseThrow(() -> CtlException.error(
                        CtlException.UNAVAILABLE,
                        "node " + call.node() + " has the process id " + pid
                                + ", which is not a node on this machine. Run the command where the node runs."));
    }

    private static String fetchPid(Invocation call) {
        JsonNode runtime = call.send(LocalOperations.RUNTIME.at());
        String host = runtime.path("host").asString("");
        // In containers all nodes have the same pid, so without this check the wrong node would be stopped.
        // A node before 1.3.0 reports localhost if its host name does not resolve.
        if (!host.equals(LocalHost.lookUp().name()) && !host.equals(RabbitMqSettings.hostName())) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE, "node " + call.node() + " runs on " + host + ". Run the command there.");
        }
        return runtime.path("pid").asString("");
    }

    private static Optional<ProcessHandle> findProcess(String pid) {
        return pid.matches("[1-9][0-9]{0,9}") ? ProcessHandle.of(Long.parseLong(pid)) : Optional.empty();
    }

    private static boolean isNode(ProcessHandle process) {
        if (process.info().commandLine().orElse("").contains(COMMAND_LINE_MARKER)) {
            return true;
        }
        // On Linux, Java reads only the first 4 KiB of the command line, and the jar comes last.
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"), StandardCharsets.ISO_8859_1)
                    .contains(COMMAND_LINE_MARKER);
        } catch (IOException e) {
            return false;
        }
    }

    private static Optional<String> readPidFile(Path file) {
        try {
            return Optional.of(Files.readString(file).strip()).filter(text -> !text.isEmpty());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static void await(Invocation call) {
        String pidOption = call.option("pid");
        if (pidOption == null && call.args().isEmpty()) {
            throw new UsageException("Error (argument validation): \"No pid or pidfile specified\"");
        }
        int seconds = Await.timeoutSeconds(call, AWAIT_SECONDS);
        String pid = pidOption == null ? awaitPidFile(call, seconds) : pidOption;
        call.printInfo("Waiting for node '" + call.node() + "' while OS process '" + pid + "' is running");
        boolean isUp = Await.until(seconds, () -> {
            if (findProcess(pid).isEmpty()) {
                throw CtlException.error(CtlException.UNAVAILABLE, "process_not_running");
            }
            return call.client().isRunning();
        });
        if (!isUp) {
            throw timeoutError(call, seconds);
        }
        call.printInfo("Applications 'rabbit_and_plugins' are running on node '" + call.node() + "'");
    }

    private static String awaitPidFile(Invocation call, int seconds) {
        Path file = Path.of(call.arg(0));
        call.printInfo("Waiting for pid file '" + file + "' to appear");
        if (!Await.until(seconds, () -> readPidFile(file).isPresent())) {
            throw timeoutError(call, seconds);
        }
        String pid = readPidFile(file).orElse("");
        call.printInfo("pid is " + pid);
        return pid;
    }

    private static CtlException timeoutError(Invocation call, int seconds) {
        return new CtlException(
                CtlException.TIMED_OUT,
                "Error: operation wait on node " + call.node() + " timed out. Timeout value used: " + seconds * 1000L);
    }
}
