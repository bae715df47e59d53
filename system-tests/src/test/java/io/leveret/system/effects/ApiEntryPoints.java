package io.leveret.system.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.control.SettingsChange;
import io.leveret.system.effects.Proposal.EntryPoint;
import io.leveret.system.effects.Topology.Binding;
import io.leveret.system.effects.Topology.Definition;
import io.leveret.system.effects.Topology.Edit;
import io.leveret.system.effects.Topology.Exchange;
import io.leveret.system.effects.Topology.Policy;
import io.leveret.system.effects.Topology.Queue;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Previews and makes changes through the HTTP API. */
final class ApiEntryPoints {
    private final Vhost vhost;

    ApiEntryPoints(Vhost vhost) {
        this.vhost = vhost;
    }

    /** Returns at least one proposal. */
    List<Proposal> propose(Change change) throws Exception {
        List<Proposal> proposals = new ArrayList<>();
        Edit edit = change.onlyEdit().orElse(null);
        if (edit != null && edit.target() instanceof Policy policy) {
            proposals.add(proposePolicy(policy, edit.isDeletion()));
        } else if (edit != null) {
            proposals.add(proposeDeletion(edit.target()));
        }
        if (change.canBeImported()) {
            proposals.add(proposeImport(change.after().toFile()));
        }
        if (change.canBePlanned()) {
            proposals.add(proposePlan(change.after().toFile()));
        }
        return proposals;
    }

    void assertDefinitionsAre(Topology topology) throws Exception {
        JsonNode plan = plan(topology.toFile());
        assertThat(plan.path("changes"))
                .as("the differences from the intended definitions")
                .isEmpty();
        assertThat(plan.path("effects")).as("the effects of no change").isEmpty();
        assertThat(plan.path("kept")).as("the objects that should be gone").isEmpty();
    }

    private Proposal proposePolicy(Policy policy, boolean isDeletion) throws Exception {
        String method = isDeletion ? "DELETE" : "PUT";
        String path = vhost.path(policy.collection(), policy.name());
        Object body = isDeletion ? "" : policy.body();
        return Proposal.ofEffects(
                EntryPoint.POLICY_API,
                parse(vhost.call(method, path + "?dry-run=true", body).path("changes")),
                () -> vhost.call(method, path, body));
    }

    private Proposal proposeDeletion(Definition target) throws Exception {
        String path = pathOf(target);
        return Proposal.ofEffects(
                EntryPoint.DELETION_API,
                parse(vhost.get(path.replace("/api/", "/api/deletion-previews/"))
                        .path("effects")),
                () -> vhost.call("DELETE", path, ""));
    }

    private String pathOf(Definition target) {
        if (target instanceof Binding binding) {
            return vhost.path(
                    "bindings",
                    "e",
                    binding.source(),
                    binding.destinationKind(),
                    binding.destination(),
                    binding.propertiesKey());
        }
        return target instanceof Queue queue
                ? vhost.path("queues", queue.name())
                : vhost.path("exchanges", ((Exchange) target).name());
    }

    private Proposal proposeImport(String file) throws Exception {
        String path = vhost.path("definitions");
        List<SettingsChange> effects =
                parse(vhost.call("POST", path + "?dry-run=true", file).path("effects"));
        return Proposal.ofEffects(EntryPoint.IMPORT_API, effects, () -> commit(path + "?report=true", file, effects));
    }

    private Proposal proposePlan(String file) throws Exception {
        JsonNode plan = plan(file);
        List<SettingsChange> effects = parse(plan.path("effects"));
        String apply = vhost.path("definitions-apply") + "?prune=" + Change.PRUNED_KINDS + "&plan="
                + plan.path("id").asString();
        return Proposal.ofEffects(EntryPoint.PLAN_API, effects, () -> commit(apply, file, effects));
    }

    private JsonNode plan(String file) throws Exception {
        return vhost.call("POST", vhost.path("definitions-plan") + "?prune=" + Change.PRUNED_KINDS, file);
    }

    private void commit(String path, String file, List<SettingsChange> previewed) throws Exception {
        assertThat(parse(vhost.call("POST", path, file).path("effects")))
                .as("the effects in the response to %s", path)
                .containsExactlyElementsOf(previewed);
    }

    private static List<SettingsChange> parse(JsonNode effects) {
        return effects.valueStream()
                .map(effect -> Topology.JSON.treeToValue(effect, SettingsChange.class))
                .toList();
    }
}
