package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.QuoteHint;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.json.LenientJson;
import io.leveret.model.json.NotJsonException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands for policies and operator policies. */
final class PolicyVerbs {
    private static final Option PRIORITY = Option.withValue(
            "--priority",
            "<priority>",
            "Of the policies that match, the one with the highest priority applies (default: 0)");
    private static final Option APPLY_TO = Option.withValue(
            "--apply-to", "<apply-to>", "all (default), queues, classic_queues, quorum_queues or exchanges");
    private static final Option DRY_RUN =
            Option.flag("--dry-run", "Previews the effect on the queues, and changes nothing");
    private static final List<String> COLUMNS =
            List.of("vhost", "name", "pattern", "apply-to", "definition", "priority");

    static final Comparator<JsonNode> BY_PRIORITY =
            Comparator.comparing(policy -> policy.path("priority").asInt());

    private PolicyVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                                "clear_operator_policy",
                                Group.POLICIES,
                                "Clears an operator policy",
                                invocation -> clear(invocation, "operator-policies", "operator policy"))
                        .withArguments("<name>")
                        .withOptions(Option.VHOST, DRY_RUN),
                Verb.of(
                                "clear_policy",
                                Group.POLICIES,
                                "Clears (removes) a policy",
                                invocation -> clear(invocation, "policies", "policy"))
                        .withArguments("<name>")
                        .withOptions(Option.VHOST, DRY_RUN),
                Verb.of(
                                "list_operator_policies",
                                Group.POLICIES,
                                "Lists operator policy overrides for a virtual host",
                                invocation -> list(invocation, "operator-policies", "operator policy overrides"))
                        .withOptions(Option.VHOST),
                Verb.of(
                                "list_policies",
                                Group.POLICIES,
                                "Lists all policies in a virtual host",
                                invocation -> list(invocation, "policies", "policies"))
                        .withOptions(Option.VHOST),
                Verb.of(
                                "set_operator_policy",
                                Group.POLICIES,
                                "Sets an operator policy that overrides a subset of arguments in user policies",
                                invocation -> set(invocation, "operator-policies", "operator policy override"))
                        .withArguments("<name> <pattern> <definition>")
                        .withOptions(Option.VHOST, PRIORITY, APPLY_TO, DRY_RUN),
                Verb.of(
                                "set_policy",
                                Group.POLICIES,
                                "Sets or updates a policy",
                                invocation -> set(invocation, "policies", "policy"))
                        .withArguments("<name> <pattern> <definition>")
                        .withOptions(Option.VHOST, PRIORITY, APPLY_TO, DRY_RUN));
    }

    private static void set(Invocation invocation, String kind, String label) {
        String priority = invocation.options().getOrDefault("priority", "0");
        String definition = invocation.argument(2);
        invocation.client().get("/node");
        if (!invocation.has("dry-run")) {
            invocation.printInfo("Setting " + label + " \"" + invocation.argument(0) + "\" for pattern \""
                    + invocation.argument(1) + "\" to \"" + definition + "\" with priority \"" + priority
                    + "\" for vhost \"" + invocation.vhost() + "\" ...");
        }
        ObjectNode body = ValueFormatter.newObject();
        body.put("pattern", invocation.argument(1));
        body.set("definition", parseJson(definition));
        body.put("priority", Integer.parseInt(priority));
        body.put("apply-to", invocation.options().getOrDefault("apply-to", "all"));
        NodeResponse preview = requestPreview(
                invocation,
                "POST",
                PercentEncoding.path(kind, "preview"),
                body.deepCopy().put("vhost", invocation.vhost()).put("name", invocation.argument(0)));
        NodeResponse response = invocation.has("dry-run")
                ? Objects.requireNonNull(preview)
                : invocation.request(
                        "PUT", PercentEncoding.path(kind, invocation.vhost(), invocation.argument(0)), body);
        if (response.isMissing()) {
            throw CtlException.noVhost(invocation.vhost());
        }
        printResult(invocation, response, preview);
        warnAboutUnknownNodes(invocation, body.path("definition").path(PolicyKeys.HA_PARAMS));
    }

    /** Requests a preview from all nodes. Returns null on timeout, so that a hung node cannot block a change. */
    private static @Nullable NodeResponse requestPreview(
            Invocation invocation, String method, String path, @Nullable JsonNode body) {
        try {
            return invocation.request(method, path, body);
        } catch (CtlException timeout) {
            if (invocation.has("dry-run")) {
                throw timeout;
            }
            invocation.warn("the effect on mirrors is unknown, because the preview timed out.");
            return null;
        }
    }

    private static void warnAboutUnknownNodes(Invocation invocation, JsonNode policyNodes) {
        if (!policyNodes.isArray() || !invocation.isVerbose() || invocation.has("dry-run")) {
            return;
        }
        List<String> members = invocation.client().get("/nodes").values().stream()
                .map(element -> element.path("name").asString())
                .toList();
        policyNodes.values().stream()
                .map(JsonNode::asString)
                .filter(each -> !members.contains(each))
                .forEach(each -> invocation.printInfo(
                        "Warning: this cluster has no node " + each + ". It has " + String.join(", ", members)));
    }

    private static void printResult(Invocation invocation, NodeResponse response, @Nullable NodeResponse preview) {
        JsonNode result = ControlClient.requireOk(response).body();
        if (invocation.has("dry-run")) {
            invocation.printInfo("Dry run: nothing was changed.");
            invocation.printResult(PolicyPreviewFormatter.format(result), result);
        } else if (preview != null) {
            PolicyPreviewFormatter.warnings(preview.body()).forEach(invocation::warn);
        }
    }

    static JsonNode parseJson(String json) {
        try {
            return ControlClient.JSON.valueToTree(LenientJson.read(json));
        } catch (NotJsonException e) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE, "JSON decoding error. Reason: " + e.getMessage() + QuoteHint.of(json));
        }
    }

    private static void clear(Invocation invocation, String kind, String label) {
        invocation.client().get("/node");
        String path = PercentEncoding.path(kind, invocation.vhost(), invocation.argument(0));
        NodeResponse preview = requestPreview(invocation, "GET", path + "/deletion", null);
        NodeResponse response;
        if (invocation.has("dry-run")) {
            response = Objects.requireNonNull(preview);
        } else {
            invocation.printInfo("Clearing " + label + " \"" + invocation.argument(0) + "\" on vhost \""
                    + invocation.vhost() + "\" ...");
            response = invocation.request("DELETE", path, null);
        }
        if (response.isMissing()) {
            throw CtlException.error(CtlException.UNAVAILABLE, "Parameter does not exist");
        }
        printResult(invocation, response, preview);
    }

    private static void list(Invocation invocation, String kind, String label) {
        NodeResponse response = invocation.request("GET", PercentEncoding.path(kind, invocation.vhost()), null);
        invocation.printInfo("Listing " + label + " for vhost \"" + invocation.vhost() + "\" ...");
        print(
                invocation,
                response.bodyOrThrow(CtlException.noVhost(invocation.vhost())).values().stream()
                        .sorted(BY_PRIORITY)
                        .toList());
    }

    static void print(Invocation invocation, List<JsonNode> policies) {
        Listing listing = new Listing(invocation, COLUMNS);
        policies.forEach(policy -> {
            Map<String, JsonNode> row = new HashMap<>();
            COLUMNS.forEach(column -> row.put(column, policy.path(column)));
            row.put("definition", ValueFormatter.toNode(ValueFormatter.sortedJson(policy.path("definition"))));
            listing.add(row);
        });
        listing.printList();
    }
}
