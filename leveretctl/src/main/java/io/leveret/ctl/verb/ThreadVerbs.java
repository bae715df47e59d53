package io.leveret.ctl.verb;

import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Commands that show what the threads of a node do. They compare samples, so the node keeps nothing for them. */
final class ThreadVerbs {
    private static final int SAMPLE_SECONDS = 5;
    private static final int ROWS_ON_SCREEN = 20;
    private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";
    private static final String EVENT_LOOP = "leveret-loop";

    /** Calls in which a thread waits for work, although Java counts it as running. The last one takes the samples. */
    private static final Pattern IDLE =
            Pattern.compile("(?i)poll|\\.accept|\\.waitFor|SocketDispatcher\\.read|dumpThreads");

    private static final Option SAMPLE_INTERVAL = Option.value(
                    "--sample-interval", "<seconds>", "How long to sample (default: 5)")
            .or("-i");

    private ThreadVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                                "maybe_stuck",
                                Group.RUNTIME,
                                "Prints the stack traces of threads that make no progress",
                                ThreadVerbs::stuck)
                        .withOptions(SAMPLE_INTERVAL),
                Verb.of(
                                "observer",
                                Group.RUNTIME,
                                "Shows the busiest threads until it is interrupted",
                                ThreadVerbs::observe)
                        .withOptions(Option.value("--interval", "<seconds>", "The time between updates (default: 5)")
                                .or("-i")),
                Verb.of(
                                "runtime_thread_stats",
                                Group.RUNTIME,
                                "Samples the CPU use of each thread",
                                ThreadVerbs::statistics)
                        .withOptions(SAMPLE_INTERVAL));
    }

    private static Map<Long, JsonNode> sample(Invocation call) {
        Map<Long, JsonNode> byId = new TreeMap<>();
        call.client()
                .get("/node/threads")
                .forEach(each -> byId.put(each.path("id").asLong(0), each));
        return byId;
    }

    private static void statistics(Invocation call) {
        int seconds = call.positive("sample-interval", SAMPLE_SECONDS);
        call.say("Will collect runtime thread stats on " + call.node() + " for " + seconds + " seconds...");
        busiest(call, seconds, Integer.MAX_VALUE).printList();
    }

    private static void observe(Invocation call) {
        int interval = call.positive("interval", SAMPLE_SECONDS);
        // The first screen comes soon.
        for (int seconds = 1; !call.out().checkError(); seconds = interval) {
            Listing threads = busiest(call, seconds, ROWS_ON_SCREEN);
            if (call.isVerbose()) {
                call.out().print(CLEAR_SCREEN);
            }
            call.say("Node " + call.node() + " is " + call.client().state() + ". Ctrl-C ends this view.");
            threads.printList();
        }
    }

    private static Listing busiest(Invocation call, int seconds, int rowsMax) {
        Map<Long, JsonNode> before = sample(call);
        long start = System.nanoTime();
        Await.pause(seconds);
        Map<Long, JsonNode> after = sample(call);
        double elapsed = System.nanoTime() - start;
        ToLongFunction<Long> used = id -> Math.max(0, nanos(after.get(id)) - nanos(before.get(id)));
        Listing listing = new Listing(call, List.of("cpu_percent", "state", "name"));
        after.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(Comparator.comparingLong(used).reversed()))
                .limit(rowsMax)
                .forEach(each -> listing.add(Map.of(
                        "cpu_percent",
                                ValueFormatter.NODES.numberNode(
                                        Math.round(1000 * used.applyAsLong(each.getKey()) / elapsed) / 10.0),
                        "state", each.getValue().path("state"),
                        "name", each.getValue().path("name"))));
        return listing;
    }

    private static long nanos(@Nullable JsonNode thread) {
        return thread == null ? 0 : thread.path("nanos").asLong(0);
    }

    private static void stuck(Invocation call) {
        int seconds = call.positive("sample-interval", SAMPLE_SECONDS);
        Map<Long, JsonNode> suspects = sample(call);
        call.say("Asking node " + call.node() + " to detect potentially stuck threads...");
        call.say("There are " + suspects.size() + " threads.");
        suspects.values().removeIf(thread -> !hasWork(thread));
        Await.until(seconds, () -> {
            Map<Long, JsonNode> now = sample(call);
            suspects.entrySet()
                    .removeIf(each -> !each.getValue()
                            .path("stack")
                            .equals(now.getOrDefault(each.getKey(), ValueFormatter.NODES.missingNode())
                                    .path("stack")));
            return suspects.isEmpty();
        });
        StringBuilder text = new StringBuilder("Found " + suspects.size() + " suspicious threads.");
        for (JsonNode thread : suspects.values()) {
            String state = thread.path("deadlocked").asBoolean(false)
                    ? "deadlocked"
                    : thread.path("state").asString("");
            text.append("\n\n")
                    .append(thread.path("name").asString(""))
                    .append(": ")
                    .append(state);
            thread.path("stack").forEach(frame -> text.append("\n\tat ").append(frame.asString("")));
        }
        call.tell(text.toString(), ValueFormatter.NODES.arrayNode().addAll(suspects.values()));
    }

    /** Most threads that wait are idle. An event loop must never wait. */
    private static boolean hasWork(JsonNode thread) {
        String innermost = thread.path("stack").path(0).asString("");
        return switch (thread.path("state").asString("")) {
            case "blocked" -> true;
            case "runnable" -> !innermost.isEmpty() && !IDLE.matcher(innermost).find();
            default ->
                thread.path("deadlocked").asBoolean(false)
                        || thread.path("name").asString("").startsWith(EVENT_LOOP);
        };
    }
}
