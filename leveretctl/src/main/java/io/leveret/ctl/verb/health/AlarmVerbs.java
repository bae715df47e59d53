package io.leveret.ctl.verb.health;

import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.api.HealthOperations;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands that list resource alarms, or fail while one is in effect. */
public final class AlarmVerbs {
    private AlarmVerbs() {}

    public static List<Verb> all() {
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
                        call -> checkAlarms(call, true)),
                Verb.of(
                        "check_local_alarms",
                        Group.MONITORING,
                        "Health check that exits with a non-zero code if an alarm is in effect on the node",
                        call -> checkAlarms(call, false)));
    }

    private static void alarms(Invocation call) {
        JsonNode alarms = fetchAlarms(call, true);
        call.printInfo("Asking node " + call.node() + " to report any known resource alarms ...");
        if (call.isJson()) {
            ObjectNode object = alarms.isEmpty() ? call.okResult() : findings(call, alarms);
            object.set("alarms", alarms.isArray() ? alarms : ValueFormatter.NODES.arrayNode());
            call.print(object);
        } else if (alarms.isEmpty()) {
            call.print(noAlarmsMessage(call, true));
        } else {
            describeAll(alarms).forEach(call::print);
        }
    }

    private static void checkAlarms(Invocation call, boolean isClusterWide) {
        JsonNode alarms = fetchAlarms(call, isClusterWide);
        call.printInfo("Asking node " + call.node() + " to report any local resource alarms ...");
        if (!alarms.isEmpty()) {
            String text = String.join("\n", describeAll(alarms));
            throw call.checkFailure(isClusterWide ? text : "Error:\n" + text, findings(call, alarms));
        }
        call.printResult(noAlarmsMessage(call, isClusterWide), call.okResult());
    }

    /** Builds the JSON result. Its field {@code global} lists the alarms of other nodes. */
    private static ObjectNode findings(Invocation call, JsonNode alarms) {
        ObjectNode findings = call.okResult().put("message", "Node " + call.node() + " reported alarms");
        ArrayNode local = findings.putArray("local");
        ArrayNode global = findings.putArray("global");
        alarms.forEach(alarm -> (alarm.path("node").asString("").equals(call.node()) ? local : global)
                .add(AlarmFormatter.describe(alarm)));
        return findings;
    }

    /** Returns a description of each alarm in the cluster. */
    public static List<String> activeAlarms(Invocation call) {
        return describeAll(fetchAlarms(call, true));
    }

    private static JsonNode fetchAlarms(Invocation call, boolean isClusterWide) {
        var check = isClusterWide ? HealthOperations.ALARMS : HealthOperations.LOCAL_ALARMS;
        return HealthVerbs.runCheck(call, check.at()).body().path("alarms");
    }

    private static List<String> describeAll(JsonNode alarms) {
        return alarms.values().stream().map(AlarmFormatter::describe).sorted().toList();
    }

    private static String noAlarmsMessage(Invocation call, boolean isClusterWide) {
        return "Node " + call.node() + " reported no "
                + (isClusterWide ? "alarms, local or clusterwide" : "local alarms");
    }
}
