package io.leveret.ctl.verb;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.NodeUnreachableException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.Causes;
import io.leveret.model.settings.RabbitMqSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * Commands that stop the process of a node, or wait for it. They work on the machine or in the container of the node,
 * because they use the id of its process.
 */
final class ProcessVerbs {
    private static final int AWAIT_SECONDS = 300;
    /** A part of the command line of every node. It tells a node from another program with the same process id. */
    private static final String PROGRAM = "node-service";

    private ProcessVerbs() {}

    static List<Verb> all() {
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
                        .withOptions(Option.value("--pid", "<pid>", "The process id, in place of a pid file")
                                .or("-P")));
    }

    private static void stop(Invocation call) {
        try {
            stop(call, !call.arguments().isEmpty());
        } catch (NodeUnreachableException e) {
            if (!call.has("idempotent")) {
                throw e;
            }
            call.print("Node " + call.node() + " is no longer running");
        }
    }

    private static void stop(Invocation call, boolean isAwaited) {
        ProcessHandle process = running(call);
        call.say("Stopping and halting node " + call.node() + " ...");
        process.destroy();
        if (isAwaited && !Await.until(Await.seconds(call, AWAIT_SECONDS), () -> !process.isAlive())) {
            throw CtlException.error(
                    CtlException.TIMED_OUT,
                    Causes.timedOut(
                            "waiting for process " + process.pid() + " of node " + call.node() + " to exit",
                            Duration.ofSeconds(Await.seconds(call, AWAIT_SECONDS))));
        }
    }

    /** The process of the node, by a pid file or by what the node says. */
    private static ProcessHandle running(Invocation call) {
        String pid = call.arguments().isEmpty()
                ? toldPid(call)
                : pidIn(Path.of(call.argument(0)))
                        .orElseThrow(() -> CtlException.error(
                                CtlException.UNAVAILABLE, "there is no process id in " + call.argument(0)));
        return process(pid)
                .filter(process -> isNode(process.pid()))
                .orElseThrow(() -> CtlException.error(
                        CtlException.UNAVAILABLE,
                        "node " + call.node() + " has the process id " + pid
                                + ", which is not a node on this machine. Run the command where the node runs."));
    }

    private static String toldPid(Invocation call) {
        JsonNode runtime = call.client().get("/node/runtime");
        String host = runtime.path("host").asString("");
        // In containers all nodes have the same process id, so this would stop the wrong one.
        if (!host.equals(RabbitMqSettings.hostName())) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE, "node " + call.node() + " runs on " + host + ". Run the command there.");
        }
        return runtime.path("pid").asString("");
    }

    private static Optional<ProcessHandle> process(String pid) {
        return pid.matches("[1-9][0-9]{0,9}") ? ProcessHandle.of(Long.parseLong(pid)) : Optional.empty();
    }

    private static boolean isNode(long pid) {
        try {
            return Files.readString(Path.of("/proc/" + pid + "/cmdline")).contains(PROGRAM);
        } catch (IOException e) {
            return false;
        }
    }

    private static Optional<String> pidIn(Path file) {
        try {
            return Optional.of(Files.readString(file).strip()).filter(text -> !text.isEmpty());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static void await(Invocation call) {
        String given = call.option("pid");
        if (given == null && call.arguments().isEmpty()) {
            throw new UsageException("Error (argument validation): \"No pid or pidfile specified\"");
        }
        int seconds = Await.seconds(call, AWAIT_SECONDS);
        String pid = given == null ? pidOnceWritten(call, seconds) : given;
        call.say("Waiting for node '" + call.node() + "' while OS process '" + pid + "' is running");
        boolean isUp = Await.until(seconds, () -> {
            if (process(pid).isEmpty()) {
                throw CtlException.error(CtlException.UNAVAILABLE, "process_not_running");
            }
            return call.client().isRunning();
        });
        if (!isUp) {
            throw timedOut(call, seconds);
        }
        call.say("Applications 'rabbit_and_plugins' are running on node '" + call.node() + "'");
    }

    private static String pidOnceWritten(Invocation call, int seconds) {
        Path file = Path.of(call.argument(0));
        call.say("Waiting for pid file '" + file + "' to appear");
        if (!Await.until(seconds, () -> pidIn(file).isPresent())) {
            throw timedOut(call, seconds);
        }
        String pid = pidIn(file).orElse("");
        call.say("pid is " + pid);
        return pid;
    }

    private static CtlException timedOut(Invocation call, int seconds) {
        return new CtlException(
                CtlException.TIMED_OUT,
                "Error: operation wait on node " + call.node() + " timed out. Timeout value used: " + seconds * 1000L);
    }
}
