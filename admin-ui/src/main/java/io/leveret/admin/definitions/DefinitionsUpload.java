package io.leveret.admin.definitions;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.model.view.ImportProgress;
import io.leveret.model.view.ImportReport;
import java.util.List;
import java.util.Map;

/**
 * A definitions file that a user has sent.
 *
 * @param vhost where its objects go; empty for the whole cluster
 */
record DefinitionsUpload(String vhost, Map<String, Object> definitions) {
    /** The imports that the nodes are making. */
    static List<ImportProgress> importsInProgress(BrokerQueries queries) {
        return queries.list(ControlPath.of("imports"), ImportProgress.class);
    }

    /** Asks what an import would do. That is no change, so the history does not have it. */
    ImportReport dryRun(BrokerQueries queries) {
        return queries.query(path().with("dry-run", "true"), definitions, ImportReport.class);
    }

    /** The import whose answer has no body. */
    Mutation plainImport() {
        return Mutation.action(
                "import", new Mutation.Subject("definitions", vhost, "all", path()), "POST", path(), definitions);
    }

    /** The import whose answer is its report. */
    Mutation importWithReport() {
        return plainImport().with("report", "true");
    }

    private ControlPath path() {
        return vhost.isEmpty() ? ControlPath.of("definitions") : ControlPath.of("definitions", vhost);
    }
}
