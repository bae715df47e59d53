package io.leveret.node.control.definitions;

import io.leveret.model.UserName;
import io.leveret.model.view.ImportReport;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.PassiveGuard;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.definitions.ImportPlan.Step;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.spi.VhostInitializer;
import io.leveret.node.runtime.Randomness;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * A single import of definitions, which is planned without side effects and may then be applied. It adds and replaces
 * objects but never deletes any. At most {@value #MAX_IN_FLIGHT} metadata changes are in flight at a time. A single
 * Raft entry would make it atomic, but would hold up failovers. Blocking, and not thread-safe.
 */
public final class DefinitionsImport {
    private static final Logger LOG = LoggerFactory.getLogger(DefinitionsImport.class);

    /** Half of the node's limit on in-flight Raft proposals, so that other metadata changes can still proceed. */
    private static final int MAX_IN_FLIGHT = 512;

    /** Maximum number of queue declarations in flight. Queues cost much more to create than other objects. */
    private static final int MAX_QUEUES_IN_FLIGHT = 128;

    /** Attempts per batch of changes. Changes are idempotent, and retries let an import survive a Raft election. */
    private static final int MAX_ATTEMPTS = 3;

    /** Limits a batch to 1/n of the queues declared so far, because queues in one batch tend to get the same nodes. */
    private static final int BATCH_DIVISOR = 8;

    private final Definitions store;
    private final DefinitionsFile file;
    private final ImportPlan plan;
    private final ClusterImage cluster;
    private int submitted;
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
        return plan.rounds().stream().flatMap(List::stream).map(Step::change);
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
        return plan.rounds().stream().mapToInt(List::size).sum();
    }

    /** @param progress receives the number of changes applied so far */
    DefinitionsImport apply(String author, IntConsumer progress) {
        submit(change -> true, author, progress, this::onRefused);
        isApplied = true;
        return this;
    }

    /** Submits the selected changes in their planned order. */
    void submit(
            Predicate<DefinitionChange> filter,
            String author,
            IntConsumer progress,
            BiConsumer<Step, String> onRefused) {
        for (List<Step> planned : plan.rounds()) {
            List<Step> round =
                    planned.stream().filter(step -> filter.test(step.change())).toList();
            int offset = 0;
            while (offset < round.size()) {
                boolean isQueue = round.get(offset).change() instanceof DefinitionChange.DeclareQueue;
                int batchSize = isQueue ? Math.min(MAX_QUEUES_IN_FLIGHT, 1 + offset / BATCH_DIVISOR) : MAX_IN_FLIGHT;
                List<Step> batch = round.subList(offset, Math.min(round.size(), offset + batchSize));
                proposeWithRetry(batch, author).forEach(onRefused);
                offset += batch.size();
                submitted += batch.size();
                progress.accept(submitted);
            }
        }
    }

    private Map<Step, String> proposeWithRetry(List<Step> steps, String author) {
        for (int attempt = 1; ; attempt++) {
            try {
                return propose(steps, author);
            } catch (ControlApiException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw ControlApiException.unknownOutcome(
                            "the import stopped at " + steps.get(0).entry().location() + ": " + e.reason()
                                    + ". Import the file again to add the rest");
                }
            }
        }
    }

    /**
     * Handles a change that the cluster rejected, normally by skipping its entry. If the change is valid for the
     * current definitions, it must have hit a node limit that later changes would also hit, so the import is aborted.
     */
    private void onRefused(Step step, String reason) {
        if (PassiveGuard.refusalReason(step.change(), store.image()) != null) {
            step.entry().skip(reason);
            return;
        }
        if (!step.change().applyTo(store.image()).outcome().isRefused()) {
            throw ControlApiException.badRequest("the import stopped at "
                    + step.entry().location() + ": " + reason + ". Then import the file again to add the rest");
        }
        step.entry().skip("the cluster has changed during the import: " + reason);
    }

    /** Submits the planned changes to the metadata store, and returns the reason for each rejection, in order. */
    private Map<Step, String> propose(List<Step> steps, String author) {
        Map<Step, String> refusals = new LinkedHashMap<>();
        List<CompletionStage<Outcome>> outcomes =
                steps.stream().map(step -> store.submit(step.change(), author)).toList();
        for (int i = 0; i < steps.size(); i++) {
            Outcome.Refusal refusal = Await.result(outcomes.get(i)).refusal();
            if (refusal != null) {
                switch (refusal.kind()) {
                    case STALE, UNAVAILABLE -> throw ControlApiException.unavailable(refusal.reason());
                    default -> refusals.put(steps.get(i), refusal.reason());
                }
            }
        }
        return refusals;
    }
}
