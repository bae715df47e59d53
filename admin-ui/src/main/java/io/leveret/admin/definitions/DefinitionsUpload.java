package io.leveret.admin.definitions;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.model.view.ImportProgress;
import io.leveret.model.view.ImportReport;
import java.util.List;
import java.util.Map;

/** An uploaded definitions file and its target vhost. An empty {@code vhost} means the whole cluster. */
record DefinitionsUpload(String vhost, Map<String, Object> definitions) {
    static List<ImportProgress> importsInProgress(BrokerQueries queries) {
        return queries.list(ControlPath.of("imports"), ImportProgress.class);
    }

    /** Previews the import. A preview changes nothing, so it is not recorded in the change history. */
    ImportReport dryRun(BrokerQueries queries) {
        return queries.query(path().with("dry-run", "true"), definitions, ImportReport.class);
    }

    /** Returns an import mutation whose response has no body. */
    Mutation plainImport() {
        return Mutation.action(
                "import", new Mutation.Subject("definitions", vhost, "all", path()), "POST", path(), definitions);
    }

    /** Returns an import mutation whose response contains the import report. */
    Mutation importWithReport() {
        return plainImport().with("report", "true");
    }

    private ControlPath path() {
        return vhost.isEmpty() ? ControlPath.of("definitions") : ControlPath.of("definitions", vhost);
    }
}
