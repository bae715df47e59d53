package io.leveret.admin.definitions;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.definitions.Upload.Source;
import io.leveret.admin.definitions.Upload.Step;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.page.FragmentInterceptor;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.model.api.DefinitionOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.Tag;
import io.leveret.model.view.DefinitionsPlan;
import io.leveret.model.view.DefinitionsView;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.UUID;
import java.util.function.Supplier;
import org.springframework.http.ResponseEntity;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.multipart.MultipartFile;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/**
 * The Admin &gt; Definitions page, which exports definitions, and plans, applies or imports an uploaded file. Each upload
 * has its own URL, so that several tabs can work on different files.
 */
@Page
class DefinitionsPages {
    private static final int REFRESH_SECONDS = 2;
    private static final String REDIRECT = "redirect:/definitions";
    private static final String UNAVAILABLE = "This upload is no longer available. Upload the file again.";

    private final BrokerQueries queries;
    private final UploadStore uploads;
    private final UploadSteps steps;

    DefinitionsPages(BrokerQueries queries, BrokerCommands commands, UploadStore uploads) {
        this.queries = queries;
        this.uploads = uploads;
        this.steps = new UploadSteps(queries, commands);
    }

    /** Shows the named upload, or else the user's latest. */
    @GetMapping("/definitions")
    @RequiresTag(Tag.ADMINISTRATOR)
    String page(
            @RequestParam(name = "upload", defaultValue = "") String id,
            @ModelAttribute("frame") PageFrame frame,
            Model model,
            SignedInUser user,
            HttpServletRequest request,
            HttpServletResponse response) {
        Upload upload = uploads.findLatest(
                        user.identity(), each -> id.isEmpty() || each.id().equals(id))
                .orElse(null);
        boolean isRunning = upload != null && upload.isRunning();
        if (isRunning) {
            response.setIntHeader("Refresh", REFRESH_SECONDS);
        }
        // The background refresh updates only the frame, and a plan may have thousands of rows.
        model.addAttribute("upload", FragmentInterceptor.isFromScript(request) && !isRunning ? null : upload);
        model.addAttribute("isMissing", upload == null && !id.isEmpty());
        model.addAttribute("awaited", isRunning);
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

    /** Imports a file without a plan. The page has no form for this, but scripts may post to it. */
    @PostMapping("/definitions")
    @RequiresTag(Tag.ADMINISTRATOR)
    String importDefinitions(
            @RequestParam MultipartFile file,
            @RequestParam(defaultValue = "") String into,
            @RequestParam(name = "dry-run", defaultValue = "false") boolean isDryRun,
            SignedInUser user,
            RedirectAttributes flash)
            throws IOException {
        Source source = toSource(file, into, "");
        return isDryRun
                ? startUpload(user, source, Step.DRY_RUN, () -> steps.dryRun(source), flash)
                : startUpload(user, source, Step.IMPORT, () -> steps.importFile(source), flash);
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
        Source source = toSource(file, into, prune);
        return startUpload(user, source, Step.PLAN, () -> steps.plan(source), flash);
    }

    @PostMapping("/definitions/apply")
    @RequiresTag(Tag.ADMINISTRATOR)
    String apply(
            @RequestParam(defaultValue = "") String plan,
            @RequestParam(name = "upload", defaultValue = "") String id,
            @RequestParam(defaultValue = "") String agreed,
            SignedInUser user,
            RedirectAttributes flash) {
        Upload upload = uploads.findLatest(
                        user.identity(),
                        each -> id.isEmpty() ? each.hasPlan(plan) : each.id().equals(id))
                .orElse(null);
        if (upload == null) {
            return refuse(REDIRECT, UNAVAILABLE, flash);
        }
        if (upload.hasPlan(plan)) {
            return startStep(upload, Step.APPLY, () -> steps.apply(upload.source(), plan, agreed), flash);
        }
        return showCurrentStep(upload, flash);
    }

    /** Runs another step on a file that is already uploaded, or discards it. */
    @PostMapping("/definitions/step")
    @RequiresTag(Tag.ADMINISTRATOR)
    String step(
            @RequestParam(name = "upload", defaultValue = "") String id,
            @RequestParam(name = "do", defaultValue = "") String action,
            @RequestParam(defaultValue = "") String agreed,
            SignedInUser user,
            RedirectAttributes flash) {
        Upload upload = uploads.findLatest(user.identity(), each -> each.id().equals(id))
                .orElse(null);
        if (upload == null) {
            return action.equals("close") ? REDIRECT : refuse(REDIRECT, UNAVAILABLE, flash);
        }
        Source source = upload.source();
        return switch (action) {
            case "close" -> {
                uploads.remove(id);
                yield REDIRECT;
            }
            case "plan" -> startStep(upload, Step.PLAN, () -> steps.plan(source), flash);
            case "dry-run" -> startStep(upload, Step.DRY_RUN, () -> steps.dryRun(source), flash);
            case "import" ->
                upload.canImport()
                        ? startStep(upload, Step.IMPORT, () -> steps.importIfCovered(source, agreed), flash)
                        : showCurrentStep(upload, flash);
            default -> refuse(redirectTo(upload), "There is no such action.", flash);
        };
    }

    private static Source toSource(MultipartFile file, String vhost, String prune) throws IOException {
        return new Source(String.valueOf(file.getOriginalFilename()), file.getBytes(), vhost, prune);
    }

    private String startUpload(
            SignedInUser user, Source source, Step step, Supplier<UploadResult> task, RedirectAttributes flash) {
        Upload upload = new Upload(UUID.randomUUID().toString(), user.identity(), source, step, null);
        return uploads.start(null, upload, task)
                ? redirectTo(upload)
                : refuse(REDIRECT, "Another import is in progress. Upload the file again when it has finished.", flash);
    }

    private String startStep(Upload upload, Step step, Supplier<UploadResult> task, RedirectAttributes flash) {
        return upload.isRunning() || uploads.start(upload, upload.startStep(step), task)
                ? redirectTo(upload)
                : refuse(redirectTo(upload), "Another import is in progress. Try again when it has finished.", flash);
    }

    /** Handles a button of an earlier step. After a double click the change is under way, which is not an error. */
    private static String showCurrentStep(Upload upload, RedirectAttributes flash) {
        return upload.step().isPreview()
                ? refuse(redirectTo(upload), "That preview is no longer available. This is the current one.", flash)
                : redirectTo(upload);
    }

    private static String redirectTo(Upload upload) {
        return "redirect:" + upload.path();
    }

    private static String refuse(String redirect, String reason, RedirectAttributes flash) {
        flash.addFlashAttribute("refused", reason);
        return redirect;
    }
}
