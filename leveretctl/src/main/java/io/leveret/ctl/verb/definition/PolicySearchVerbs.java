package io.leveret.ctl.verb.definition;

import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.NamePattern;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueType;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands that find policies that enable mirroring or that match a given object. */
public final class PolicySearchVerbs {
    private static final Option OBJECT_TYPE =
            Option.withValue("--object-type", "<queue | exchange>", "The kind of object (default: queue)");

    private PolicySearchVerbs() {}

    public static List<Verb> all() {
        return List.of(
                Verb.of(
                        "list_policies_with_classic_queue_mirroring",
                        Group.POLICIES,
                        "Lists the policies with ha-mode, in all virtual hosts",
                        call -> list(call, PolicyOperations.POLICIES, "policies")),
                Verb.of(
                        "list_operator_policies_with_classic_queue_mirroring",
                        Group.POLICIES,
                        "Lists the operator policies with ha-mode, in all virtual hosts",
                        call -> list(call, PolicyOperations.OPERATOR, "operator policies")),
                Verb.of(
                        "check_if_cluster_has_classic_queue_mirroring_policy",
                        Group.MONITORING,
                        "Exits with a non-zero code if any policy has ha-mode",
                        PolicySearchVerbs::check),
                Verb.of(
                                "list_policies_that_match",
                                Group.POLICIES,
                                "Lists the policies that match a queue or exchange, the highest priority first",
                                PolicySearchVerbs::listMatching)
                        .withArguments("<name>")
                        .withOptions(Option.VHOST, OBJECT_TYPE),
                Verb.of(
                                "explain_policies",
                                Group.POLICIES,
                                "Shows where each setting of a queue or exchange comes from, and why other policies do not apply",
                                PolicySearchVerbs::explain)
                        .withArguments("<name>")
                        .withOptions(Option.VHOST, OBJECT_TYPE));
    }

    private static List<JsonNode> fetchMirroringPolicies(Invocation call, PolicyOperations kind) {
        return call.send(kind.list.at()).values().stream()
                .filter(policy -> policy.path("definition").has(PolicyKey.HA_MODE.key()))
                .toList();
    }

    private static void list(Invocation call, PolicyOperations kind, String label) {
        List<JsonNode> policies = fetchMirroringPolicies(call, kind);
        call.printInfo("Listing " + label + " with classic queue mirroring ...");
        PolicyVerbs.print(call, policies);
    }

    private static void check(Invocation call) {
        List<JsonNode> policies = fetchMirroringPolicies(call, PolicyOperations.POLICIES);
        List<JsonNode> operatorPolicies = fetchMirroringPolicies(call, PolicyOperations.OPERATOR);
        call.printInfo("Checking if cluster has any classic queue mirroring policy ...");
        if (policies.isEmpty() && operatorPolicies.isEmpty()) {
            call.printResult("Cluster reported no policies that enable classic queue mirroring", call.okResult());
            return;
        }
        ObjectNode findings =
                ValueFormatter.newObject().put("message", "Cluster reported policies enabling classic queue mirroring");
        findings.putArray("policies").addAll(policies);
        findings.putArray("operator_policies").addAll(operatorPolicies);
        throw call.checkFailure(
                Stream.concat(
                                describePolicies("Policy", policies),
                                describePolicies("Operator policy", operatorPolicies))
                        .collect(Collectors.joining("\n")),
                findings);
    }

    private static Stream<String> describePolicies(String kind, List<JsonNode> policies) {
        return policies.stream()
                .map(policy -> kind + " " + policy.path("name").asString("") + " enables classic queue mirroring");
    }

    private static String objectType(Invocation call) {
        String type = call.options().getOrDefault("object-type", "queue");
        if (!type.equals("queue") && !type.equals("exchange")) {
            throw UsageException.badArgument("--object-type must be queue or exchange");
        }
        return type;
    }

    private static void explain(Invocation call) {
        String type = objectType(call);
        var operation = type.equals("queue") ? PolicyOperations.EXPLAIN_QUEUE : PolicyOperations.EXPLAIN_EXCHANGE;
        JsonNode report = call.request(operation.at(call.vhost(), call.arg(0)))
                .bodyOrThrow(CtlException.error(
                        CtlException.DATA_ERROR,
                        "vhost '" + call.vhost() + "' has no " + type + " '" + call.arg(0)
                                + "', or the node runs a release before 1.3.0"));
        if (call.isJson()) {
            call.print(report);
            return;
        }
        new Listing(call, List.of("key", "value", "source", "name", "note"))
                .addAll(report.path("settings"))
                .printList();
        call.print("");
        new Listing(call, List.of("name", "kind", "priority", "applies", "reason"))
                .addAll(report.path("policies"))
                .printStream();
    }

    private static void listMatching(Invocation call) {
        String type = objectType(call);
        String name = call.arg(0);
        var getter = type.equals("queue") ? QueueOperations.GET : ExchangeOperations.GET;
        Response response = call.request(getter.at(call.vhost(), name));
        call.printInfo("Listing policies that match " + type + " '" + name + "' in vhost '" + call.vhost() + "' ...");
        JsonNode object = response.bodyOrThrow(
                new CtlException(CtlException.DATA_ERROR, "Object (queue, stream, exchange, etc) was not found"));
        Predicate<ApplyTo> appliesToObject = type.equals("exchange")
                ? ApplyTo::coversExchanges
                : QueueType.of(object.path("type").asString(""))::isCoveredBy;
        List<JsonNode> policies = call.send(PolicyOperations.POLICIES.listInVhost.at(call.vhost())).values().stream()
                .filter(policy -> ApplyTo.of(policy.path("apply-to").asString(""))
                        .filter(appliesToObject)
                        .isPresent())
                .filter(policy -> new NamePattern(
                                "the pattern of " + policy.path("name"),
                                policy.path("pattern").asString(""))
                        .test(name))
                .sorted(PolicyVerbs.BY_PRIORITY
                        .thenComparing(policy -> policy.path("definition")
                                .path(PolicyKey.INHERIT.key())
                                .asBoolean(false))
                        .reversed())
                .toList();
        if (call.isJson()) {
            call.print(call.okResult()
                    .set("policies", ValueFormatter.NODES.arrayNode().addAll(policies)));
        } else {
            PolicyVerbs.print(call, policies);
        }
    }
}
