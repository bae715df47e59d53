package io.leveret.admin.policy;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.history.PolicyVersion;
import io.leveret.admin.web.page.Confirmation;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.Operation;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.view.PolicyView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;
import tools.jackson.databind.node.ObjectNode;

/** Deletes a policy after previewing the effects, or restores an earlier version. The caller checks permissions. */
final class PolicyDeleter {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    PolicyDeleter(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    /** Identifies a policy. {@code page} is its URL prefix, and {@code kind} is "policy" or "operator policy". */
    record Target(String page, String kind, String vhost, String name) {
        PolicyOperations operations() {
            return PolicyOperations.forPath(page);
        }

        <T> Call<T> call(Operation<T> operation) {
            return operation.at(vhost, name);
        }

        String describe() {
            return kind + " " + Formats.qualified(name, vhost);
        }
    }

    void delete(Target target, Map<String, String> fields, PageFrame frame, RedirectAttributes flash) {
        PolicyView policy = queries.get(target.call(target.operations().get));
        if (!Confirmation.isConfirmed(fields)) {
            PolicyPreview effects = tryPreview(() -> queries.get(target.call(target.operations().previewDeletion)));
            String consequence =
                    "Its settings end" + (effects == null ? "" : " for " + Formats.count(effects.applied(), "queue"))
                            + ": " + formatDefinition(policy) + ".";
            confirmation("Delete", target, consequence, effects, frame).requireConfirmed(fields);
        }
        commands.apply(target.call(target.operations().delete));
        flashSuccess(target, "is deleted", flash);
        flash.addFlashAttribute(
                "undo", new PolicyVersion(target.page(), target.vhost(), target.name(), Json.serialize(policy)));
    }

    /** Restores a version. Requires confirmation only if it overwrites an existing policy or has harmful effects. */
    void restore(Target target, Map<String, String> fields, PageFrame frame, RedirectAttributes flash) {
        if (!(Json.parse(fields.getOrDefault("version", "")) instanceof ObjectNode version)) {
            flash.addFlashAttribute("refused", "The form has no earlier version of the policy. Take one from History.");
            return;
        }
        // Ignore the vhost in the submitted JSON, because permissions were checked only for the target vhost.
        version.put("vhost", target.vhost()).put("name", target.name());
        if (!Confirmation.isConfirmed(fields)) {
            PolicyView existing =
                    queries.find(target.call(target.operations().get)).orElse(null);
            PolicyPreview effects = tryPreview(
                    () -> queries.get(target.operations().preview.at().withBody(version)));
            if (existing != null || (effects != null && PreviewPanel.isHarmful(effects))) {
                String consequence = existing == null
                        ? "The policy would apply again."
                        : "The present version would be replaced: " + formatDefinition(existing) + ".";
                confirmation("Restore", target, consequence, effects, frame).requireConfirmed(fields);
            }
        }
        commands.apply(target.call(target.operations().save).withBody(version));
        flashSuccess(target, "is as it was before", flash);
    }

    /** Returns null if the node refuses the preview, which must not prevent deleting an invalid policy. */
    private static @Nullable PolicyPreview tryPreview(Supplier<PolicyPreview> query) {
        try {
            return query.get();
        } catch (BrokerRefusedException e) {
            return null;
        }
    }

    private static Confirmation confirmation(
            String verb, Target target, String summary, @Nullable PolicyPreview effects, PageFrame frame) {
        String title = verb + " " + target.describe() + "?";
        String button = verb + " " + target.kind();
        String back = "/" + target.page();
        if (effects == null) {
            return Confirmation.of(
                    title, summary + " The node cannot list which mirrors would be dropped.", button, back);
        }
        List<String> consequences = new ArrayList<>(List.of(summary));
        consequences.add(
                effects.mirrorsDropped() == 0
                        ? "No mirror would be dropped."
                        : Formats.count(effects.mirrorsDropped(), "mirror")
                                + " would be dropped. The leaders keep their messages. "
                                + "Mirrors that come back later start empty, and must be synchronised.");
        PreviewPanel.losses(effects).forEach(loss -> consequences.add(loss + "."));
        PreviewPanel.otherChanges(effects).forEach(change -> consequences.add(change + "."));
        return new Confirmation(
                title,
                consequences,
                PreviewPanel.queues(effects, frame.cluster()),
                button + PreviewPanel.buttonSuffix(effects),
                back);
    }

    private static String formatDefinition(PolicyView policy) {
        return policy.definition().entrySet().stream()
                .map(entry -> entry.getKey() + " = " + entry.getValue())
                .collect(Collectors.joining(", "));
    }

    private static void flashSuccess(Target target, String state, RedirectAttributes flash) {
        flash.addFlashAttribute(
                "done", "Policy " + Formats.qualified(target.name(), target.vhost()) + " " + state + ".");
        flash.addFlashAttribute("doneLink", Paths.history(target.kind(), target.vhost(), target.name()));
    }
}
