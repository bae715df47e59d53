package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.StandbyView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The command for a passive cluster. */
final class StandbyVerbs {
    private static final List<String> COLUMNS = List.of(
            "vhost", "state", "messages_waiting", "lag_seconds", "messages_moved", "messages_unroutable", "reason");
    private static final List<String> QUEUE_COLUMNS =
            List.of("vhost", "name", "messages", "messages_waiting", "lag_seconds", "reason");
    private static final String SET_ASIDE = "messages_set_aside";
    private static final int SWITCHOVER_SECONDS = 120;

    private StandbyVerbs() {}

    static List<Verb> all() {
        return List.of(Verb.of(
                        "standby",
                        Group.STANDBY,
                        "Replicates from an active cluster, displays the replication lag, verifies the copy, or makes this passive cluster active",
                        StandbyVerbs::run)
                .withArguments(
                        "(follow <amqp_uri>[,<amqp_uri> ...] | status | verify [<queue>] | switchover [<amqp_uri>[,<amqp_uri> ...]] | promote | forget)",
                        1,
                        3)
                .withOptions(
                        Option.VHOST,
                        Option.flag("--force", "follow: replaces a vhost that is in use, and sets its messages aside"),
                        Option.flag("--queues", "status: lists each queue"),
                        Option.flag("--followers", "status: lists only the active vhosts and their followers")));
    }

    private static void run(Invocation call) {
        String what = call.argument(0);
        int more = call.arguments().size() - 1;
        if ((call.has("force") && !what.equals("follow"))
                || ((call.has("queues") || call.has("followers")) && !what.equals("status"))
                || (call.has("queues") && call.has("followers"))) {
            throw UsageException.badArgument("--force belongs to follow, and either --queues or --followers to status");
        } else if (what.equals("follow") && more > 0) {
            follow(call);
        } else if (what.equals("status") && more == 0) {
            status(call);
        } else if (what.equals("switchover") && more <= 1) {
            switchOver(call);
        } else if (what.equals("promote") && more == 0) {
            promote(call);
        } else if (what.equals("verify") && more <= 1) {
            new StandbyVerification(call)
                    .run(passiveVhosts(call, "'standby verify'"), more == 0 ? null : call.argument(1));
        } else if (what.equals("forget") && more == 0) {
            forget(call);
        } else {
            throw UsageException.badArgument(
                    "expected follow with the URIs of the active cluster, status, verify, switchover, promote, or forget");
        }
    }

    /** A password may have a comma. */
    private static List<String> uris(Invocation call) {
        return call.arguments().size() < 2
                ? List.of()
                : List.of(call.argument(1).split(",\\s*(?=(?i)amqps?://)"));
    }

    private static void follow(Invocation call) {
        NodeResponse answer = call.client()
                .ask(
                        "PUT",
                        PercentEncoding.path("standby", call.vhost()),
                        Map.of("uris", uris(call), "force", call.has("force")));
        if (answer.isMissing()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "node " + call.node() + " runs an older release. Upgrade all nodes first");
        }
        JsonNode warning = ControlClient.accepted(answer).body().path("warning");
        if (call.arguments().size() == 3) {
            call.say("The HTTP URI is ignored: replication needs only the AMQP port.");
        }
        if (warning.isString()) {
            call.print("Virtual host '" + call.vhost() + "' is passive, and waits for the active cluster: "
                    + warning.asString());
        } else {
            call.say("This cluster now replicates from the active one in virtual host '" + call.vhost()
                    + "'. 'standby status' shows the replication lag.");
        }
    }

    /** The vhosts that belong to a pair. A node of release 0.3.0 has none. */
    private static List<JsonNode> paired(Invocation call) {
        NodeResponse answer = call.client().ask("GET", "/standby", null);
        return answer.isMissing()
                ? List.of()
                : ControlClient.accepted(answer).body().values().stream()
                        .filter(each -> isSelected(call, each))
                        .toList();
    }

    private static List<JsonNode> notActive(List<JsonNode> vhosts) {
        return vhosts.stream()
                .filter(each -> !each.path("role").asString().equals(StandbyView.ACTIVE))
                .toList();
    }

    private static List<String> passiveVhosts(Invocation call, String command) {
        List<String> vhosts = paired(call).stream()
                .filter(each -> each.has("link"))
                .map(each -> each.path("vhost").asString())
                .toList();
        if (vhosts.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "no matching virtual host is passive in this cluster. Run " + command + " on the passive cluster");
        }
        return vhosts;
    }

    /** The links of release 0.3.0 that are not converted yet: shovels from a queue of the active cluster. */
    private static List<JsonNode> formerLinks(Invocation call, List<JsonNode> converted) {
        List<JsonNode> shovels = call.client().get("/shovels").values().stream().toList();
        return call.client().get("/parameters/shovel").values().stream()
                .filter(each ->
                        each.path("value").path("src-queue").asString("").equals(QueueKind.STANDBY_NAME))
                .filter(each ->
                        isSelected(call, each) && converted.stream().noneMatch(vhost -> isSame(vhost, each, "vhost")))
                .map(each -> shovels.stream()
                        .filter(shovel -> isSame(shovel, each, "vhost") && isSame(shovel, each, "name"))
                        .findFirst()
                        .orElse(each))
                .toList();
    }

    private static boolean isSelected(Invocation call, JsonNode object) {
        return !call.has("vhost") || object.path("vhost").asString("").equals(call.vhost());
    }

    private static boolean isSame(JsonNode one, JsonNode other, String field) {
        return one.path(field).equals(other.path(field));
    }

    private static void status(Invocation call) {
        call.say("Replication status on node " + call.node() + " ...");
        List<JsonNode> paired = paired(call);
        List<JsonNode> active =
                paired.stream().filter(each -> !each.has("link")).toList();
        List<JsonNode> rows = call.has("followers") ? List.of() : links(call, notActive(paired));
        // Scripts take any row of a quiet status for a passive vhost.
        boolean hasFollowers = call.has("followers") || (call.isVerbose() && !active.isEmpty());
        if (!hasFollowers || !rows.isEmpty()) {
            new Listing(call, call.has("queues") ? QUEUE_COLUMNS : COLUMNS)
                    .addAll(rows)
                    .printList();
        }
        if (hasFollowers) {
            StandbyFollowerTable.print(call, active);
        }
        paired.forEach(each -> setAsideLine(each).ifPresent(call::say));
        active.stream()
                .filter(each -> each.has("warning"))
                .forEach(each -> call.warn(each.path("warning").asString()));
    }

    private static List<JsonNode> links(Invocation call, List<JsonNode> vhosts) {
        List<JsonNode> rows = new ArrayList<>();
        for (JsonNode vhost : vhosts) {
            if (call.has("queues")) {
                call.client()
                        .get(PercentEncoding.path("standby", vhost.path("vhost").asString()))
                        .path("queues")
                        .forEach(each -> rows.add(row(vhost, each)));
            } else if (vhost.has("link")) {
                rows.add(row(vhost, vhost.path("link")).put("messages_unroutable", 0));
            } else {
                rows.add(row(vhost, vhost)
                        .put("state", vhost.path("role").asString())
                        .put("reason", "a switchover blocks the publishers"));
            }
        }
        if (!call.has("queues")) {
            rows.addAll(formerLinks(call, vhosts));
        }
        return rows;
    }

    private static ObjectNode row(JsonNode vhost, JsonNode figures) {
        ObjectNode row = ((ObjectNode) figures)
                .deepCopy()
                .put("vhost", vhost.path("vhost").asString());
        return figures.has("lag_ms")
                ? row.put("lag_seconds", figures.path("lag_ms").asLong() / 1000)
                : row;
    }

    private static void switchOver(Invocation call) {
        for (String vhost : passiveVhosts(call, "the switchover")) {
            ControlClient.accepted(call.client()
                    .ask("POST", PercentEncoding.path("standby", vhost, "switchover"), Map.of("uris", uris(call))));
            call.say("Switching over virtual host '" + vhost + "' ...");
            JsonNode active = awaitSwitchover(call, vhost);
            call.say("Virtual host '" + vhost + "' is active" + (active.has(SET_ASIDE) ? "" : " with all messages")
                    + ". The other cluster is passive, and has closed its clients' connections.");
            setAsideLine(active).ifPresent(call::print);
        }
    }

    private static JsonNode awaitSwitchover(Invocation call, String vhost) {
        JsonNode last = Await.result(
                Await.seconds(call, SWITCHOVER_SECONDS),
                () -> call.client().get(PercentEncoding.path("standby", vhost)),
                status -> !status.has("link") || status.path("link").has("switchover_error"));
        JsonNode link = last.path("link");
        if (link.has("switchover_error")) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "the switchover of virtual host '" + vhost + "' has failed: "
                            + link.path("switchover_error").asString());
        } else if (!link.isMissingNode()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "the switchover of virtual host '" + vhost + "' "
                            + (link.has("switchover")
                                    ? "still waits for "
                                            + link.path("switchover").asString()
                                    : "was interrupted")
                            + ". Check 'standby status' on both clusters");
        } else if (last.has("promoted")) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "virtual host '" + vhost
                            + "' was promoted before the switchover had finished, so messages may be missing. Check 'standby status' on both clusters");
        }
        return last;
    }

    private static Optional<String> setAsideLine(JsonNode vhost) {
        return vhost.has(SET_ASIDE)
                ? Optional.of(
                        "Virtual host '" + vhost.path("vhost").asString() + "' has "
                                + vhost.path(SET_ASIDE).asLong()
                                + " set-aside messages, which the other cluster did not have. 'cluster_status' names their nodes and ids for restore_set_aside.")
                : Optional.empty();
    }

    private static void promote(Invocation call) {
        List<JsonNode> vhosts = notActive(paired(call));
        List<JsonNode> former = formerLinks(call, vhosts);
        if (vhosts.isEmpty() && former.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "this cluster does not replicate from another one, so it is already active");
        }
        for (JsonNode each : vhosts) {
            String vhost = each.path("vhost").asString();
            JsonNode before = ControlClient.accepted(
                            call.client().ask("POST", PercentEncoding.path("standby", vhost, "promote"), Map.of()))
                    .body();
            JsonNode lag = before.path("link").path("lag_ms");
            if (before.has("link") && !lag.isNumber()) {
                call.print("Virtual host '" + vhost
                        + "' is active. Its copy was not complete, so messages of any age may be missing.");
            } else {
                call.say(promoted(vhost, (lag.asLong(0) + 999) / 1000));
            }
            setAsideLine(before).ifPresent(call::print);
        }
        for (JsonNode link : former) {
            String vhost = link.path("vhost").asString();
            ControlClient.accepted(call.client()
                    .ask(
                            "DELETE",
                            PercentEncoding.path(
                                    "parameters",
                                    "shovel",
                                    vhost,
                                    link.path("name").asString()),
                            null));
            call.say(
                    link.has("lag_seconds")
                            ? promoted(vhost, link.path("lag_seconds").asLong())
                            : "Virtual host '" + vhost
                                    + "' is active. The replication lag is unknown: it has not been measured since the node started.");
        }
    }

    private static void forget(Invocation call) {
        ControlClient.accepted(
                call.client().ask("POST", PercentEncoding.path("standby", call.vhost(), "forget"), Map.of()));
        call.say("Virtual host '" + call.vhost()
                + "' has forgotten the URIs of the other cluster, and no longer connects to it.");
    }

    private static String promoted(String vhost, long lagSeconds) {
        return "Virtual host '" + vhost + "' is active. Replication lag at promotion: " + lagSeconds + " seconds.";
    }
}
