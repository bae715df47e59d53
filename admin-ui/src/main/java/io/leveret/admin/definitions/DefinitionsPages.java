package io.leveret.admin.definitions;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Json;
import io.leveret.model.view.DefinitionsView;
import io.leveret.model.view.ImportReport;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import org.springframework.http.ResponseEntity;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.multipart.MultipartFile;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;
import tools.jackson.databind.JsonNode;

/** Admin &gt; Definitions: exports all definitions to a file, and imports them from one. */
@Page
class DefinitionsPages {
    private static final int REFRESH_SECONDS = 2;

    private final BrokerQueries queries;
    private final BrokerCommands commands;
    private final BackgroundImports background;

    DefinitionsPages(BrokerQueries queries, BrokerCommands commands, BackgroundImports background) {
        this.background = background;
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/definitions")
    @RequiresTag(Tag.ADMINISTRATOR)
    String page(
            @ModelAttribute("frame") PageFrame frame, Model model, SignedInUser user, HttpServletResponse response) {
        model.addAllAttributes(background.takeOutcome(user.identity()));
        boolean isAwaited = background.isAwaitedBy(user.identity());
        if (isAwaited) {
            response.setIntHeader("Refresh", REFRESH_SECONDS);
        }
        model.addAttribute("awaited", isAwaited);
        model.addAttribute("imports", DefinitionsUpload.underWay(queries));
        model.addAttribute("vhosts", frame.vhosts());
        return "definitions/page";
    }

    @GetMapping(path = "/definitions/export", produces = "application/json")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> export(
            @RequestParam(defaultValue = "") String of, @ModelAttribute("frame") PageFrame frame) {
        ControlPath path = of.isEmpty() ? ControlPath.of("definitions") : ControlPath.of("definitions", of);
        String name = (frame.clusterName() + (of.isEmpty() ? "" : "-" + of)).replaceAll("[^A-Za-z0-9._-]", "_");
        return ResponseEntity.ok()
                .header("Content-Disposition", "attachment; filename=" + name + ".json")
                .body(queries.get(path, DefinitionsView.class));
    }

    @PostMapping("/definitions")
    @RequiresTag(Tag.ADMINISTRATOR)
    String load(
            @RequestParam MultipartFile file,
            @RequestParam(defaultValue = "") String into,
            @RequestParam(name = "dry-run", defaultValue = "false") boolean isDryRun,
            @ModelAttribute("frame") PageFrame frame,
            SignedInUser user,
            RedirectAttributes flash)
            throws IOException {
        byte[] bytes = file.getBytes();
        String name = String.valueOf(file.getOriginalFilename());
        if (!background.start(user.identity(), () -> outcome(name, bytes, into, isDryRun))) {
            flash.addFlashAttribute(
                    "refused", "Another import is in progress. Upload the file again when it has finished.");
        }
        return "redirect:/definitions";
    }

    private Map<String, Object> outcome(String name, byte[] file, String into, boolean isDryRun) {
        try {
            DefinitionsUpload upload = new DefinitionsUpload(
                    into, JsonBody.packed(file, "the file is not JSON").fields());
            ImportReport report = isDryRun ? upload.dryRun(queries) : imported(upload);
            String done = isDryRun ? "Nothing was changed. An import of %s would give: %s." : "Imported %s: %s.";
            return Map.of("done", done.formatted(name, report.summary()), "report", report);
        } catch (ApiException refused) {
            return Map.of("refused", String.valueOf(refused.getMessage()));
        } catch (BrokerRefusedException refused) {
            JsonNode report = Json.parse(refused.body()).path("report");
            return report.isObject()
                    ? Map.of(
                            "refused",
                            "Correct the refused objects in the report below.",
                            "report",
                            Json.view(report, ImportReport.class))
                    : Map.of("refused", String.valueOf(refused.getMessage()));
        }
    }

    private ImportReport imported(DefinitionsUpload upload) {
        return Json.view(Json.parse(commands.apply(upload.reportedImport()).body()), ImportReport.class);
    }
}
