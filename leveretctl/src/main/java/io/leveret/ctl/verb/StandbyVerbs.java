package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.Answer;
import io.leveret.ctl.client.CtlFailure;
import io.leveret.ctl.client.UsageFailure;
import io.leveret.ctl.command.Call;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import io.leveret.model.definition.QueueKind;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The command for a cluster that follows another one. Each link is a shovel from the queue of copies over there. */
final class StandbyVerbs {

    private static final String NAME = "standby";
    private static final List<String> COLUMNS = List.of(
            "vhost", "state", "messages_waiting", "lag_seconds", "messages_moved", "messages_unroutable", "reason");

    private StandbyVerbs() {}

    static List<Verb> all() {
        return List.of(Verb.of(
                        NAME,
                        Group.STANDBY,
                        "Replicates from an active cluster, displays the replication lag, or promotes this passive cluster",
                        StandbyVerbs::run)
                .withArguments("(follow <amqp_uri>[,<amqp_uri> ...] <http_uri> | status | promote)", 1, 3)
                .withOptions(Option.VHOST));
    }

    private static void run(Call call) {
        String what = call.argument(0);
        if (what.equals("follow") && call.arguments().size() == 3) {
            follow(call);
        } else if (what.equals("status") && call.arguments().size() == 1) {
            status(call);
        } else if (what.equals("promote") && call.arguments().size() == 1) {
            promote(call);
        } else {
            throw UsageFailure.badArgument("expected follow with two URIs, status, or promote");
        }
    }

    private static void follow(Call call) {
        String vhost = call.vhost();
        String path = PercentEncoding.path(vhost);
        Map<String, Object> link = new LinkedHashMap<>();
        link.put(
                "src-uri",
                Arrays.stream(call.argument(1).split(","))
                        .map(uri -> uri + path)
                        .toList());
        link.put("src-queue", QueueKind.STANDBY_NAME);
        link.put("src-definitions-uri", call.argument(2));
        link.put("dest-uri", "amqp://" + path);
        if (call.client()
                .ask("GET", PercentEncoding.path("vhosts", vhost), null)
                .isMissing()) {
            ControlClient.accepted(call.client().ask("PUT", PercentEncoding.path("vhosts", vhost), Map.of()));
        }
        ControlClient.accepted(call.client()
                .ask("PUT", PercentEncoding.path("parameters", "shovel", vhost, NAME), Map.of("value", link)));
        call.say("This cluster now replicates from the active one in virtual host '" + vhost
                + "'. 'standby status' shows the replication lag.");
    }

    /** The links of the cluster, with what their nodes tell of them. */
    private static List<JsonNode> links(Call call) {
        List<JsonNode> shovels = call.client().get("/shovels").values().stream().toList();
        return call.client().get("/parameters/shovel").values().stream()
                .filter(each ->
                        each.path("value").path("src-queue").asString("").equals(QueueKind.STANDBY_NAME))
                .filter(each -> !call.has("vhost") || isSame(each, "vhost", call.vhost()))
                .map(each -> shovels.stream()
                        .filter(shovel -> isSame(
                                        shovel, "vhost", each.path("vhost").asString())
                                && isSame(shovel, "name", each.path("name").asString()))
                        .findFirst()
                        .orElse(each))
                .toList();
    }

    private static boolean isSame(JsonNode object, String field, String value) {
        return object.path(field).asString("").equals(value);
    }

    private static void status(Call call) {
        call.say("Replication status on node " + call.node() + " ...");
        new Listing(call, COLUMNS).addAll(links(call)).printList();
    }

    private static void promote(Call call) {
        List<JsonNode> links = links(call);
        if (links.isEmpty()) {
            throw CtlFailure.error(
                    CtlFailure.UNAVAILABLE, "this cluster replicates from no other one, so it is already active");
        }
        for (JsonNode link : links) {
            String vhost = link.path("vhost").asString();
            Answer answer = call.client()
                    .ask(
                            "DELETE",
                            PercentEncoding.path(
                                    "parameters",
                                    "shovel",
                                    vhost,
                                    link.path("name").asString()),
                            null);
            ControlClient.accepted(answer);
            JsonNode lag = link.path("lag_seconds");
            call.say("Virtual host '" + vhost + "' is active. "
                    + (lag.isNumber()
                            ? "Replication lag at promotion: " + lag.asLong() + " seconds."
                            : "The replication lag is unknown: it has not been measured since the node started."));
        }
    }
}
