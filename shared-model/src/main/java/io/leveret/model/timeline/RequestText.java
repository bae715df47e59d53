package io.leveret.model.timeline;

import static java.util.Map.entry;

import io.leveret.model.timeline.TimelineEntry.Action;
import java.util.Map;

/** Turns the stored verb, kind and name of a request into a sentence, whose subject is its author. Deterministic. */
final class RequestText {
    /** The phrases of the actions that do not read as "verb kind name", by verb and kind. {@code %s} is the name. */
    private static final Map<String, String> PHRASES = Map.ofEntries(
            entry("bind binding", "bind exchange %s"),
            entry("delete binding", "delete the binding from exchange %s"),
            entry("end the move from queue", "finish taking messages out of queue %s"),
            entry("cancel synchronisation of queue", "cancel the synchronisation of queue %s"),
            entry("pause deliveries of queue", "pause the deliveries of queue %s"),
            entry("resume deliveries of queue", "resume the deliveries of queue %s"),
            entry("synchronise queues", "start to synchronise all waiting mirrors"),
            entry("synchronise queue", "start to synchronise queue %s"),
            entry("rebalance queues", "rebalance the leaders of %s queues"),
            entry("cancel the rebalance of queues", "cancel the rebalance"),
            entry("save permission", "set the permissions of user %s"),
            entry("delete permission", "clear the permissions of user %s"),
            entry("save topic permission", "set the topic permissions of user %s"),
            entry("delete topic permission", "clear topic permissions of user %s"),
            entry("protect vhost", "protect vhost %s from deletion"),
            entry("unprotect vhost", "remove the deletion protection of vhost %s"),
            entry("save cluster name", "rename the cluster to %s"),
            entry("track login sources on node", "start tracking login sources on node %s"),
            entry("delete node", "remove node %s from the cluster"),
            entry("reset statistics", "reset the statistics of all nodes"),
            entry("reset login attempts", "reset the login attempts on node %s"),
            entry("discard set-aside messages", "discard the set-aside messages with id %s"),
            entry("delete retained message", "delete the retained message of topic %s"),
            entry("restart federation-link", "restart federation link %s"),
            entry("apply definitions", "apply a definitions file"),
            entry("start migration", "start the migration from RabbitMQ"),
            entry("drain migration", "start moving the backlog of the migration"),
            entry("back migration", "reverse the migration"),
            entry("finish migration", "finish the migration"),
            entry("follow replication", "make vhost %s a passive copy of another cluster's"),
            entry("promote replication", "promote passive vhost %s"),
            entry("switchover replication", "swap the active and the passive cluster of vhost %s"),
            entry("forget replication", "forget the other cluster of vhost %s"));

    private static final Map<String, String> IRREGULAR_PAST = Map.of(
            "apply", "applied",
            "bind", "bound",
            "cancel", "cancelled",
            "forget", "forgot",
            "get", "got",
            "make", "made",
            "reset", "reset",
            "set", "set",
            "stop", "stopped",
            "swap", "swapped");

    private RequestText() {}

    /** Returns "Saved policy ha in vhost /", or "Tried to save policy ha in vhost /" unless it is known to be done. */
    static String sentence(Action action, boolean isDone) {
        boolean addsVhost = !action.vhost().isEmpty()
                && !action.kind().equals("vhost")
                && !action.kind().equals("replication");
        String phrase = phrase(action).strip() + (addsVhost ? " in vhost " + action.vhost() : "");
        String verb = phrase.split(" ", 2)[0];
        if (!isDone || verb.isEmpty()) {
            return "Tried to " + phrase;
        }
        String past = IRREGULAR_PAST.getOrDefault(verb, verb + (verb.endsWith("e") ? "d" : "ed"));
        return Character.toUpperCase(past.charAt(0)) + past.substring(1) + phrase.substring(verb.length());
    }

    private static String phrase(Action action) {
        String name = action.name();
        String key = action.verb() + " " + action.kind();
        if (key.equals("import definitions")) {
            return name.equals("all") ? key : key + " from " + name;
        } else if (action.kind().equals("vhost limit") || action.kind().equals("user limit")) {
            // The verb reads "set max-channels of", and the name of a user's limit "ann: max-channels".
            int end = name.lastIndexOf(": ");
            return action.verb().replaceFirst("(\\w+) (.*) of", "$1 the limit $2")
                    + (action.kind().equals("user limit")
                            ? " of user " + (end < 0 ? name : name.substring(0, end))
                            : "");
        }
        String phrase = PHRASES.get(key);
        return phrase == null ? key + " " + name : phrase.replace("%s", name);
    }
}
