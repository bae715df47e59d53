package io.leveret.system.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.effects.Proposal.EntryPoint;
import io.leveret.system.effects.Topology.Binding;
import io.leveret.system.effects.Topology.Definition;
import io.leveret.system.effects.Topology.Edit;
import io.leveret.system.effects.Topology.Exchange;
import io.leveret.system.effects.Topology.Policy;
import io.leveret.system.effects.Topology.Queue;
import io.leveret.system.harness.ConsoleSession;
import io.leveret.system.harness.ConsoleSession.Page;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Previews and makes changes on the pages of the management UI. */
final class PageEntryPoints {
    private final ConsoleSession session;
    private final String vhost;

    PageEntryPoints(ConsoleSession session, String vhost) {
        this.session = session;
        this.vhost = vhost;
    }

    List<Proposal> propose(Change change) throws Exception {
        List<Proposal> proposals = new ArrayList<>();
        Edit edit = change.onlyEdit().orElse(null);
        if (edit != null && edit.isDeletion()) {
            proposals.add(proposeDeletion(edit.target()));
        } else if (edit != null && edit.target() instanceof Policy policy) {
            proposals.add(proposeInForm(policy));
            // Undo restores a deleted policy without asking if that is harmless, so it has no preview then.
            if (change.before().findVersionOf(policy).isPresent()) {
                proposals.add(proposeUndo(policy));
            }
        }
        if (change.canBePlanned()) {
            proposals.add(proposeUpload(change.after().toFile()));
        }
        return proposals;
    }

    private Proposal proposeInForm(Policy policy) throws Exception {
        String path = "/" + policy.collection();
        Map<String, String> form =
                fields("name", policy.name(), "pattern", policy.pattern(), "apply-to", policy.applyTo());
        form.put("priority", String.valueOf(policy.priority()));
        int row = 0;
        for (Map.Entry<String, Object> key : policy.keys().entrySet()) {
            form.put("key" + ++row, key.getKey());
            form.put("value" + row, toText(key.getValue()));
        }
        form.put("do", "preview");
        List<String> lines = session.post(path, form).effectLines();
        return Proposal.ofLines(EntryPoint.POLICY_FORM, lines, () -> {
            form.put("do", "save");
            Page response = session.post(path, form);
            Map<String, String> confirmation = response.hiddenFields(path, "value=\"confirm\"");
            if (!confirmation.isEmpty()) {
                assertThat(response.effectLines()).as("the effects to confirm").isEqualTo(lines);
                form.putAll(confirmation);
                form.put("do", "confirm");
                session.post(path, form);
            }
        });
    }

    private static String toText(Object value) {
        return value instanceof List<?> list
                ? list.stream().map(String::valueOf).collect(Collectors.joining(", "))
                : value.toString();
    }

    /** Posts what the Undo button posts for this version of a policy. */
    private Proposal proposeUndo(Policy policy) throws Exception {
        String version = Topology.JSON.writeValueAsString(policy.body());
        return ask(EntryPoint.UNDO, "/" + policy.collection(), fields("restore", policy.name(), "version", version));
    }

    private Proposal proposeDeletion(Definition target) throws Exception {
        if (target instanceof Policy policy) {
            return ask(EntryPoint.DELETION_PAGE, "/" + policy.collection(), fields("delete", policy.name()));
        }
        if (target instanceof Queue queue) {
            return ask(EntryPoint.DELETION_PAGE, "/queue", fields("name", queue.name(), "do", "delete"));
        }
        if (target instanceof Binding binding) {
            Map<String, String> form = fields("name", binding.source(), "do", "unbind", "key", binding.propertiesKey());
            form.put("destination", binding.destination());
            form.put("kind", binding.isToQueue() ? "queue" : "exchange");
            return ask(EntryPoint.DELETION_PAGE, "/exchange", form);
        }
        String path = "/exchange/delete";
        Page page = session.get(path + "?in=" + vhost + "&name=" + ((Exchange) target).name());
        return Proposal.ofLines(
                EntryPoint.DELETION_PAGE,
                page.effectLines(),
                () -> session.post(path, page.hiddenFields(path, "agreed")));
    }

    /** Posts a form that leads to a confirmation page. */
    private Proposal ask(EntryPoint entryPoint, String path, Map<String, String> form) throws Exception {
        Page question = session.post(path, form);
        Map<String, String> confirmation = question.hiddenFields(path, "name=\"confirmed\"");
        assertThat(confirmation).as("the confirmation for %s on %s", form, path).isNotEmpty();
        confirmation.put("confirmed", "yes");
        if (question.html().contains("name=\"confirm\"")) {
            confirmation.put("confirm", form.get("name"));
        }
        return Proposal.ofLines(entryPoint, question.effectLines(), () -> session.post(path, confirmation));
    }

    private Proposal proposeUpload(String file) throws Exception {
        String apply = "/definitions/apply";
        Page plan = session.awaitResult(
                session.upload("/definitions/plan", Map.of("into", vhost, "prune", Change.PRUNED_KINDS), file));
        return Proposal.ofLines(EntryPoint.DEFINITIONS_PAGE, plan.effectLines(), () -> {
            String id = plan.findButtonValue("plan").orElse(null);
            if (id != null) { // a plan without changes has no button
                Map<String, String> form = plan.hiddenFields("/definitions/step", apply);
                form.put("plan", id);
                session.awaitResult(session.post(apply, form));
            }
        });
    }

    private Map<String, String> fields(String... namesAndValues) {
        Map<String, String> fields = new LinkedHashMap<>(Map.of("in", vhost));
        for (int i = 0; i < namesAndValues.length; i += 2) {
            fields.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return fields;
    }
}
