package io.leveret.admin.definitions;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.SelectorGuard;
import io.leveret.admin.web.text.Json;
import io.leveret.model.api.DefinitionOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.Query;
import io.leveret.model.json.StableJson;
import io.leveret.model.view.DefinitionsPlan;
import io.leveret.model.view.DefinitionsView;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.multipart.MultipartFile;

/** Serves /api/definitions, which exports and imports all definitions as one file. */
@Api
class DefinitionsApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    DefinitionsApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping({"/definitions", "/all-configuration", "/definitions/{vhost}"})
    ResponseEntity<Object> export(
            @PathVariable(required = false) @Nullable String vhost,
            @RequestParam(required = false) @Nullable String download,
            HttpServletRequest request) {
        boolean isStable = isEnabled(request, "stable");
        Call<DefinitionsView> call =
                vhost == null ? DefinitionOperations.EXPORT.at() : DefinitionOperations.EXPORT_VHOST.at(vhost);
        return fileResponse(
                ListQuery.selectColumns(request, queries.get(call.withFlag("stable", isStable))), download, isStable);
    }

    @PostMapping({"/definitions-plan", "/definitions-plan/{vhost}"})
    DefinitionsPlan plan(
            @PathVariable(required = false) @Nullable String vhost,
            @RequestParam(defaultValue = "") String prune,
            @RequestBody(required = false) byte @Nullable [] body) {
        return toPlanRequest(body, vhost, prune).plan(queries);
    }

    @PostMapping({"/definitions-apply", "/definitions-apply/{vhost}"})
    DefinitionsPlan apply(
            @PathVariable(required = false) @Nullable String vhost,
            @RequestParam(defaultValue = "") String prune,
            @RequestParam(defaultValue = "") String plan,
            @RequestBody(required = false) byte @Nullable [] body,
            HttpServletRequest request) {
        PlanRequest file = toPlanRequest(body, vhost, prune);
        SelectorGuard.checkBody(request, file.parse());
        return file.apply(commands, plan);
    }

    private static PlanRequest toPlanRequest(byte @Nullable [] body, @Nullable String vhost, String prune) {
        if (body == null) {
            throw ApiException.badRequest(
                    "send the definitions as the body, as with curl --data-binary @definitions.json");
        }
        return new PlanRequest(body, vhost == null ? "" : vhost, prune, "failed_to_parse_json");
    }

    @PostMapping({"/definitions", "/all-configuration", "/definitions/{vhost}"})
    ResponseEntity<Object> importDefinitions(
            @PathVariable(required = false) @Nullable String vhost,
            @RequestBody(required = false) byte @Nullable [] body,
            HttpServletRequest request) {
        DefinitionsUpload upload = new DefinitionsUpload(
                vhost == null ? "" : vhost,
                SelectorGuard.checkBody(request, JsonBody.withRawElements(body, "failed_to_parse_json"))
                        .fields());
        if (SelectorGuard.isSet(request, Query.DRY_RUN)) {
            return ResponseEntity.ok(upload.dryRun(queries));
        }
        return ApiResponses.of(
                commands.apply(isEnabled(request, "report") ? upload.importWithReport() : upload.plainImport()));
    }

    /** Handles a multipart upload from a web form or {@code curl -F}. The file part may have any name. */
    @PostMapping(
            path = {"/definitions", "/all-configuration", "/definitions/{vhost}"},
            consumes = MediaType.MULTIPART_FORM_DATA_VALUE)
    ResponseEntity<Object> upload(
            @PathVariable(required = false) @Nullable String vhost,
            @RequestParam Map<String, MultipartFile> files,
            HttpServletRequest request)
            throws IOException {
        if (files.isEmpty()) {
            throw ApiException.badRequest(
                    "the multipart form has no file. Send the definitions with curl -F file=@definitions.json");
        }
        byte[] file = files.values().iterator().next().getBytes();
        return importDefinitions(vhost, file, request);
    }

    /** Treats any value other than "false" as true. */
    private static boolean isEnabled(HttpServletRequest request, String parameter) {
        String value = request.getParameter(parameter);
        return value != null && !value.equals("false");
    }

    static ResponseEntity<Object> fileResponse(Object definitions, @Nullable String download, boolean isStable) {
        ResponseEntity.BodyBuilder response = ResponseEntity.ok();
        if (download != null) {
            String name = download.replaceAll("[^A-Za-z0-9._-]", "_");
            response.header("Content-Disposition", "attachment; filename=" + name);
        }
        if (isStable) {
            String text = StableJson.format(Json.parseObject(Json.serialize(definitions)), Json::serialize);
            return response.contentType(MediaType.APPLICATION_JSON).body(text.getBytes(StandardCharsets.UTF_8));
        }
        return response.body(definitions);
    }
}
