package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands for the messages that a node has set aside: see docs/operating/recovery.md. */
final class SetAsideVerbs {
    private static final String LIST = "/node/process/set-aside";
    private static final int AWAIT_SECONDS = 60;
    /** What has held up one queue for a minute, such as an alarm, may hold up a thousand. */
    private static final int AWAIT_AGAIN_SECONDS = 5;

    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");
    private static final long PROGRESS_EVERY = 100_000;
    private static final Option ALL = Option.flag("--all", "Selects all set-aside messages, in place of ids");

    private SetAsideVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                        "list_set_aside",
                        Group.CLUSTER,
                        "Lists the messages that the node has set aside",
                        SetAsideVerbs::list),
                Verb.of(
                                "restore_set_aside",
                                Group.CLUSTER,
                                "Restores set-aside messages to their queue, or to another one",
                                SetAsideVerbs::restore)
                        .withArguments("[<id> ...]", 0, Verb.ANY_NUMBER)
                        .withOptions(
                                ALL,
                                Option.value(
                                        "--queue", "<queue>", "Restores into this queue instead of the original one"),
                                Option.value("--vhost", "<vhost>", "The virtual host of --queue")
                                        .or("-p")),
                Verb.of(
                                "discard_set_aside",
                                Group.CLUSTER,
                                "Deletes messages that the node has set aside",
                                SetAsideVerbs::discard)
                        .withArguments("[<id> ...]", 0, Verb.ANY_NUMBER)
                        .withOptions(ALL));
    }

    /** As in "200 messages of queue 'orders' in vhost '/' (id 1a2b3c4d5)". */
    static String describe(JsonNode entry) {
        long messages = entry.path("messages").asLong(0);
        return messages + (messages == 1 ? " message of " : " messages of ")
                + (entry.hasNonNull("name") ? queue(entry) : "an unknown queue") + " (id " + id(entry) + ")";
    }

    private static String queue(JsonNode named) {
        String queue = HealthVerbs.readable(named);
        // Clients choose the names, and a line break would forge a line of cluster_status.
        return CONTROL.matcher(queue)
                .replaceAll(each -> "\\\\x%02x".formatted((int) each.group().charAt(0)));
    }

    private static String id(JsonNode entry) {
        return entry.path("id").asString("");
    }

    /** What an operator does about the messages that a node has set aside. */
    static String advice(String node) {
        return "Run 'leveretctl -n " + node + " list_set_aside' and check each queue first: a restore duplicates the"
                + " messages of a mirrored queue that lost nothing. Then use restore_set_aside ID for what is missing,"
                + " and discard_set_aside ID for the rest";
    }

    private static void list(Invocation call) {
        JsonNode entries = call.client().get(LIST);
        call.say("Listing the messages that " + call.node() + " has set aside ...");
        List<String> columns = List.of("id", "vhost", "name", "messages", "message_bytes", "since", "reason");
        new Listing(call, columns).addAll(entries).printStream();
    }

    /** All ids are checked before anything changes. */
    private static List<JsonNode> chosen(Invocation call) {
        if (call.has("all") != call.arguments().isEmpty()) {
            throw UsageException.badArgument("Give either --all, or ids from list_set_aside");
        }
        if (call.has("vhost") && !call.has("queue")) {
            throw UsageException.badArgument("--vhost does not select messages. Give their ids from list_set_aside");
        }
        Map<String, JsonNode> byId = new LinkedHashMap<>();
        call.client().get(LIST).forEach(each -> byId.put(id(each), each));
        for (String each : call.arguments()) {
            if (!byId.containsKey(each)) {
                throw CtlException.error(
                        CtlException.DATA,
                        "Node " + call.node() + " has no set-aside messages with the id '" + each
                                + "'. See list_set_aside");
            }
        }
        if (byId.isEmpty()) {
            call.say("Node " + call.node() + " has set nothing aside");
        }
        return call.has("all")
                ? List.copyOf(byId.values())
                : call.arguments().stream().distinct().map(byId::get).toList();
    }

    private static void discard(Invocation call) {
        for (JsonNode each : chosen(call)) {
            ControlClient.NodeResponse answer =
                    call.client().ask("DELETE", LIST + PercentEncoding.path(id(each)), null);
            if (isGone(call, each, answer)) {
                warnGone(call, each);
            } else {
                ControlClient.accepted(answer);
                call.say("Deleted " + describe(each));
            }
        }
    }

    /** The list decides, because a missing vhost has the same status. */
    private static boolean isGone(Invocation call, JsonNode entry, ControlClient.NodeResponse answer) {
        return answer.isMissing()
                && call.client().get(LIST).values().stream().noneMatch(each -> id(each).equals(id(entry)));
    }

    private static void warnGone(Invocation call, JsonNode entry) {
        call.warn("skipped " + describe(entry) + ": restored or discarded meanwhile");
    }

    private static void restore(Invocation call) {
        List<JsonNode> entries = chosen(call);
        call.client().get("/node");
        List<String> failures = new ArrayList<>();
        int seconds = Await.seconds(call, AWAIT_SECONDS);
        for (JsonNode each : entries) {
            ControlClient.NodeResponse last = restore(call, each, seconds);
            seconds = isFinal(last) ? seconds : Math.min(seconds, AWAIT_AGAIN_SECONDS);
            if (last.isOk()) {
                call.say("Restored " + describe(each) + (call.has("queue") ? " to " + queue(last.body()) : ""));
            } else if (isGone(call, each, last)) {
                warnGone(call, each);
            } else {
                failures.add("Cannot restore " + describe(each) + ": " + last.reason());
            }
        }
        if (!failures.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    String.join("\n", failures)
                            + "\nThese stay set aside. Another run adds only the messages that are missing.");
        }
    }

    private static boolean isFinal(ControlClient.NodeResponse answer) {
        return answer.status() < HttpURLConnection.HTTP_UNAVAILABLE;
    }

    private static ControlClient.NodeResponse restore(Invocation call, JsonNode entry, int seconds) {
        String path = PercentEncoding.path("node", "set-aside", id(entry), "restore");
        ObjectNode first = ValueFormatter.NODES.objectNode();
        JsonNode step = call.has("queue") ? first.put("vhost", call.vhost()).put("name", call.option("queue")) : first;
        long told = 0;
        while (true) {
            JsonNode request = step;
            ControlClient.NodeResponse answer = call.client().ask("POST", path, request);
            if (!isFinal(answer)) {
                call.say("Waiting up to " + seconds + " s: " + answer.reason());
                answer = Await.result(seconds, () -> call.client().ask("POST", path, request), SetAsideVerbs::isFinal);
            }
            step = answer.body();
            if (!answer.isOk() || step.path("done").asBoolean(false)) {
                return answer;
            }
            long restored = step.path("next").path("messages").asLong(0);
            if (restored - told >= PROGRESS_EVERY) {
                told = restored;
                call.say("At message " + restored + " of " + describe(entry) + " ...");
            }
        }
    }
}
