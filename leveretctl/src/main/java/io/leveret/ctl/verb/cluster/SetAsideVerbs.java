package io.leveret.ctl.verb.cluster;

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
import io.leveret.ctl.verb.health.HealthVerbs;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.ProcessOperations;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands for set-aside messages, which a node could not safely return to a queue: see docs/operating/recovery.md. */
public final class SetAsideVerbs {
    private static final int AWAIT_SECONDS = 60;
    /** Reduced timeout once a restore has timed out, since the cause (such as an alarm) may block every queue. */
    private static final int SHORT_AWAIT_SECONDS = 5;

    private static final Pattern CONTROL_CHARACTER = Pattern.compile("\\p{Cc}");
    private static final long PROGRESS_INTERVAL = 100_000;
    private static final Option ALL = Option.flag("--all", "Selects all set-aside messages, in place of ids");

    private SetAsideVerbs() {}

    public static List<Verb> all() {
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
                                Option.withValue(
                                        "--queue", "<queue>", "Restores into this queue instead of the original one"),
                                Option.withValue("--vhost", "<vhost>", "The virtual host of --queue")
                                        .withAlias("-p")),
                Verb.of(
                                "discard_set_aside",
                                Group.CLUSTER,
                                "Deletes messages that the node has set aside",
                                SetAsideVerbs::discard)
                        .withArguments("[<id> ...]", 0, Verb.ANY_NUMBER)
                        .withOptions(ALL));
    }

    /** Returns a description such as "200 messages of queue 'orders' in vhost '/' (id 1a2b3c4d5)". */
    static String describe(JsonNode entry) {
        long messages = entry.path("messages").asLong(0);
        return messages + (messages == 1 ? " message of " : " messages of ")
                + (entry.hasNonNull("name") ? describeQueue(entry) : "an unknown queue") + " (id " + id(entry) + ")";
    }

    private static String describeQueue(JsonNode entry) {
        String queue = HealthVerbs.describeQueue(entry);
        // Clients choose queue names, so escape line breaks to prevent forged lines in cluster_status.
        return CONTROL_CHARACTER
                .matcher(queue)
                .replaceAll(match -> "\\\\x%02x".formatted((int) match.group().charAt(0)));
    }

    private static String id(JsonNode entry) {
        return entry.path("id").asString("");
    }

    /** Returns instructions for an operator on handling a node's set-aside messages. */
    static String advice(String node) {
        return "Run 'leveretctl -n " + node + " list_set_aside' and check each queue first: a restore duplicates the"
                + " messages of a mirrored queue that lost nothing. Then use restore_set_aside ID for what is missing,"
                + " and discard_set_aside ID for the rest";
    }

    private static void list(Invocation call) {
        JsonNode entries = call.send(ProcessOperations.SET_ASIDE.at());
        call.printInfo("Listing the messages that " + call.node() + " has set aside ...");
        List<String> columns = List.of("id", "vhost", "name", "messages", "message_bytes", "since", "reason");
        new Listing(call, columns).addAll(entries).printStream();
    }

    /** Returns the set-aside entries selected on the command line. Validates all ids before anything is changed. */
    private static List<JsonNode> selectEntries(Invocation call) {
        if (call.has("all") != call.args().isEmpty()) {
            throw UsageException.badArgument("Give either --all, or ids from list_set_aside");
        }
        if (call.has("vhost") && !call.has("queue")) {
            throw UsageException.badArgument("--vhost does not select messages. Give their ids from list_set_aside");
        }
        Map<String, JsonNode> byId = new LinkedHashMap<>();
        call.send(ProcessOperations.SET_ASIDE.at()).forEach(entry -> byId.put(id(entry), entry));
        for (String id : call.args()) {
            if (!byId.containsKey(id)) {
                throw CtlException.error(
                        CtlException.DATA_ERROR,
                        "Node " + call.node() + " has no set-aside messages with the id '" + id
                                + "'. See list_set_aside");
            }
        }
        if (byId.isEmpty()) {
            call.printInfo("Node " + call.node() + " has set nothing aside");
        }
        return call.has("all")
                ? List.copyOf(byId.values())
                : call.args().stream().distinct().map(byId::get).toList();
    }

    private static void discard(Invocation call) {
        for (JsonNode entry : selectEntries(call)) {
            ControlClient.Response response = call.request(ProcessOperations.DISCARD_SET_ASIDE.at(id(entry)));
            if (isGone(call, entry, response)) {
                warnGone(call, entry);
            } else {
                response.bodyOrThrow();
                call.printInfo("Deleted " + describe(entry));
            }
        }
    }

    /** Returns whether the entry was deleted. A 404 can also mean a missing vhost, so this re-fetches the list. */
    private static boolean isGone(Invocation call, JsonNode entry, ControlClient.Response response) {
        return response.isMissing()
                && call.send(ProcessOperations.SET_ASIDE.at()).values().stream()
                        .noneMatch(other -> id(other).equals(id(entry)));
    }

    private static void warnGone(Invocation call, JsonNode entry) {
        call.warn("skipped " + describe(entry) + ": restored or discarded meanwhile");
    }

    private static void restore(Invocation call) {
        List<JsonNode> entries = selectEntries(call);
        call.requireRunning();
        List<String> failures = new ArrayList<>();
        int seconds = Await.timeoutSeconds(call, AWAIT_SECONDS);
        for (JsonNode entry : entries) {
            ControlClient.Response result = restore(call, entry, seconds);
            seconds = isFinal(result) ? seconds : Math.min(seconds, SHORT_AWAIT_SECONDS);
            if (result.isOk()) {
                call.printInfo("Restored " + describe(entry)
                        + (call.has("queue") ? " to " + describeQueue(result.body()) : ""));
            } else if (isGone(call, entry, result)) {
                warnGone(call, entry);
            } else {
                failures.add("Cannot restore " + describe(entry) + ": " + result.reason());
            }
        }
        if (!failures.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    String.join("\n", failures)
                            + "\nThese stay set aside. Another run adds only the messages that are missing.");
        }
    }

    private static boolean isFinal(ControlClient.Response response) {
        return response.status() < HttpURLConnection.HTTP_UNAVAILABLE;
    }

    private static ControlClient.Response restore(Invocation call, JsonNode entry, int seconds) {
        Call<?> restore = LocalOperations.RESTORE_SET_ASIDE.at(id(entry));
        ObjectNode initialRequest = ValueFormatter.newObject();
        JsonNode step = call.has("queue")
                ? initialRequest.put("vhost", call.vhost()).put("name", call.option("queue"))
                : initialRequest;
        long lastReported = 0;
        while (true) {
            JsonNode request = step;
            ControlClient.Response response = call.request(restore.withBody(request));
            if (!isFinal(response)) {
                call.printInfo("Waiting up to " + seconds + " s: " + response.reason());
                response = Await.retry(seconds, () -> call.request(restore.withBody(request)), SetAsideVerbs::isFinal);
            }
            step = response.body();
            if (!response.isOk() || step.path("done").asBoolean(false)) {
                return response;
            }
            long restored = step.path("next").path("messages").asLong(0);
            if (restored - lastReported >= PROGRESS_INTERVAL) {
                lastReported = restored;
                call.printInfo("At message " + restored + " of " + describe(entry) + " ...");
            }
        }
    }
}
