package io.leveret.admin.definitions;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.security.Needs;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.ApiProblem;
import io.leveret.admin.web.Frame;
import io.leveret.admin.web.Json;
import io.leveret.admin.web.JsonBody;
import io.leveret.admin.web.Page;
import io.leveret.model.view.DefinitionsView;
import io.leveret.model.view.ImportReport;
import java.io.IOException;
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
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    DefinitionsPages(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/definitions")
    @Needs(Tag.ADMINISTRATOR)
    String page(@ModelAttribute("frame") Frame frame, Model model) {
        model.addAttribute("vhosts", frame.vhosts());
        return "definitions/page";
    }

    @GetMapping(path = "/definitions/export", produces = "application/json")
    @Needs(Tag.ADMINISTRATOR)
    ResponseEntity<Object> export(@RequestParam(defaultValue = "") String of, @ModelAttribute("frame") Frame frame) {
        ControlPath path = of.isEmpty() ? ControlPath.of("definitions") : ControlPath.of("definitions", of);
        String name = (frame.clusterName() + (of.isEmpty() ? "" : "-" + of)).replaceAll("[^A-Za-z0-9._-]", "_");
        return ResponseEntity.ok()
                .header("Content-Disposition", "attachment; filename=" + name + ".json")
                .body(queries.get(path, DefinitionsView.class));
    }

    @PostMapping("/definitions")
    @Needs(Tag.ADMINISTRATOR)
    String load(
            @RequestParam MultipartFile file,
            @RequestParam(defaultValue = "") String into,
            @RequestParam(name = "dry-run", defaultValue = "false") boolean isDryRun,
            @ModelAttribute("frame") Frame frame,
            RedirectAttributes flash)
            throws IOException {
        try {
            Upload upload = new Upload(
                    into, JsonBody.of(file.getBytes(), "the file is not JSON").fields());
            ImportReport report = isDryRun ? upload.dryRun(queries) : imported(upload);
            String done = isDryRun ? "Nothing was changed. An import of %s would give: %s." : "Imported %s: %s.";
            flash.addFlashAttribute("done", done.formatted(file.getOriginalFilename(), report.summary()));
            flash.addFlashAttribute("report", report);
        } catch (ApiProblem refused) {
            flash.addFlashAttribute("refused", String.valueOf(refused.getMessage()));
        } catch (BrokerRefusedException refused) {
            JsonNode report = Json.parse(refused.body()).path("report");
            if (report.isObject()) {
                flash.addFlashAttribute("report", Json.view(report, ImportReport.class));
            }
            flash.addFlashAttribute(
                    "refused",
                    report.isObject() ? "Correct the refused objects in the report below." : refused.getMessage());
        }
        return "redirect:/definitions";
    }

    private ImportReport imported(Upload upload) {
        return Json.view(Json.parse(commands.apply(upload.reportedImport()).body()), ImportReport.class);
    }
}
