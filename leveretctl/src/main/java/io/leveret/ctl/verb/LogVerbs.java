package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlFailure;
import io.leveret.ctl.client.UsageFailure;
import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Call;
import io.leveret.ctl.command.Texts;
import io.leveret.ctl.command.Verb;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import tools.jackson.databind.JsonNode;

/** Commands for the log and the events of a node. */
public final class LogVerbs {
    public static final List<String> LEVELS = List.of("debug", "info", "warning", "error", "critical", "none");

    private static final String GROUP = "Log and events";
    private static final Map<String, String> NAMES_OF_NODE =
            Map.of("warning", "warn", "critical", "error", "none", "off");
    private static final int LINES = 50;

    private LogVerbs() {}

    static List<Verb> all() {
        return List.of(
                new Verb(
                        "log_location",
                        GROUP,
                        "Shows where the log of a node is",
                        "[--all|-a]",
                        List.of("--all|-a"),
                        0,
                        0,
                        LogVerbs::location),
                Verb.withOptions("log_tail", GROUP, "Prints the last lines of the log", LogVerbs::tail, "--number|-N"),
                Verb.withOptions(
                        "log_tail_stream",
                        GROUP,
                        "Prints new lines of the log, for some seconds or until it is interrupted",
                        LogVerbs::stream,
                        "--duration|-d"),
                Verb.plain("rotate_logs", GROUP, "Lets the log go on in an empty file", LogVerbs::rotate),
                new Verb(
                        "set_log_level",
                        GROUP,
                        "Sets the level of the log until the process ends",
                        "<log_level>",
                        List.of(),
                        1,
                        1,
                        LogVerbs::setLevel),
                Verb.withOptions(
                        "consume_event_stream",
                        GROUP,
                        "Prints the events of a node as JSON, one on each line",
                        LogVerbs::events,
                        "--duration|-d",
                        "--pattern"));
    }

    private static void location(Call call) {
        String place = call.client().get("/node/runtime").path("log").asString("");
        call.say("Log file location(s) on node " + call.node() + " ...");
        call.tell(place, Texts.NODES.objectNode().put("result", "ok").put("value", place));
    }

    private static void tail(Call call) {
        int count = call.positive("number", LINES);
        JsonNode slice = call.client().get("/node/log?last=" + count);
        call.say("Last " + count + " log lines on node " + call.node() + " ...");
        if (call.isJson()) {
            call.print(slice.path("items"));
            return;
        }
        if (slice.path("missed").asLong(0) > 0) {
            call.say("(the node has no earlier lines in memory; 'log_location' says where they are)");
        }
        slice.path("items").forEach(line -> call.print(line.asString("")));
    }

    private static void stream(Call call) {
        follow(call, "/node/log", () -> call.say("Streaming logs from node " + call.node() + " ..."), slice -> {
            long missed = slice.path("missed").asLong(0);
            if (missed > 0) {
                String note = "(" + missed + " lines came too fast to be shown)";
                call.tell(note, Texts.of(note));
            }
            slice.path("items").forEach(line -> call.tell(line.asString(""), line));
        });
    }

    private static void events(Call call) {
        Pattern wanted;
        try {
            wanted = Pattern.compile(call.options().getOrDefault("pattern", ""));
        } catch (PatternSyntaxException e) {
            throw UsageFailure.badArgument("--pattern is not a regular expression: " + e.getDescription());
        }
        follow(call, "/node/events", () -> {}, slice -> {
            if (slice.path("missed").asLong(0) > 0) {
                call.print(
                        Texts.NODES.objectNode().put("event", "events_missed").set("count", slice.path("missed")));
            }
            slice.path("items").values().stream()
                    .filter(event ->
                            wanted.matcher(event.path("event").asString("")).find())
                    .forEach(event -> call.print(event));
        });
    }

    /**
     * Asks for what is new, until the time is over or nobody reads the output any more.
     *
     * @param begun runs when all that follows will be seen
     */
    private static void follow(Call call, String path, Runnable begun, Consumer<JsonNode> slices) {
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

    private static void rotate(Call call) {
        JsonNode answer = ControlClient.accepted(call.client().ask("POST", "/node/log/rotate", null))
                .body();
        call.say("Rotating logs for node " + call.node() + " ...");
        if (!answer.path("rotated").asBoolean(false)) {
            call.tell(
                    "This has no effect, because the node logs to standard output. LEVERET_LOG_FILE gives it a file",
                    answer);
        }
    }

    private static void setLevel(Call call) {
        String level = call.argument(0);
        if (!LEVELS.contains(level) && !NAMES_OF_NODE.containsValue(level)) {
            throw CtlFailure.error(
                    CtlFailure.UNAVAILABLE,
                    "level " + level + " is not supported. Try one of " + String.join(", ", LEVELS));
        }
        ControlClient.accepted(
                call.client().ask("PUT", "/node/log/level", Map.of("level", NAMES_OF_NODE.getOrDefault(level, level))));
        call.say("Setting log level to \"" + level + "\" ...");
    }
}
