package io.leveret.admin.policy;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.history.PolicyVersion;
import io.leveret.admin.web.page.Confirmation;
import io.leveret.admin.web.page.EffectList;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.Operation;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.view.PolicyView;
import java.util.List;
import java.util.Map;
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

    /** The node's preview of a deletion or a restore. {@code preview} is null if it has failed. */
    private record Forecast(@Nullable PolicyPreview preview, EffectList effects) {
        /** A refused preview must not prevent deleting an invalid policy. */
        static Forecast fetch(BrokerQueries queries, Call<PolicyPreview> call, boolean isDeletion) {
            try {
                PolicyPreview preview = queries.get(call);
                return new Forecast(preview, EffectList.of(preview, isDeletion));
            } catch (BrokerRefusedException e) {
                return new Forecast(null, EffectList.unknown(e));
            }
        }

        boolean needsConfirmation() {
            return effects.needsConfirmation()
                    || ReplicaMoves.of(preview).needsConfirmation()
                    || (preview != null && !preview.keptByInherit().isEmpty());
        }

        Confirmation toConfirmation(String verb, Target target, String summary, PageFrame frame) {
            return new Confirmation(
                            verb + " " + target.describe() + "?",
                            List.of(summary),
                            preview == null ? List.of() : PreviewPanel.queues(preview, frame.cluster()),
                            verb + " " + target.kind()
                                    + ReplicaMoves.of(preview).buttonSuffix(),
                            "/" + target.page())
                    .withEffects(effects);
        }
    }

    void delete(Target target, Map<String, String> fields, PageFrame frame, RedirectAttributes flash) {
        PolicyView policy = queries.get(target.call(target.operations().get));
        Forecast forecast = Forecast.fetch(queries, target.call(target.operations().previewDeletion), true);
        forecast.toConfirmation("Delete", target, "The policy sets " + formatDefinition(policy) + ".", frame)
                .requireConfirmed(fields);
        commands.apply(target.call(target.operations().delete));
        flashSuccess(target, "is deleted", forecast, flash);
        flash.addFlashAttribute(
                "undo", new PolicyVersion(target.page(), target.vhost(), target.name(), Json.serialize(policy)));
    }

    /** Restores a version. Requires confirmation if it overwrites an existing policy, or if saving it would. */
    void restore(Target target, Map<String, String> fields, PageFrame frame, RedirectAttributes flash) {
        if (!(Json.parse(fields.getOrDefault("version", "")) instanceof ObjectNode version)) {
            flash.addFlashAttribute(
                    "refused", "The form has no earlier version of the policy. Take one from the timeline.");
            return;
        }
        // Ignore the vhost in the submitted JSON, because permissions were checked only for the target vhost.
        version.put("vhost", target.vhost()).put("name", target.name());
        PolicyView existing = queries.find(target.call(target.operations().get)).orElse(null);
        Forecast forecast =
                Forecast.fetch(queries, target.operations().preview.at().withBody(version), false);
        if (existing != null || forecast.needsConfirmation()) {
            String summary = existing == null
                    ? "The policy would apply again."
                    : "The present version would be replaced: " + formatDefinition(existing) + ".";
            forecast.toConfirmation("Restore", target, summary, frame).requireConfirmed(fields);
        }
        commands.apply(target.call(target.operations().save).withBody(version));
        flashSuccess(target, "is as it was before", forecast, flash);
    }

    private static String formatDefinition(PolicyView policy) {
        return policy.definition().entrySet().stream()
                .map(entry -> entry.getKey() + " = " + entry.getValue())
                .collect(Collectors.joining(", "));
    }

    private static void flashSuccess(Target target, String state, Forecast forecast, RedirectAttributes flash) {
        PolicyNotice.flash(
                "Policy " + Formats.qualified(target.name(), target.vhost()) + " " + state + ".",
                forecast.effects(),
                Paths.history(target.kind(), target.vhost(), target.name()),
                flash);
    }
}
