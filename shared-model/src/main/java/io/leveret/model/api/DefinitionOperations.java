package io.leveret.model.api;

import static io.leveret.model.api.Operation.get;
import static io.leveret.model.api.Operation.list;
import static io.leveret.model.api.Operation.post;

import io.leveret.model.view.DefinitionsView;
import io.leveret.model.view.ImportProgress;
import io.leveret.model.view.ImportReport;
import java.util.List;

/** Operations that export and import definitions. */
public final class DefinitionOperations {
    public static final Operation<DefinitionsView> EXPORT = get("definitions", DefinitionsView.class)
            .expose(Tag.ADMINISTRATOR, "Exports all definitions")
            .accepts(Query.COLUMNS, Query.DOWNLOAD);
    public static final Operation<ImportReport> IMPORT = post("definitions", DefinitionsView.class)
            .returns(ImportReport.class)
            .refusesIgnored("vhost")
            .expose(Tag.ADMINISTRATOR, "Imports definitions; a dry run or report=true returns a report")
            .accepts(Query.DRY_RUN, Query.REPORT)
            .audited(Audit.setting("import", "definitions").named("all"))
            .responds(200, 204);
    public static final Operation<DefinitionsView> EXPORT_VHOST = get("definitions/{vhost}", DefinitionsView.class)
            .expose(Tag.ADMINISTRATOR, "Exports the definitions of a vhost")
            .accepts(Query.COLUMNS, Query.DOWNLOAD);
    public static final Operation<ImportReport> IMPORT_VHOST = post("definitions/{vhost}", DefinitionsView.class)
            .returns(ImportReport.class)
            .expose(Tag.ADMINISTRATOR, "Imports definitions into a vhost; a dry run or report=true returns a report")
            .accepts(Query.DRY_RUN, Query.REPORT)
            .audited(Audit.setting("import", "definitions").named("all"))
            .responds(200, 204);
    public static final Operation<DefinitionsView> LEGACY_EXPORT = get("all-configuration", DefinitionsView.class)
            .expose(Tag.ADMINISTRATOR, "Exports all definitions, under the old name of /api/definitions")
            .accepts(Query.COLUMNS, Query.DOWNLOAD);
    public static final Operation<ImportReport> LEGACY_IMPORT = post("all-configuration", DefinitionsView.class)
            .returns(ImportReport.class)
            .refusesIgnored("vhost")
            .expose(Tag.ADMINISTRATOR, "Imports definitions, under the old name of /api/definitions")
            .accepts(Query.DRY_RUN, Query.REPORT)
            .responds(200, 204);
    public static final Operation<List<ImportProgress>> IMPORTS =
            list("imports", ImportProgress.class).forward(Tag.ADMINISTRATOR, "The progress of running imports");

    private DefinitionOperations() {}
}
