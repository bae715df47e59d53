package io.leveret.node.control.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.view.DefinitionsPlan;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.PassiveGuard;
import io.leveret.node.broker.definitions.PolicyReplacement;
import io.leveret.node.broker.schedule.ChangeSchedule;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.resource.broker.PolicyResource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;

/**
 * Makes the cluster match a definitions file: it submits one {@link ChangeSchedule}, and then the removals that need checks. It stops at
 * the first refusal, so that nothing is removed whose replacement is missing. Blocking, and not thread-safe.
 */
final class DefinitionsReconciler {
    private static final int ID_BYTES = 12;

    private static final int MAX_REMOVALS_IN_FLIGHT = 128;

    private final MetadataStore store;
    private final DefinitionsImport additions;
    private final PrunePlanner pruning;
    private final QueuePruner queues;
    private final DefinitionsImage before;
    private final Map<VhostName, DefinitionChange> policyBatches = new TreeMap<>();

    /** The removals that take effect with the additions. Compared by identity. */
    private final Set<PrunePlanner.Removal> scheduledRemovals = Collections.newSetFromMap(new IdentityHashMap<>());

    DefinitionsReconciler(MetadataStore store, DefinitionsImport additions, PrunePlanner pruning, QueuePruner queues) {
        this.store = store;
        this.additions = additions;
        this.pruning = pruning;
        this.queues = queues;
        this.before = additions.cluster().definitions();
    }

    /** Computes the plan without side effects. {@code digest} must already cover the file. */
    DefinitionsPlan plan(Mac digest, Function<DefinitionsImage, List<SettingsChange>> effects) {
        pruning.planAll(queues);
        DefinitionsImage after = pruning.result();
        Stream.concat(additions.changes(), pruning.removals().stream().map(PrunePlanner.Removal::change))
                .forEach(change -> {
                    String reason = PassiveGuard.refusalReason(change, before);
                    if (reason != null) {
                        throw ControlApiException.badRequest(reason);
                    }
                });
        for (VhostName vhost : after.vhosts().keySet()) {
            List<PolicyReplacement> replacements = PolicyReplacement.between(before, after, vhost);
            if (!replacements.isEmpty()) {
                policyBatches.put(vhost, toBatch(vhost, replacements));
                // The effect of a policy also depends on those that stay.
                for (var policies : List.of(before.policies(vhost), before.operatorPolicies(vhost))) {
                    digest.update(Json.toBytes(
                            policies.values().stream().map(PolicyResource::view).toList()));
                }
            }
        }
        additions.addNotes(after);
        selectScheduledRemovals();
        additions.noteEarlyQueues(scheduledChanges());
        DefinitionsDiff diff = new DefinitionsDiff(before, after);
        diff.update(digest);
        return new DefinitionsPlan(
                HexFormat.of().formatHex(digest.doFinal(), 0, ID_BYTES),
                false,
                diff.view(),
                effects.apply(after),
                pruning.kept(),
                additions.notes(),
                pruning.unmanaged());
    }

    private static DefinitionChange toBatch(VhostName vhost, List<PolicyReplacement> replacements) {
        var batch = new DefinitionChange.ReplacePolicies(replacements);
        if (batch.isTooLarge()) {
            throw ControlApiException.badRequest("the policy changes of vhost '" + vhost + "' exceed "
                    + DefinitionChange.ReplacePolicies.MAX_BYTES + " bytes. Apply them in several files");
        }
        return batch;
    }

    /** Applies the {@link #plan}. {@code progress} receives the number of additions and removals so far. */
    void apply(String author, IntConsumer progress) {
        try {
            Map<DefinitionChange, String> descriptions = descriptions();
            new ScheduleExecutor(store, author, progress)
                    .execute(
                            before,
                            scheduledChanges(),
                            (change, reason) -> {
                                throw conflict(descriptions.getOrDefault(change, "a policy"), reason);
                            },
                            (change, reason) -> ControlApiException.unknownOutcome(
                                    "stopped at " + descriptions.getOrDefault(change, "a policy") + ": " + reason));
            Await.result(store.whenPropagated());
            int done = additions.changeCount() + scheduledRemovals.size();
            for (List<PrunePlanner.Removal> batch : removalBatches()) {
                remove(batch, author);
                done += batch.size();
                progress.accept(done);
            }
            Await.result(store.whenPropagated());
        } catch (ControlApiException e) {
            // Other statuses would claim that nothing has changed.
            String reason = e.reason() + ". The plan may be partly applied: plan again to see what is left";
            throw e.status() == 409
                    ? new ControlApiException(409, e.error(), reason)
                    : ControlApiException.unknownOutcome(reason);
        }
    }

    /**
     * Selects policies, permissions, and the bindings that others replace. Removing the last binding of an auto-delete
     * exchange deletes the exchange, so those wait for the check in {@link #remove}.
     */
    private void selectScheduledRemovals() {
        Set<ExchangeName> reboundExchanges = additions
                .changes()
                .flatMap(change -> change instanceof DefinitionChange.Bind bind
                        ? Stream.ofNullable(before.exchange(bind.binding().source()))
                        : Stream.empty())
                .filter(exchange -> !exchange.isAutoDelete())
                .map(ExchangeDefinition::name)
                .collect(Collectors.toSet());
        for (PrunePlanner.Removal removal : pruning.removals()) {
            DefinitionChange change = removal.change();
            if (PolicyReplacement.isPolicyChange(change)
                    || change instanceof DefinitionChange.DeletePermission
                    || change instanceof DefinitionChange.DeleteTopicPermission
                    || (change instanceof DefinitionChange.Unbind unbind
                            && reboundExchanges.contains(unbind.binding().source()))) {
                scheduledRemovals.add(removal);
            }
        }
    }

    private List<DefinitionChange> scheduledChanges() {
        Stream<DefinitionChange> removals =
                pruning.removals().stream().filter(scheduledRemovals::contains).map(PrunePlanner.Removal::change);
        return Stream.concat(
                        Stream.concat(additions.changes(), removals)
                                .filter(change -> !PolicyReplacement.isPolicyChange(change)),
                        policyBatches.values().stream())
                .toList();
    }

    /** Names the object of each scheduled change, in an identity map. */
    private Map<DefinitionChange, String> descriptions() {
        Map<DefinitionChange, String> descriptions = new IdentityHashMap<>();
        additions.entriesByChange().forEach((change, entry) -> descriptions.put(change, entry.location()));
        scheduledRemovals.forEach(removal -> descriptions.put(removal.change(), removal.description()));
        policyBatches.forEach((vhost, batch) -> descriptions.put(batch, "the policies of vhost '" + vhost + "'"));
        return descriptions;
    }

    /** Groups removals of one kind. Exchanges go singly, because one may be unused only once another is gone. */
    private List<List<PrunePlanner.Removal>> removalBatches() {
        List<List<PrunePlanner.Removal>> batches = new ArrayList<>();
        List<PrunePlanner.Removal> batch = new ArrayList<>();
        for (PrunePlanner.Removal removal : pruning.removals()) {
            if (scheduledRemovals.contains(removal)) {
                continue;
            }
            if (batch.isEmpty()
                    || batch.size() == MAX_REMOVALS_IN_FLIGHT
                    || batch.get(0).change().getClass() != removal.change().getClass()
                    || !removal.delta().exchangesDeleted().isEmpty()) {
                batch = new ArrayList<>();
                batches.add(batch);
            }
            batch.add(removal);
        }
        return batches;
    }

    private void remove(List<PrunePlanner.Removal> batch, String author) {
        DefinitionsImage image = Await.result(store.clusterUpToDate()).definitions();
        for (PrunePlanner.Removal removal : batch) {
            DefinitionChange.AppliedChange now = removal.change().applyTo(image);
            if (now.outcome().kind() != Outcome.Kind.DELETED || !now.delta().equals(removal.delta())) {
                throw conflict(removal.description(), "it has changed meanwhile");
            }
            image = now.image();
        }
        List<CompletionStage<Optional<String>>> refusals =
                batch.stream().map(removal -> submit(removal.change(), author)).toList();
        for (int i = 0; i < batch.size(); i++) {
            awaitAccepted(batch.get(i).description(), refusals.get(i));
        }
    }

    /** Completes with the reason if the change is refused. */
    private CompletionStage<Optional<String>> submit(DefinitionChange change, String author) {
        if (change instanceof DefinitionChange.DeleteQueue delete) {
            return queues.delete(delete.queue(), author);
        }
        return store.submit(change, author)
                .thenApply(outcome -> Optional.ofNullable(outcome.refusal()).map(Outcome.Refusal::reason));
    }

    private static void awaitAccepted(String description, CompletionStage<Optional<String>> refusal) {
        Await.result(refusal).ifPresent(reason -> {
            throw conflict(description, reason);
        });
    }

    private static ControlApiException conflict(String description, String reason) {
        return new ControlApiException(409, "conflict", "stopped at " + description + ": " + reason);
    }
}
