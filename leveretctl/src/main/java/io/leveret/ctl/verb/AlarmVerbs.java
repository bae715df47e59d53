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
                        call -> checkAlarms(call, true)),
                Verb.of(
                        "check_local_alarms",
                        Group.MONITORING,
                        "Health check that exits with a non-zero code if an alarm is in effect on the node",
                        call -> checkAlarms(call, false)));
    }

    private static void alarms(Invocation call) {
        JsonNode alarms = HealthVerbs.check(call, "alarms").body().path("alarms");
        call.say("Asking node " + call.node() + " to report any known resource alarms ...");
        if (call.isJson()) {
            ObjectNode object = alarms.isEmpty() ? HealthVerbs.result(call) : findings(call, alarms);
            object.set("alarms", alarms.isArray() ? alarms : ValueFormatter.NODES.arrayNode());
            call.print(object);
        } else if (alarms.isEmpty()) {
            call.print(noAlarms(call, true));
        } else {
            sentences(alarms).forEach(call::print);
        }
    }

    private static void checkAlarms(Invocation call, boolean isEverywhere) {
        JsonNode alarms = HealthVerbs.check(call, isEverywhere ? "alarms" : "local-alarms")
                .body()
                .path("alarms");
        call.say("Asking node " + call.node() + " to report any local resource alarms ...");
        if (!alarms.isEmpty()) {
            String text = String.join("\n", sentences(alarms));
            throw call.failedCheck(isEverywhere ? text : "Error:\n" + text, findings(call, alarms));
        }
        call.tell(noAlarms(call, isEverywhere), HealthVerbs.result(call));
    }

    /** {@code global} has the alarms of other nodes. */
    private static ObjectNode findings(Invocation call, JsonNode alarms) {
        ObjectNode findings = HealthVerbs.result(call).put("message", "Node " + call.node() + " reported alarms");
        ArrayNode local = findings.putArray("local");
        ArrayNode global = findings.putArray("global");
        alarms.forEach(each -> (each.path("node").asString("").equals(call.node()) ? local : global)
                .add(AlarmFormatter.sentence(each)));
        return findings;
    }

    /** A line for each alarm in the cluster. */
    static List<String> inEffect(Invocation call) {
        return sentences(HealthVerbs.check(call, "alarms").body().path("alarms"));
    }

    private static List<String> sentences(JsonNode alarms) {
        return alarms.values().stream().map(AlarmFormatter::sentence).sorted().toList();
    }

    private static String noAlarms(Invocation call, boolean isEverywhere) {
        return "Node " + call.node() + " reported no "
                + (isEverywhere ? "alarms, local or clusterwide" : "local alarms");
    }
}
