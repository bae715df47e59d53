package io.leveret.admin.definitions;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.model.api.DefinitionOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.view.ImportProgress;
import io.leveret.model.view.ImportReport;
import java.util.List;
import java.util.Map;

/** An uploaded definitions file and its target vhost. An empty {@code vhost} means the whole cluster. */
record DefinitionsUpload(String vhost, Map<String, Object> definitions) {
    static List<ImportProgress> importsInProgress(BrokerQueries queries) {
        return queries.get(DefinitionOperations.IMPORTS.at());
    }

    /** Previews the import. A preview changes nothing, so it is not recorded in the change history. */
    ImportReport dryRun(BrokerQueries queries) {
        return queries.get(plainImport().with("dry-run", "true"));
    }

    /** Returns an import request whose response has no body. */
    Call<ImportReport> plainImport() {
        return (vhost.isEmpty() ? DefinitionOperations.IMPORT.at() : DefinitionOperations.IMPORT_VHOST.at(vhost))
                .withBody(definitions);
    }

    /** Returns an import request whose response contains the import report. */
    Call<ImportReport> importWithReport() {
        return plainImport().with("report", "true");
    }
}
