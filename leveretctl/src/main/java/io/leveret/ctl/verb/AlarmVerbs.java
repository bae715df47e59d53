package io.leveret.ctl.verb;

import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands that list resource alarms, or fail while one is in effect. */
final class AlarmVerbs {
    private AlarmVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                        "alarms",
                        Group.MONITORING,
                        "Lists resource alarms (local or cluster-wide)",
                        AlarmVerbs::alarms),
                Verb.of(
                        "check_alarms",
                        Group.MONITORING,
                        "Health check that exits with a non-zero code if any alarm is in effect anywhere in the cluster",
                        invocation -> checkAlarms(invocation, true)),
                Verb.of(
                        "check_local_alarms",
                        Group.MONITORING,
                        "Health check that exits with a non-zero code if an alarm is in effect on the node",
                        invocation -> checkAlarms(invocation, false)));
    }

    private static void alarms(Invocation invocation) {
        JsonNode alarms = HealthVerbs.runCheck(invocation, "alarms").body().path("alarms");
        invocation.printInfo("Asking node " + invocation.node() + " to report any known resource alarms ...");
        if (invocation.isJson()) {
            ObjectNode object = alarms.isEmpty() ? HealthVerbs.okResult(invocation) : findings(invocation, alarms);
            object.set("alarms", alarms.isArray() ? alarms : ValueFormatter.NODE_FACTORY.arrayNode());
            invocation.print(object);
        } else if (alarms.isEmpty()) {
            invocation.print(noAlarmsMessage(invocation, true));
        } else {
            describeAll(alarms).forEach(invocation::print);
        }
    }

    private static void checkAlarms(Invocation invocation, boolean isClusterWide) {
        JsonNode alarms = HealthVerbs.runCheck(invocation, isClusterWide ? "alarms" : "local-alarms")
                .body()
                .path("alarms");
        invocation.printInfo("Asking node " + invocation.node() + " to report any local resource alarms ...");
        if (!alarms.isEmpty()) {
            String text = String.join("\n", describeAll(alarms));
            throw invocation.checkFailure(isClusterWide ? text : "Error:\n" + text, findings(invocation, alarms));
        }
        invocation.printResult(noAlarmsMessage(invocation, isClusterWide), HealthVerbs.okResult(invocation));
    }

    /** Builds the JSON result. Its field {@code global} lists the alarms of other nodes. */
    private static ObjectNode findings(Invocation invocation, JsonNode alarms) {
        ObjectNode findings =
                HealthVerbs.okResult(invocation).put("message", "Node " + invocation.node() + " reported alarms");
        ArrayNode local = findings.putArray("local");
        ArrayNode global = findings.putArray("global");
        alarms.forEach(element -> (element.path("node").asString("").equals(invocation.node()) ? local : global)
                .add(AlarmFormatter.describe(element)));
        return findings;
    }

    /** Returns a description of each alarm in the cluster. */
    static List<String> activeAlarms(Invocation invocation) {
        return describeAll(HealthVerbs.runCheck(invocation, "alarms").body().path("alarms"));
    }

    private static List<String> describeAll(JsonNode alarms) {
        return alarms.values().stream().map(AlarmFormatter::describe).sorted().toList();
    }

    private static String noAlarmsMessage(Invocation invocation, boolean isClusterWide) {
        return "Node " + invocation.node() + " reported no "
                + (isClusterWide ? "alarms, local or clusterwide" : "local alarms");
    }
}
