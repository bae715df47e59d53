package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.NamePattern;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyKeys;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands that find the policies which mirror queues, or which match an object. */
final class PolicySearchVerbs {
    private PolicySearchVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                        "list_policies_with_classic_queue_mirroring",
                        Group.POLICIES,
                        "Lists the policies with ha-mode, in all virtual hosts",
                        call -> list(call, "policies")),
                Verb.of(
                        "list_operator_policies_with_classic_queue_mirroring",
                        Group.POLICIES,
                        "Lists the operator policies with ha-mode, in all virtual hosts",
                        call -> list(call, "operator-policies")),
                Verb.of(
                        "check_if_cluster_has_classic_queue_mirroring_policy",
                        Group.MONITORING,
                        "Exits with a non-zero code if any policy has ha-mode",
                        PolicySearchVerbs::check),
                Verb.of(
                                "list_policies_that_match",
                                Group.POLICIES,
                                "Lists the policies that match a queue or exchange, the highest priority first",
                                PolicySearchVerbs::matching)
                        .withArguments("<name>")
                        .withOptions(
                                Option.VHOST,
                                Option.value(
                                        "--object-type", "<queue | exchange>", "The kind of object (default: queue)")));
    }

    private static List<JsonNode> mirroring(Invocation call, String kind) {
        return call.client().get("/" + kind).values().stream()
                .filter(policy -> policy.path("definition").has(PolicyKeys.HA_MODE))
                .toList();
    }

    private static void list(Invocation call, String kind) {
        List<JsonNode> policies = mirroring(call, kind);
        call.say("Listing " + kind.replace('-', ' ') + " with classic queue mirroring ...");
        PolicyVerbs.print(call, policies);
    }

    private static void check(Invocation call) {
        List<JsonNode> policies = mirroring(call, "policies");
        List<JsonNode> ofOperator = mirroring(call, "operator-policies");
        call.say("Checking if cluster has any classic queue mirroring policy ...");
        if (policies.isEmpty() && ofOperator.isEmpty()) {
            call.tell("Cluster reported no policies that enable classic queue mirroring", HealthVerbs.result(call));
            return;
        }
        ObjectNode findings = ValueFormatter.NODES
                .objectNode()
                .put("message", "Cluster reported policies enabling classic queue mirroring");
        findings.putArray("policies").addAll(policies);
        findings.putArray("operator_policies").addAll(ofOperator);
        throw call.failedCheck(
                Stream.concat(lines("Policy", policies), lines("Operator policy", ofOperator))
                        .collect(Collectors.joining("\n")),
                findings);
    }

    private static Stream<String> lines(String kind, List<JsonNode> policies) {
        return policies.stream()
                .map(each -> kind + " " + each.path("name").asString("") + " enables classic queue mirroring");
    }

    private static void matching(Invocation call) {
        String type = call.options().getOrDefault("object-type", "queue");
        if (!type.equals("queue") && !type.equals("exchange")) {
            throw UsageException.badArgument("--object-type must be queue or exchange");
        }
        String name = call.argument(0);
        NodeResponse object = call.client().ask("GET", PercentEncoding.path(type + "s", call.vhost(), name), null);
        call.say("Listing policies that match " + type + " '" + name + "' in vhost '" + call.vhost() + "' ...");
        boolean isQuorum = object.found(
                        new CtlException(CtlException.DATA, "Object (queue, stream, exchange, etc) was not found"))
                .path("type")
                .asString("")
                .equals("quorum");
        Predicate<ApplyTo> covers = type.equals("exchange")
                ? ApplyTo::coversExchanges
                : isQuorum ? ApplyTo::coversQuorumQueues : ApplyTo::coversClassicQueues;
        List<JsonNode> policies = call.client().get(PercentEncoding.path("policies", call.vhost())).values().stream()
                .filter(each -> ApplyTo.of(each.path("apply-to").asString(""))
                        .filter(covers)
                        .isPresent())
                .filter(each -> new NamePattern(
                                "the pattern of " + each.path("name"),
                                each.path("pattern").asString(""))
                        .test(name))
                .sorted(PolicyVerbs.BY_PRIORITY.reversed())
                .toList();
        if (call.isJson()) {
            call.print(HealthVerbs.result(call)
                    .set("policies", ValueFormatter.NODES.arrayNode().addAll(policies)));
        } else {
            PolicyVerbs.print(call, policies);
        }
    }
}
