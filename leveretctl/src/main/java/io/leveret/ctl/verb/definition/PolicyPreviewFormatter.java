package io.leveret.ctl.verb.definition;

import io.leveret.ctl.command.ValueFormatter;
import io.leveret.model.control.SettingsChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Formats a node's preview of a policy change as human-readable text. Deterministic. */
final class PolicyPreviewFormatter {
    private static final List<Map.Entry<String, String>> EFFECTS = List.of(
            Map.entry("leaders_moved", "Leaders that would move"),
            Map.entry("mirrors_added", "Mirrors that would be added"),
            Map.entry("bytes_to_copy", "Bytes to copy"),
            Map.entry("unsynchronised", "Queues whose mirrors would stay unsynchronised until sync_queue"),
            Map.entry("without_mirror", "Queues that would have no mirror, although their policy asks for one"),
            Map.entry("mirrors_dropped", "Mirrors that would be dropped"),
            Map.entry("less_safe", "Queues that would have fewer in-sync replicas"),
            Map.entry("limited", "Queues that may lose messages to a length limit, a delivery limit or a TTL"),
            Map.entry("expiring", "Queues that would be deleted when unused, or sooner than now"),
            Map.entry("blocked", "Queues that would nack publishes"),
            Map.entry("weakened", "Queues that would confirm with fewer replicas, or promote one that is not in sync"),
            Map.entry("dead_letters_lost", "Queues that would lose their dead-letter exchange or at-least-once"),
            Map.entry("alternates_lost", "Exchanges that would lose their alternate exchange"));

    private static final List<Map.Entry<String, String>> WARNINGS = List.of(
            Map.entry(
                    "unsynchronised",
                    "the mirrors of %s stay unsynchronised, because ha-sync-mode is manual. Run sync_queue, or set it to automatic."),
            Map.entry("without_mirror", "%s will have no mirror. Check that the nodes of the policy exist and run."),
            Map.entry("less_safe", "%s will have fewer mirrors than before."));

    private PolicyPreviewFormatter() {}

    /** Returns warnings about effects on mirrors and settings that the operator may not expect. */
    static List<String> warnings(JsonNode preview, String policy) {
        List<String> warnings = new ArrayList<>();
        for (Map.Entry<String, String> entry : WARNINGS) {
            long count = preview.path(entry.getKey()).asLong(0);
            if (count > 0) {
                warnings.add(entry.getValue().formatted(count + (count == 1 ? " queue" : " queues")));
            }
        }
        for (JsonNode change : preview.path("changes")) {
            // The operator has just typed the policy's own keys, but not those of a policy that it uncovers.
            boolean isRequested = change.at("/keys/0/new_policy").asString("").equals(policy)
                    && change.path("effect").asString("").equals(SettingsChange.GAINED);
            if (change.path("risky").asBoolean(false) && !isRequested) {
                warnings.add(sentence(change));
            }
        }
        warnings.addAll(remedy(preview));
        return warnings;
    }

    private static String sentence(JsonNode change) {
        return ValueFormatter.toPlainText(change.path("sentence")) + ".";
    }

    private static List<String> remedy(JsonNode preview) {
        List<String> keys = preview.path("kept_by_inherit").values().stream()
                .map(JsonNode::asString)
                .toList();
        return keys.isEmpty()
                ? List.of()
                : List.of("Add \"inherit\":true to the definition to keep " + String.join(", ", keys) + ".");
    }

    static String format(JsonNode preview) {
        List<String> lines = new ArrayList<>();
        lines.add("Queues that match: " + preview.path("matched").asLong(0));
        lines.add(
                "Queues that the policy applies to: " + preview.path("applied").asLong(0));
        for (Map.Entry<String, String> entry : EFFECTS) {
            long count = preview.path(entry.getKey()).asLong(0);
            if (count > 0) {
                lines.add(entry.getValue() + ": " + count);
            }
        }
        preview.path("changes").forEach(change -> lines.add(sentence(change)));
        if (preview.path("changes_omitted").asInt(0) > 0) {
            lines.add("Further changes of settings: " + preview.path("changes_omitted"));
        }
        lines.addAll(remedy(preview));
        preview.path("ties")
                .forEach(tie -> lines.add("Policy of equal priority on the same queues: "
                        + ValueFormatter.toPlainText(tie.path("with"))));
        for (JsonNode queue : preview.path("queues")) {
            lines.add(ValueFormatter.toPlainText(queue.path("name")) + ": "
                    + ValueFormatter.toPlainText(queue.path("before")) + " -> "
                    + ValueFormatter.toPlainText(queue.path("after")));
        }
        return String.join("\n", lines);
    }
}
