package io.leveret.admin.definitions;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.UnknownOutcomeException;
import io.leveret.admin.definitions.Upload.Source;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.form.FormAction;
import io.leveret.admin.web.text.Json;
import io.leveret.model.view.ImportReport;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Sends the request of each {@link Upload.Step} to a node, and converts expected errors to results. Thread-safe. */
final class UploadSteps {
    private static final String NOT_JSON = "the file is not JSON";

    private final BrokerQueries queries;
    private final BrokerCommands commands;

    UploadSteps(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    UploadResult plan(Source source) {
        return run(() -> UploadResult.of(toPlanRequest(source).plan(queries)));
    }

    /**
     * Applies a plan unless its effects have grown. Its id does not cover the queues that clients have declared since.
     *
     * @param agreed empty for a script that has seen no effects
     */
    UploadResult apply(Source source, String planId, String agreed) {
        return agreed.isEmpty() ? apply(source, planId) : ifCovered(plan(source), agreed, () -> apply(source, planId));
    }

    private UploadResult apply(Source source, String planId) {
        return run(() -> UploadResult.of(toPlanRequest(source).apply(commands, planId)));
    }

    UploadResult dryRun(Source source) {
        return run(() -> UploadResult.of(parse(source).dryRun(queries)));
    }

    UploadResult importFile(Source source) {
        return run(() -> UploadResult.of(Json.fromTree(
                Json.parse(commands.apply(parse(source).importWithReport()).body()), ImportReport.class)));
    }

    /** Imports a file unless its effects have grown since the dry run. */
    UploadResult importIfCovered(Source source, String agreed) {
        return ifCovered(dryRun(source), agreed, () -> importFile(source));
    }

    private static UploadResult ifCovered(UploadResult preview, String agreed, Supplier<UploadResult> change) {
        if (!preview.errors().isEmpty()) {
            return preview;
        }
        return preview.effects().isCoveredBy(agreed)
                ? change.get()
                : UploadResult.failed(
                        "Nothing was changed, because the effects have changed since the preview. Review them again.");
    }

    private static PlanRequest toPlanRequest(Source source) {
        return new PlanRequest(source.content(), source.vhost(), source.prune(), NOT_JSON);
    }

    private static DefinitionsUpload parse(Source source) {
        return new DefinitionsUpload(
                source.vhost(),
                JsonBody.withRawElements(source.content(), NOT_JSON).fields());
    }

    private static UploadResult run(Supplier<UploadResult> request) {
        try {
            return request.get();
        } catch (UnknownOutcomeException e) {
            return UploadResult.unknown(FormAction.toSentence(String.valueOf(e.getMessage())));
        } catch (ApiException | BrokerUnavailableException e) {
            return UploadResult.failed(String.valueOf(e.getMessage()));
        } catch (BrokerRefusedException e) {
            JsonNode report = Json.parse(e.body()).path("report");
            return report.isObject()
                    ? UploadResult.refused(Json.fromTree(report, ImportReport.class))
                    : UploadResult.failed(FormAction.toSentence(String.valueOf(e.getMessage())));
        }
    }
}
