package io.leveret.admin.definitions;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Json;
import io.leveret.model.api.DefinitionOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.Tag;
import io.leveret.model.view.DefinitionsPlan;
import io.leveret.model.view.DefinitionsView;
import io.leveret.model.view.ImportReport;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.multipart.MultipartFile;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;
import tools.jackson.databind.JsonNode;

/** The Admin &gt; Definitions page, which exports all definitions to a file and imports them from one. */
@Page
class DefinitionsPages {
    private static final int REFRESH_SECONDS = 2;

    private final BrokerQueries queries;
    private final BrokerCommands commands;
    private final BackgroundImports imports;

    /** The last plan that was shown. Only one is kept, because its file may be large. */
    private final AtomicReference<@Nullable PendingPlan> pendingPlan = new AtomicReference<>();

    private record PendingPlan(String user, String id, PlanRequest request) {}

    DefinitionsPages(BrokerQueries queries, BrokerCommands commands, BackgroundImports imports) {
        this.imports = imports;
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/definitions")
    @RequiresTag(Tag.ADMINISTRATOR)
    String page(
            @ModelAttribute("frame") PageFrame frame, Model model, SignedInUser user, HttpServletResponse response) {
        model.addAllAttributes(imports.takeOutcome(user.identity()));
        boolean hasPendingImport = imports.hasImportFor(user.identity());
        if (hasPendingImport) {
            response.setIntHeader("Refresh", REFRESH_SECONDS);
        }
        model.addAttribute("awaited", hasPendingImport);
        model.addAttribute("imports", DefinitionsUpload.importsInProgress(queries));
        model.addAttribute("vhosts", frame.vhosts());
        model.addAttribute("kinds", DefinitionsPlan.PRUNABLE_KINDS);
        return "definitions/page";
    }

    @GetMapping(path = "/definitions/export", produces = "application/json")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> export(
            @RequestParam(defaultValue = "") String of,
            @RequestParam(defaultValue = "false") boolean stable,
            @ModelAttribute("frame") PageFrame frame) {
        Call<DefinitionsView> call =
                of.isEmpty() ? DefinitionOperations.EXPORT.at() : DefinitionOperations.EXPORT_VHOST.at(of);
        String name = frame.clusterName() + (of.isEmpty() ? "" : "-" + of) + ".json";
        return DefinitionsApi.fileResponse(queries.get(call.withFlag("stable", stable)), name, stable);
    }

    @PostMapping("/definitions")
    @RequiresTag(Tag.ADMINISTRATOR)
    String importDefinitions(
            @RequestParam MultipartFile file,
            @RequestParam(defaultValue = "") String into,
            @RequestParam(name = "dry-run", defaultValue = "false") boolean isDryRun,
            @ModelAttribute("frame") PageFrame frame,
            SignedInUser user,
            RedirectAttributes flash)
            throws IOException {
        byte[] bytes = file.getBytes();
        String name = String.valueOf(file.getOriginalFilename());
        return start(user, flash, () -> runImport(name, bytes, into, isDryRun));
    }

    @PostMapping("/definitions/plan")
    @RequiresTag(Tag.ADMINISTRATOR)
    String plan(
            @RequestParam MultipartFile file,
            @RequestParam(defaultValue = "") String into,
            @RequestParam(defaultValue = "") String prune,
            SignedInUser user,
            RedirectAttributes flash)
            throws IOException {
        PlanRequest request = new PlanRequest(file.getBytes(), into, prune);
        return start(
                user,
                flash,
                () -> toOutcome(() -> {
                    DefinitionsPlan plan = request.plan(queries);
                    pendingPlan.set(new PendingPlan(user.identity(), plan.id(), request));
                    return plan;
                }));
    }

    @PostMapping("/definitions/apply")
    @RequiresTag(Tag.ADMINISTRATOR)
    String apply(@RequestParam(defaultValue = "") String plan, SignedInUser user, RedirectAttributes flash) {
        PendingPlan pending = pendingPlan.get();
        if (pending == null
                || !pending.user.equals(user.identity())
                || !pending.id.equals(plan)
                || !pendingPlan.compareAndSet(pending, null)) {
            flash.addFlashAttribute("refused", "This plan is no longer available. Upload the file again.");
            return "redirect:/definitions";
        }
        return start(user, flash, () -> toOutcome(() -> pending.request.apply(commands, plan)));
    }

    private static Map<String, Object> toOutcome(Supplier<DefinitionsPlan> request) {
        try {
            return Map.of("plan", request.get());
        } catch (ApiException | BrokerRefusedException e) {
            return Map.of("planError", String.valueOf(e.getMessage()).lines().toList());
        }
    }

    private String start(SignedInUser user, RedirectAttributes flash, Supplier<Map<String, Object>> task) {
        if (!imports.start(user.identity(), task)) {
            flash.addFlashAttribute(
                    "refused", "Another import is in progress. Upload the file again when it has finished.");
        }
        return "redirect:/definitions";
    }

    private Map<String, Object> runImport(String name, byte[] file, String vhost, boolean isDryRun) {
        try {
            DefinitionsUpload upload = new DefinitionsUpload(
                    vhost,
                    JsonBody.withRawElements(file, "the file is not JSON").fields());
            ImportReport report = isDryRun ? upload.dryRun(queries) : applyImport(upload);
            String format = isDryRun ? "Nothing was changed. An import of %s would give: %s." : "Imported %s: %s.";
            return Map.of("done", format.formatted(name, report.summary()), "report", report);
        } catch (ApiException e) {
            return Map.of("refused", String.valueOf(e.getMessage()));
        } catch (BrokerRefusedException e) {
            JsonNode report = Json.parse(e.body()).path("report");
            return report.isObject()
                    ? Map.of(
                            "refused",
                            "Correct the refused objects in the report below.",
                            "report",
                            Json.fromTree(report, ImportReport.class))
                    : Map.of("refused", String.valueOf(e.getMessage()));
        }
    }

    private ImportReport applyImport(DefinitionsUpload upload) {
        return Json.fromTree(
                Json.parse(commands.apply(upload.importWithReport()).body()), ImportReport.class);
    }
}
