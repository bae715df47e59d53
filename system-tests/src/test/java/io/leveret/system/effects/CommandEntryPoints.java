package io.leveret.system.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.control.Severity;
import io.leveret.system.effects.Proposal.EntryPoint;
import io.leveret.system.effects.Topology.Edit;
import io.leveret.system.effects.Topology.Policy;
import io.leveret.system.harness.Cluster;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Previews and makes changes with {@code leveretctl}. */
final class CommandEntryPoints {
    private static final int PLAN_HAS_CHANGES = 2;

    private final Cluster cluster;
    private final int node;

    CommandEntryPoints(Cluster cluster, int node) {
        this.cluster = cluster;
        this.node = node;
    }

    List<Proposal> propose(Change change) throws Exception {
        List<Proposal> proposals = new ArrayList<>();
        String vhost = change.before().vhost();
        Edit edit = change.onlyEdit().orElse(null);
        if (edit != null && edit.target() instanceof Policy policy) {
            proposals.add(
                    proposeWithDryRun(EntryPoint.POLICY_COMMAND, policyCommand(vhost, policy, edit.isDeletion())));
        }
        String file = Files.writeString(
                        cluster.directory().resolve(vhost + ".json"),
                        change.after().toFile())
                .toString();
        if (change.canBeImported()) {
            proposals.add(proposeWithDryRun(EntryPoint.IMPORT_COMMAND, "import_definitions", file));
        }
        if (change.canBePlanned()) {
            Cluster.Output plan = cluster.ctl(node, "plan", "--prune", Change.PRUNED_KINDS, file);
            assertThat(plan.code()).as("%s", plan).isIn(0, PLAN_HAS_CHANGES);
            proposals.add(Proposal.ofLines(
                    EntryPoint.PLAN_COMMAND,
                    effectLines(plan.out()),
                    () -> cluster.ctlOrFail(node, "apply", "--yes", "--prune", Change.PRUNED_KINDS, file)));
        }
        return proposals;
    }

    private static String[] policyCommand(String vhost, Policy policy, boolean isDeletion) {
        String object = policy.isOperator() ? "operator_policy" : "policy";
        if (isDeletion) {
            return new String[] {"clear_" + object, "-p", vhost, policy.name()};
        }
        return new String[] {
            "set_" + object,
            "-p",
            vhost,
            "--priority=" + policy.priority(),
            "--apply-to=" + policy.applyTo(),
            policy.name(),
            policy.pattern(),
            Topology.JSON.writeValueAsString(policy.keys())
        };
    }

    private Proposal proposeWithDryRun(EntryPoint entryPoint, String... command) throws Exception {
        String[] dryRun =
                Stream.concat(Stream.of(command), Stream.of("--dry-run")).toArray(String[]::new);
        return Proposal.ofLines(
                entryPoint, effectLines(cluster.ctlOrFail(node, dryRun)), () -> cluster.ctlOrFail(node, command));
    }

    private static List<String> effectLines(String output) {
        return output.lines()
                .filter(line ->
                        Stream.of(Severity.values()).map(Severity::label).anyMatch(line::startsWith))
                .toList();
    }
}
