package io.leveret.ctl.verb.definition;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.control.Behaviour;
import io.leveret.model.control.LegacyEffects;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.control.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Requests a node's preview of a policy change, and turns it into warnings or the text of a dry run. */
final class PolicyPreviews {
    /** The fields that state the extent of a change, with their labels. */
    private static final List<Map.Entry<String, String>> PLACEMENT_COUNTS = List.of(
            Map.entry("leaders_moved", "Leaders that would move"),
            Map.entry("mirrors_added", "Mirrors that would be added"),
            Map.entry("bytes_to_copy", "Bytes to copy"),
            Map.entry("mirrors_dropped", "Mirrors that would be dropped"));

    private static final String NOT_REPORTED = "The effects are unknown, because the node runs an earlier release.";

    private PolicyPreviews() {}

    /**
     * A preview whose warnings are printed after the change is made.
     *
     * @param body missing if the preview has failed
     */
    record Result(List<String> warnings, JsonNode body) {
        static Result failed(String cause) {
            return new Result(
                    List.of("The effects are unknown, because the preview " + cause), MissingNode.getInstance());
        }
    }

    /** Whether the node has reported keys that have no effect. It checks only where the policy applies. */
    static boolean reportsIneffectiveKeys(JsonNode preview) {
        return preview.path("changes").values().stream()
                .anyMatch(change -> change.path("behaviour").asString("").equals(Behaviour.KEY_WITHOUT_EFFECT.code()));
    }

    static Call<?> ofSave(Invocation call, PolicyOperations kind, String name, ObjectNode body) {
        return kind.preview
                .at()
                .withBody(body.deepCopy().put("vhost", call.vhost()).put("name", name));
    }

    /** Requests a preview. A failure becomes a warning, and never stops the change. */
    static Result fetch(Invocation call, Call<?> request) {
        Response response;
        try {
            response = call.request(request);
        } catch (CtlException e) {
            return Result.failed(e.status() == CtlException.TIMED_OUT ? "timed out." : "got no response.");
        }
        if (!response.isOk()) {
            return Result.failed("failed: " + response.reason());
        }
        JsonNode preview = response.body();
        List<SettingsChange> effects;
        try {
            effects = toEffects(
                    request,
                    preview,
                    change -> !change.path("severity").asString("").equals(Severity.INFO.code()));
        } catch (JacksonException e) {
            return Result.failed("is malformed.");
        }
        List<String> warnings = new ArrayList<>(EffectFormatter.ONE_VHOST.warnings(effects));
        warnings.addAll(remarks(preview));
        return new Result(warnings, preview);
    }

    /** Formats the result of a dry run. */
    static String format(Call<?> request, JsonNode preview) {
        List<String> lines = new ArrayList<>();
        lines.add("Queues that match: " + preview.path("matched").asLong(0));
        lines.add(
                "Queues that the policy applies to: " + preview.path("applied").asLong(0));
        for (Map.Entry<String, String> entry : PLACEMENT_COUNTS) {
            long count = preview.path(entry.getKey()).asLong(0);
            if (count > 0) {
                lines.add(entry.getValue() + ": " + count);
            }
        }
        lines.addAll(EffectFormatter.ONE_VHOST.lines(toEffects(request, preview, change -> true)));
        lines.addAll(remarks(preview));
        for (JsonNode queue : preview.path("queues")) {
            lines.add(ValueFormatter.toPlainText(queue.path("name")) + ": "
                    + ValueFormatter.toPlainText(queue.path("before")) + " -> "
                    + ValueFormatter.toPlainText(queue.path("after")));
        }
        return String.join("\n", lines);
    }

    /** Maps only the needed effects of a current node, because starting the mapper takes longer than the command. */
    private static List<SettingsChange> toEffects(Call<?> request, JsonNode preview, Predicate<JsonNode> isNeeded) {
        if (!preview.hasNonNull("winning_priority") && preview.path("changes").findValue("behaviour") == null) {
            // Earlier releases lack some of the counters.
            PolicyPreview mapped = JsonMapper.shared()
                    .readerFor(PolicyPreview.class)
                    .without(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .readValue(preview);
            boolean isDeletion = request.body() == null;
            return LegacyEffects.complete(mapped, isDeletion);
        }
        return preview.path("changes").values().stream()
                .filter(isNeeded)
                .map(change -> ControlClient.JSON.treeToValue(change, SettingsChange.class))
                .toList();
    }

    /** Returns what the list of effects lacks, and the remedies that the node offers. */
    private static List<String> remarks(JsonNode preview) {
        List<String> lines = new ArrayList<>();
        if (!preview.path("changes").isArray()) {
            lines.add(NOT_REPORTED);
        }
        int omitted = preview.path("changes_omitted").asInt(0);
        if (omitted > 0) {
            lines.add("Further effects that are not listed: " + omitted);
        }
        List<String> keys = preview.path("kept_by_inherit").values().stream()
                .map(JsonNode::asString)
                .toList();
        if (!keys.isEmpty()) {
            lines.add("Add \"inherit\":true to the definition to keep " + String.join(", ", keys) + ".");
        }
        JsonNode priority = preview.path("winning_priority");
        boolean isOutranked =
                preview.path("matched").asInt(0) > 0 && preview.path("applied").asInt(0) == 0;
        if (isOutranked && priority.isNumber()) {
            lines.add("With --priority " + priority.asInt() + ", it would apply to all queues that it matches,"
                    + " but displace their policy unless it inherits. Check that with --dry-run.");
        }
        return lines;
    }
}
