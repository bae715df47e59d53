package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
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

    private static final Map<String, String> NAMES_OF_NODE =
            Map.of("warning", "warn", "critical", "error", "none", "off");
    private static final int LINES = 50;
    private static final Option DURATION = Option.value(
                    "--duration", "<seconds>", "How long to stream (default: infinity)")
            .or("-d");

    private LogVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of("log_location", Group.LOGS, "Displays the location of the node's log", LogVerbs::location)
                        .withOptions(Option.ignored("--all", "").or("-a")),
                Verb.of("log_tail", Group.LOGS, "Prints the last lines of the log", LogVerbs::tail)
                        .withOptions(Option.value("--number", "<number>", "The number of lines (default: 50)")
                                .or("-N")),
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
                                LogVerbs::events)
                        .withOptions(
                                DURATION,
                                Option.value(
                                        "--pattern",
                                        "<pattern>",
                                        "Prints only the events whose type matches this regular expression")));
    }

    private static void location(Invocation call) {
        String place = call.client().get("/node/runtime").path("log").asString("");
        call.say("Log file location(s) on node " + call.node() + " ...");
        call.tell(
                place,
                ValueFormatter.NODES
                        .objectNode()
                        .put("result", "ok")
                        .put("value", place)
                        .put("node_name", call.node())
                        .set("paths", ValueFormatter.of(List.of(place))));
    }

    private static void tail(Invocation call) {
        int count = call.positive("number", LINES);
        JsonNode slice = call.client().get("/node/log?last=" + count);
        call.say("Last " + count + " log lines on node " + call.node() + " ...");
        if (call.isJson()) {
            call.print(slice.path("items"));
            return;
        }
        if (slice.path("missed").asLong(0) > 0) {
            call.say("(the node has no earlier lines in memory; 'log_location' shows the log file)");
        }
        slice.path("items").forEach(line -> call.print(line.asString("")));
    }

    private static void stream(Invocation call) {
        follow(call, "/node/log", () -> call.say("Streaming logs from node " + call.node() + " ..."), slice -> {
            long missed = slice.path("missed").asLong(0);
            if (missed > 0) {
                String note = "(" + missed + " lines skipped: the log is written faster than it can be streamed)";
                call.tell(note, ValueFormatter.of(note));
            }
            slice.path("items").forEach(line -> call.tell(line.asString(""), line));
        });
    }

    private static void events(Invocation call) {
        NamePattern wanted = new NamePattern("--pattern", call.options().getOrDefault("pattern", ""));
        follow(call, "/node/events", () -> {}, slice -> {
            if (slice.path("missed").asLong(0) > 0) {
                call.print(ValueFormatter.NODES
                        .objectNode()
                        .put("event", "events_missed")
                        .set("count", slice.path("missed")));
            }
            slice.path("items").values().stream()
                    .filter(event -> wanted.test(event.path("event").asString("")))
                    .forEach(event -> call.print(event));
        });
    }

    /**
     * Asks for what is new, until the time is over or nobody reads the output any more.
     *
     * @param begun runs when all that follows will be seen
     */
    private static void follow(Invocation call, String path, Runnable begun, Consumer<JsonNode> slices) {
        int seconds = "infinity".equals(call.option("duration"))
                ? Integer.MAX_VALUE
                : call.positive("duration", Integer.MAX_VALUE);
        AtomicLong next = new AtomicLong(call.client().get(path).path("next").asLong(0));
        begun.run();
        Await.until(seconds, () -> {
            JsonNode slice = call.client().get(path + "?from=" + next);
            next.set(slice.path("next").asLong(0));
            slices.accept(slice);
            return call.out().checkError();
        });
    }

    private static void rotate(Invocation call) {
        JsonNode answer = ControlClient.accepted(call.client().ask("POST", "/node/log/rotate", null))
                .body();
        call.say("Rotating logs for node " + call.node() + " ...");
        if (!answer.path("rotated").asBoolean(false)) {
            call.tell(
                    "This has no effect, because the node logs to standard output. Set LEVERET_LOG_FILE to log to a file",
                    answer);
        }
    }

    private static void setLevel(Invocation call) {
        String level = call.argument(0);
        if (!LEVELS.contains(level) && !NAMES_OF_NODE.containsValue(level)) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "level " + level + " is not supported. Try one of " + String.join(", ", LEVELS));
        }
        ControlClient.accepted(
                call.client().ask("PUT", "/node/log/level", Map.of("level", NAMES_OF_NODE.getOrDefault(level, level))));
        call.say("Setting log level to \"" + level + "\" ...");
    }
}
