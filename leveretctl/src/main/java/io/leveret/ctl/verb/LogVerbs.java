package io.leveret.ctl.verb;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.NamePattern;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** Commands for the log and the events of a node. */
public final class LogVerbs {
    public static final List<String> LEVELS = List.of("debug", "info", "warning", "error", "critical", "none");

    private static final Map<String, String> NODE_LEVEL_NAMES =
            Map.of("warning", "warn", "critical", "error", "none", "off");
    private static final int DEFAULT_LINES = 50;
    private static final Option DURATION = Option.withValue(
                    "--duration", "<seconds>", "How long to stream (default: infinity)")
            .withAlias("-d");

    private LogVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of("log_location", Group.LOGS, "Displays the location of the node's log", LogVerbs::printLocation)
                        .withOptions(Option.ignored("--all", "").withAlias("-a")),
                Verb.of("log_tail", Group.LOGS, "Prints the last lines of the log", LogVerbs::tail)
                        .withOptions(Option.withValue("--number", "<number>", "The number of lines (default: 50)")
                                .withAlias("-N")),
                Verb.of(
                                "log_tail_stream",
                                Group.LOGS,
                                "Streams new log lines, for a duration or until interrupted",
                                LogVerbs::stream)
                        .withOptions(DURATION),
                Verb.of("rotate_logs", Group.LOGS, "Rotates the log file", LogVerbs::rotate),
                Verb.of(
                                "set_log_level",
                                Group.LOGS,
                                "Sets the log level until the process restarts",
                                LogVerbs::setLevel)
                        .withArguments("<log_level>"),
                Verb.of(
                                "consume_event_stream",
                                Group.LOGS,
                                "Streams the internal events of a node as JSON lines",
                                LogVerbs::streamEvents)
                        .withOptions(
                                DURATION,
                                Option.withValue(
                                        "--pattern",
                                        "<pattern>",
                                        "Prints only the events whose type matches this regular expression")));
    }

    private static void printLocation(Invocation invocation) {
        String location = invocation.client().get("/node/runtime").path("log").asString("");
        invocation.printInfo("Log file location(s) on node " + invocation.node() + " ...");
        invocation.printResult(
                location,
                ValueFormatter.newObject()
                        .put("result", "ok")
                        .put("value", location)
                        .put("node_name", invocation.node())
                        .set("paths", ValueFormatter.toNode(List.of(location))));
    }

    private static void tail(Invocation invocation) {
        int count = invocation.positiveIntOption("number", DEFAULT_LINES);
        JsonNode slice = invocation.client().get("/node/log?last=" + count);
        invocation.printInfo("Last " + count + " log lines on node " + invocation.node() + " ...");
        if (invocation.isJson()) {
            invocation.print(slice.path("items"));
            return;
        }
        if (slice.path("missed").asLong(0) > 0) {
            invocation.printInfo("(the node has no earlier lines in memory; 'log_location' shows the log file)");
        }
        slice.path("items").forEach(line -> invocation.print(line.asString("")));
    }

    private static void stream(Invocation invocation) {
        follow(
                invocation,
                "/node/log",
                () -> invocation.printInfo("Streaming logs from node " + invocation.node() + " ..."),
                slice -> {
                    long missed = slice.path("missed").asLong(0);
                    if (missed > 0) {
                        String notice =
                                "(" + missed + " lines skipped: the log is written faster than it can be streamed)";
                        invocation.printResult(notice, ValueFormatter.toNode(notice));
                    }
                    slice.path("items").forEach(line -> invocation.printResult(line.asString(""), line));
                });
    }

    private static void streamEvents(Invocation invocation) {
        NamePattern pattern = new NamePattern("--pattern", invocation.options().getOrDefault("pattern", ""));
        follow(invocation, "/node/events", () -> {}, slice -> {
            if (slice.path("missed").asLong(0) > 0) {
                invocation.print(
                        ValueFormatter.newObject().put("event", "events_missed").set("count", slice.path("missed")));
            }
            slice.path("items").values().stream()
                    .filter(event -> pattern.test(event.path("event").asString("")))
                    .forEach(event -> invocation.print(event));
        });
    }

    /**
     * Polls for new entries until the duration has elapsed or the output is closed.
     *
     * @param onStarted runs once the start position is known, so that no later entry is missed
     */
    private static void follow(
            Invocation invocation, String path, Runnable onStarted, Consumer<JsonNode> sliceHandler) {
        int seconds = "infinity".equals(invocation.option("duration"))
                ? Integer.MAX_VALUE
                : invocation.positiveIntOption("duration", Integer.MAX_VALUE);
        AtomicLong next =
                new AtomicLong(invocation.client().get(path).path("next").asLong(0));
        onStarted.run();
        Await.until(seconds, () -> {
            JsonNode slice = invocation.client().get(path + "?from=" + next);
            next.set(slice.path("next").asLong(0));
            sliceHandler.accept(slice);
            return invocation.out().checkError();
        });
    }

    private static void rotate(Invocation invocation) {
        JsonNode response = invocation.call("POST", "/node/log/rotate", null);
        invocation.printInfo("Rotating logs for node " + invocation.node() + " ...");
        if (!response.path("rotated").asBoolean(false)) {
            invocation.printResult(
                    "This has no effect, because the node logs to standard output. Set LEVERET_LOG_FILE to log to a file",
                    response);
        }
    }

    private static void setLevel(Invocation invocation) {
        String level = invocation.argument(0);
        if (!LEVELS.contains(level) && !NODE_LEVEL_NAMES.containsValue(level)) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "level " + level + " is not supported. Try one of " + String.join(", ", LEVELS));
        }
        invocation.call("PUT", "/node/log/level", Map.of("level", NODE_LEVEL_NAMES.getOrDefault(level, level)));
        invocation.printInfo("Setting log level to \"" + level + "\" ...");
    }
}
