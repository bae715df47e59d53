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

/** The {@code standby} command, which manages a passive cluster. */
final class StandbyVerbs {
    private static final List<String> COLUMNS = List.of(
            "vhost", "state", "messages_waiting", "lag_seconds", "messages_moved", "messages_unroutable", "reason");
    private static final List<String> QUEUE_COLUMNS =
            List.of("vhost", "name", "messages", "messages_waiting", "lag_seconds", "reason");
    private static final String SET_ASIDE_FIELD = "messages_set_aside";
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

    private static void run(Invocation invocation) {
        String subcommand = invocation.argument(0);
        int extraArguments = invocation.arguments().size() - 1;
        if ((invocation.has("force") && !subcommand.equals("follow"))
                || ((invocation.has("queues") || invocation.has("followers")) && !subcommand.equals("status"))
                || (invocation.has("queues") && invocation.has("followers"))) {
            throw UsageException.badArgument("--force belongs to follow, and either --queues or --followers to status");
        } else if (subcommand.equals("follow") && extraArguments > 0) {
            follow(invocation);
        } else if (subcommand.equals("status") && extraArguments == 0) {
            status(invocation);
        } else if (subcommand.equals("switchover") && extraArguments <= 1) {
            switchOver(invocation);
        } else if (subcommand.equals("promote") && extraArguments == 0) {
            promote(invocation);
        } else if (subcommand.equals("verify") && extraArguments <= 1) {
            new StandbyVerification(invocation)
                    .run(
                            passiveVhosts(invocation, "'standby verify'"),
                            extraArguments == 0 ? null : invocation.argument(1));
        } else if (subcommand.equals("forget") && extraArguments == 0) {
            forgetRemoteCluster(invocation);
        } else {
            throw UsageException.badArgument(
                    "expected follow with the URIs of the active cluster, status, verify, switchover, promote, or forget");
        }
    }

    /** Splits the URI list only at commas followed by a scheme, because a password may contain a comma. */
    private static List<String> parseUris(Invocation invocation) {
        return invocation.arguments().size() < 2
                ? List.of()
                : List.of(invocation.argument(1).split(",\\s*(?=(?i)amqps?://)"));
    }

    private static void follow(Invocation invocation) {
        NodeResponse response = invocation.request(
                "PUT",
                PercentEncoding.path("standby", invocation.vhost()),
                Map.of("uris", parseUris(invocation), "force", invocation.has("force")));
        if (response.isMissing()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "node " + invocation.node() + " runs an older release. Upgrade all nodes first");
        }
        JsonNode warning = ControlClient.requireOk(response).body().path("warning");
        if (invocation.arguments().size() == 3) {
            invocation.printInfo("The HTTP URI is ignored: replication needs only the AMQP port.");
        }
        if (warning.isString()) {
            invocation.print("Virtual host '" + invocation.vhost() + "' is passive, and waits for the active cluster: "
                    + warning.asString());
        } else {
            invocation.printInfo("This cluster now replicates from the active one in virtual host '"
                    + invocation.vhost() + "'. 'standby status' shows the replication lag.");
        }
    }

    /** Fetches the vhosts that belong to a cluster pair. A node running release 0.3.0 has none. */
    private static List<JsonNode> fetchPairedVhosts(Invocation invocation) {
        NodeResponse response = invocation.request("GET", "/standby", null);
        return response.isMissing()
                ? List.of()
                : ControlClient.requireOk(response).body().values().stream()
                        .filter(element -> isSelected(invocation, element))
                        .toList();
    }

    private static List<JsonNode> filterNonActive(List<JsonNode> vhosts) {
        return vhosts.stream()
                .filter(element -> !element.path("role").asString().equals(StandbyView.ACTIVE))
                .toList();
    }

    private static List<String> passiveVhosts(Invocation invocation, String command) {
        List<String> vhosts = fetchPairedVhosts(invocation).stream()
                .filter(element -> element.has("link"))
                .map(element -> element.path("vhost").asString())
                .toList();
        if (vhosts.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "no matching virtual host is passive in this cluster. Run " + command + " on the passive cluster");
        }
        return vhosts;
    }

    /** Fetches the unconverted links of release 0.3.0, which are shovels from a queue of the active cluster. */
    private static List<JsonNode> fetchLegacyLinks(Invocation invocation, List<JsonNode> converted) {
        List<JsonNode> shovels =
                invocation.client().get("/shovels").values().stream().toList();
        return invocation.client().get("/parameters/shovel").values().stream()
                .filter(element ->
                        element.path("value").path("src-queue").asString("").equals(QueueKind.STANDBY_NAME))
                .filter(element -> isSelected(invocation, element)
                        && converted.stream().noneMatch(vhost -> hasSameField(vhost, element, "vhost")))
                .map(element -> shovels.stream()
                        .filter(shovel ->
                                hasSameField(shovel, element, "vhost") && hasSameField(shovel, element, "name"))
                        .findFirst()
                        .orElse(element))
                .toList();
    }

    private static boolean isSelected(Invocation invocation, JsonNode object) {
        return !invocation.has("vhost") || object.path("vhost").asString("").equals(invocation.vhost());
    }

    private static boolean hasSameField(JsonNode first, JsonNode second, String field) {
        return first.path(field).equals(second.path(field));
    }

    private static void status(Invocation invocation) {
        invocation.printInfo("Replication status on node " + invocation.node() + " ...");
        List<JsonNode> paired = fetchPairedVhosts(invocation);
        List<JsonNode> active =
                paired.stream().filter(element -> !element.has("link")).toList();
        List<JsonNode> rows = invocation.has("followers") ? List.of() : linkRows(invocation, filterNonActive(paired));
        // In quiet mode, scripts assume that every row is a passive vhost.
        boolean showsFollowers = invocation.has("followers") || (invocation.isVerbose() && !active.isEmpty());
        if (!showsFollowers || !rows.isEmpty()) {
            new Listing(invocation, invocation.has("queues") ? QUEUE_COLUMNS : COLUMNS)
                    .addAll(rows)
                    .printList();
        }
        if (showsFollowers) {
            StandbyFollowerTable.print(invocation, active);
        }
        paired.forEach(element -> setAsideLine(element).ifPresent(invocation::printInfo));
        active.stream()
                .filter(element -> element.has("warning"))
                .forEach(element -> invocation.warn(element.path("warning").asString()));
    }

    private static List<JsonNode> linkRows(Invocation invocation, List<JsonNode> vhosts) {
        List<JsonNode> rows = new ArrayList<>();
        for (JsonNode vhost : vhosts) {
            if (invocation.has("queues")) {
                invocation
                        .client()
                        .get(PercentEncoding.path("standby", vhost.path("vhost").asString()))
                        .path("queues")
                        .forEach(element -> rows.add(row(vhost, element)));
            } else if (vhost.has("link")) {
                rows.add(row(vhost, vhost.path("link")).put("messages_unroutable", 0));
            } else {
                rows.add(row(vhost, vhost)
                        .put("state", vhost.path("role").asString())
                        .put("reason", "a switchover blocks the publishers"));
            }
        }
        if (!invocation.has("queues")) {
            rows.addAll(fetchLegacyLinks(invocation, vhosts));
        }
        return rows;
    }

    private static ObjectNode row(JsonNode vhost, JsonNode stats) {
        ObjectNode row =
                ((ObjectNode) stats).deepCopy().put("vhost", vhost.path("vhost").asString());
        return stats.has("lag_ms") ? row.put("lag_seconds", stats.path("lag_ms").asLong() / 1000) : row;
    }

    private static void switchOver(Invocation invocation) {
        for (String vhost : passiveVhosts(invocation, "the switchover")) {
            invocation.call(
                    "POST",
                    PercentEncoding.path("standby", vhost, "switchover"),
                    Map.of("uris", parseUris(invocation)));
            invocation.printInfo("Switching over virtual host '" + vhost + "' ...");
            JsonNode active = awaitSwitchover(invocation, vhost);
            invocation.printInfo(
                    "Virtual host '" + vhost + "' is active" + (active.has(SET_ASIDE_FIELD) ? "" : " with all messages")
                            + ". The other cluster is passive, and has closed its clients' connections.");
            setAsideLine(active).ifPresent(invocation::print);
        }
    }

    private static JsonNode awaitSwitchover(Invocation invocation, String vhost) {
        JsonNode finalStatus = Await.retry(
                Await.timeoutSeconds(invocation, SWITCHOVER_SECONDS),
                () -> invocation.client().get(PercentEncoding.path("standby", vhost)),
                status -> !status.has("link") || status.path("link").has("switchover_error"));
        JsonNode link = finalStatus.path("link");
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
        } else if (finalStatus.has("promoted")) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "virtual host '" + vhost
                            + "' was promoted before the switchover had finished, so messages may be missing. Check 'standby status' on both clusters");
        }
        return finalStatus;
    }

    private static Optional<String> setAsideLine(JsonNode vhost) {
        return vhost.has(SET_ASIDE_FIELD)
                ? Optional.of(
                        "Virtual host '" + vhost.path("vhost").asString() + "' has "
                                + vhost.path(SET_ASIDE_FIELD).asLong()
                                + " set-aside messages, which the other cluster did not have. 'cluster_status' names their nodes and ids for restore_set_aside.")
                : Optional.empty();
    }

    private static void promote(Invocation invocation) {
        List<JsonNode> vhosts = filterNonActive(fetchPairedVhosts(invocation));
        List<JsonNode> legacyLinks = fetchLegacyLinks(invocation, vhosts);
        if (vhosts.isEmpty() && legacyLinks.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "this cluster does not replicate from another one, so it is already active");
        }
        for (JsonNode element : vhosts) {
            String vhost = element.path("vhost").asString();
            JsonNode previousStatus =
                    invocation.call("POST", PercentEncoding.path("standby", vhost, "promote"), Map.of());
            JsonNode lag = previousStatus.path("link").path("lag_ms");
            if (previousStatus.has("link") && !lag.isNumber()) {
                invocation.print("Virtual host '" + vhost
                        + "' is active. Its copy was not complete, so messages of any age may be missing.");
            } else {
                invocation.printInfo(promotionMessage(vhost, (lag.asLong(0) + 999) / 1000));
            }
            setAsideLine(previousStatus).ifPresent(invocation::print);
        }
        for (JsonNode link : legacyLinks) {
            String vhost = link.path("vhost").asString();
            invocation.call(
                    "DELETE",
                    PercentEncoding.path(
                            "parameters", "shovel", vhost, link.path("name").asString()),
                    null);
            invocation.printInfo(
                    link.has("lag_seconds")
                            ? promotionMessage(vhost, link.path("lag_seconds").asLong())
                            : "Virtual host '" + vhost
                                    + "' is active. The replication lag is unknown: it has not been measured since the node started.");
        }
    }

    private static void forgetRemoteCluster(Invocation invocation) {
        invocation.call("POST", PercentEncoding.path("standby", invocation.vhost(), "forget"), Map.of());
        invocation.printInfo("Virtual host '" + invocation.vhost()
                + "' has deleted the URIs of the other cluster, and no longer connects to it.");
    }

    private static String promotionMessage(String vhost, long lagSeconds) {
        return "Virtual host '" + vhost + "' is active. Replication lag at promotion: " + lagSeconds + " seconds.";
    }
}
