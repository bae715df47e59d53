package io.leveret.node.control.definitions;

import io.leveret.model.UserName;
import io.leveret.model.view.ImportReport;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PassiveGuard;
import io.leveret.node.broker.schedule.ChangeSchedule;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.definitions.ImportPlan.Step;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.spi.VhostInitializer;
import io.leveret.node.runtime.Randomness;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * A single import of definitions, which is planned without side effects and may then be applied. It adds and replaces
 * objects but never deletes any. Blocking, and not thread-safe.
 */
public final class DefinitionsImport {
    private static final Logger LOG = LoggerFactory.getLogger(DefinitionsImport.class);

    private final Definitions store;
    private final DefinitionsFile file;
    private final ImportPlan plan;
    private final ClusterImage cluster;
    private boolean isApplied;

    private DefinitionsImport(Definitions store, DefinitionsFile file, ImportPlan plan, ClusterImage cluster) {
        this.cluster = cluster;
        this.store = store;
        this.file = file;
        this.plan = plan;
    }

    static DefinitionsImport plan(
            MetadataStore store,
            VhostInitializer vhostInitializer,
            Randomness randomness,
            DefinitionsFile file,
            @Nullable UserName importer) {
        ClusterImage cluster = Await.result(store.clusterUpToDate());
        ImportPlan plan = new ImportPlan(cluster.definitions());
        SettingsImportPlanner settings = new SettingsImportPlanner(file, plan, new FeatureFlags(cluster));
        new AccessImportPlanner(file, plan, vhostInitializer, randomness).planAll(importer);
        settings.planBeforeQueues();
        new TopologyImportPlanner(file, plan).planAll();
        settings.planAfterQueues();
        DefinitionsImport planned = new DefinitionsImport(store, file, plan, cluster);
        if (!file.isForPlan()) {
            planned.addNotes(plan.image());
        }
        return planned;
    }

    /** Adds the notes that depend on the final definitions, which for a plan are those after pruning. */
    void addNotes(DefinitionsImage result) {
        new ImportNotes(file, cluster, result).addAll();
    }

    /**
     * Describes how objects will differ from the source cluster: in their policies, their mirrors, and settings that
     * have no effect here. The result is an identity map keyed by each object's JSON.
     *
     * @param sourceQueues the source cluster's {@code /api/queues} response, or {@code MissingNode} if not queried
     */
    public Map<JsonNode, String> differences(JsonNode sourceQueues) {
        Map<JsonNode, String> differences = new IdentityHashMap<>();
        new PolicyReview(file, plan.image(), cluster)
                .notes(sourceQueues)
                .forEach((entry, note) -> differences.put(entry.json(), note));
        file.entries()
                .forEach(entry -> entry.differences()
                        .forEach(note -> differences.merge(entry.json(), note, (first, next) -> first + "; " + next)));
        return differences;
    }

    /** Returns the metadata on which the plan is based. */
    ClusterImage cluster() {
        return cluster;
    }

    /** Returns the definitions as they will be after the import. */
    DefinitionsImage result() {
        return plan.image();
    }

    Stream<DefinitionChange> changes() {
        return plan.steps().stream().map(Step::change);
    }

    /** Returns the notes as a plan shows them. */
    List<String> notes() {
        return ImportNotes.lines(file, report());
    }

    /** Whether any entry of the file is invalid. */
    boolean hasRefusedEntries() {
        return file.entries().anyMatch(ImportEntry::isRefused);
    }

    ImportReport report() {
        return ImportReport.of(isApplied, file.entries().map(ImportEntry::view).toList());
    }

    /** Returns the reason for each refused or skipped object, in an identity map keyed by the object's JSON. */
    public Map<JsonNode, String> omissionReasons() {
        Map<JsonNode, String> reasons = new IdentityHashMap<>();
        file.entries()
                .filter(ImportEntry::isOmitted)
                .forEach(entry ->
                        reasons.put(entry.json(), String.join("; ", entry.view().notes())));
        return reasons;
    }

    /** Logs a summary, and a warning for each object with notes. {@code source} is a file name or the uploader. */
    void log(String source) {
        ImportReport report = report();
        report.remarks().forEach(line -> LOG.warn("definitions from {}: {}", source, line));
        LOG.info("definitions from {} are imported: {}", source, report.summary());
    }

    /** Applies all entries that are neither refused nor skipped. The resulting events name {@code author} as user. */
    public DefinitionsImport apply(String author) {
        return apply(author, applied -> {});
    }

    int changeCount() {
        return plan.steps().size();
    }

    /** @param progress receives the number of changes applied so far */
    DefinitionsImport apply(String author, IntConsumer progress) {
        Map<DefinitionChange, ImportEntry> entries = entriesByChange();
        new ScheduleExecutor(store, author, progress)
                .execute(
                        cluster.definitions(),
                        changes().toList(),
                        (change, reason) -> onRefused(change, Objects.requireNonNull(entries.get(change)), reason),
                        (change, reason) -> ControlApiException.unknownOutcome("the import stopped at "
                                + Objects.requireNonNull(entries.get(change)).location() + ": " + reason
                                + ". Import the file again to add the rest"));
        isApplied = true;
        return this;
    }

    /** Adds a note to the first queue that cannot start under its final policy if these changes are submitted. */
    void noteEarlyQueues(List<DefinitionChange> changes) {
        List<DefinitionChange.DeclareQueue> early = ChangeSchedule.findEarlyQueues(cluster.definitions(), changes);
        if (!early.isEmpty()) {
            Objects.requireNonNull(entriesByChange().get(early.get(0)))
                    .addNote(
                            (early.size() == 1 ? "it starts" : "it and " + (early.size() - 1) + " more start")
                                    + " under the old policies, because the new ones send messages there, and all that cannot"
                                    + " change in one step. To avoid this, first apply these queues with a policy of their own");
        }
    }

    /** Returns the object of the file that requires each change, in an identity map. */
    Map<DefinitionChange, ImportEntry> entriesByChange() {
        Map<DefinitionChange, ImportEntry> entries = new IdentityHashMap<>();
        plan.steps().forEach(step -> entries.put(step.change(), step.entry()));
        return entries;
    }

    /**
     * Handles a change that the cluster rejected, normally by skipping its entry. If the change is valid for the
     * current definitions, it must have hit a node limit that later changes would also hit, so the import is aborted.
     */
    private void onRefused(DefinitionChange change, ImportEntry entry, String reason) {
        if (PassiveGuard.refusalReason(change, store.image()) != null) {
            entry.skip(reason);
        } else if (change.applyTo(store.image()).outcome().isRefused()) {
            entry.skip("the cluster has changed during the import: " + reason);
        } else {
            throw ControlApiException.badRequest("the import stopped at " + entry.location() + ": " + reason
                    + ". Then import the file again to add the rest");
        }
    }
}
