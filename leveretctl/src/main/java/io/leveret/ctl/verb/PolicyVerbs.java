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
    private static final Option PRIORITY = Option.value(
            "--priority",
            "<priority>",
            "Of the policies that match, the one with the highest priority applies (default: 0)");
    private static final Option APPLY_TO = Option.value(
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
                                call -> clear(call, "operator-policies", "operator policy"))
                        .withArguments("<name>")
                        .withOptions(Option.VHOST, DRY_RUN),
                Verb.of(
                                "clear_policy",
                                Group.POLICIES,
                                "Clears (removes) a policy",
                                call -> clear(call, "policies", "policy"))
                        .withArguments("<name>")
                        .withOptions(Option.VHOST, DRY_RUN),
                Verb.of(
                                "list_operator_policies",
                                Group.POLICIES,
                                "Lists operator policy overrides for a virtual host",
                                call -> list(call, "operator-policies", "operator policy overrides"))
                        .withOptions(Option.VHOST),
                Verb.of(
                                "list_policies",
                                Group.POLICIES,
                                "Lists all policies in a virtual host",
                                call -> list(call, "policies", "policies"))
                        .withOptions(Option.VHOST),
                Verb.of(
                                "set_operator_policy",
                                Group.POLICIES,
                                "Sets an operator policy that overrides a subset of arguments in user policies",
                                call -> set(call, "operator-policies", "operator policy override"))
                        .withArguments("<name> <pattern> <definition>")
                        .withOptions(Option.VHOST, PRIORITY, APPLY_TO, DRY_RUN),
                Verb.of(
                                "set_policy",
                                Group.POLICIES,
                                "Sets or updates a policy",
                                call -> set(call, "policies", "policy"))
                        .withArguments("<name> <pattern> <definition>")
                        .withOptions(Option.VHOST, PRIORITY, APPLY_TO, DRY_RUN));
    }

    private static void set(Invocation call, String kind, String word) {
        String priority = call.options().getOrDefault("priority", "0");
        String definition = call.argument(2);
        call.client().get("/node");
        if (!call.has("dry-run")) {
            call.say("Setting " + word + " \"" + call.argument(0) + "\" for pattern \"" + call.argument(1) + "\" to \""
                    + definition + "\" with priority \"" + priority + "\" for vhost \"" + call.vhost() + "\" ...");
        }
        ObjectNode body = ValueFormatter.NODES.objectNode();
        body.put("pattern", call.argument(1));
        body.set("definition", parsed(definition));
        body.put("priority", Integer.parseInt(priority));
        body.put("apply-to", call.options().getOrDefault("apply-to", "all"));
        NodeResponse preview = preview(
                call,
                "POST",
                PercentEncoding.path(kind, "preview"),
                body.deepCopy().put("vhost", call.vhost()).put("name", call.argument(0)));
        NodeResponse answer = call.has("dry-run")
                ? Objects.requireNonNull(preview)
                : call.client().ask("PUT", PercentEncoding.path(kind, call.vhost(), call.argument(0)), body);
        if (answer.isMissing()) {
            throw CtlException.noVhost(call.vhost());
        }
        finish(call, answer, preview);
        warnOfAbsentNodes(call, body.path("definition").path(PolicyKeys.HA_PARAMS));
    }

    /** A preview asks all nodes. One that hangs must not keep an operator from changing a policy. */
    private static @Nullable NodeResponse preview(
            Invocation call, String method, String path, @Nullable JsonNode body) {
        try {
            return call.client().ask(method, path, body);
        } catch (CtlException timeout) {
            if (call.has("dry-run")) {
                throw timeout;
            }
            call.warn("the effect on mirrors is unknown, because the preview timed out.");
            return null;
        }
    }

    private static void warnOfAbsentNodes(Invocation call, JsonNode named) {
        if (!named.isArray() || !call.isVerbose() || call.has("dry-run")) {
            return;
        }
        List<String> members = call.client().get("/nodes").values().stream()
                .map(each -> each.path("name").asString())
                .toList();
        named.values().stream()
                .map(JsonNode::asString)
                .filter(each -> !members.contains(each))
                .forEach(each -> call.say(
                        "Warning: this cluster has no node " + each + ". It has " + String.join(", ", members)));
    }

    private static void finish(Invocation call, NodeResponse answer, @Nullable NodeResponse preview) {
        JsonNode result = ControlClient.accepted(answer).body();
        if (call.has("dry-run")) {
            call.say("Dry run: nothing was changed.");
            call.tell(PolicyPreviewFormatter.of(result), result);
        } else if (preview != null) {
            PolicyPreviewFormatter.warnings(preview.body()).forEach(call::warn);
        }
    }

    /** Parses an argument as JSON. */
    static JsonNode parsed(String json) {
        try {
            return ControlClient.JSON.valueToTree(LenientJson.read(json));
        } catch (NotJsonException fault) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "JSON decoding error. Reason: " + fault.getMessage() + QuoteHint.of(json));
        }
    }

    private static void clear(Invocation call, String kind, String word) {
        call.client().get("/node");
        String path = PercentEncoding.path(kind, call.vhost(), call.argument(0));
        NodeResponse preview = preview(call, "GET", path + "/deletion", null);
        NodeResponse answer;
        if (call.has("dry-run")) {
            answer = Objects.requireNonNull(preview);
        } else {
            call.say("Clearing " + word + " \"" + call.argument(0) + "\" on vhost \"" + call.vhost() + "\" ...");
            answer = call.client().ask("DELETE", path, null);
        }
        if (answer.isMissing()) {
            throw CtlException.error(CtlException.UNAVAILABLE, "Parameter does not exist");
        }
        finish(call, answer, preview);
    }

    private static void list(Invocation call, String kind, String words) {
        NodeResponse answer = call.client().ask("GET", PercentEncoding.path(kind, call.vhost()), null);
        call.say("Listing " + words + " for vhost \"" + call.vhost() + "\" ...");
        print(
                call,
                answer.found(CtlException.noVhost(call.vhost())).values().stream()
                        .sorted(BY_PRIORITY)
                        .toList());
    }

    static void print(Invocation call, List<JsonNode> policies) {
        Listing listing = new Listing(call, COLUMNS);
        policies.forEach(policy -> {
            Map<String, JsonNode> row = new HashMap<>();
            COLUMNS.forEach(column -> row.put(column, policy.path(column)));
            row.put("definition", ValueFormatter.of(ValueFormatter.sortedJson(policy.path("definition"))));
            listing.add(row);
        });
        listing.printList();
    }
}
