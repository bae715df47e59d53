package io.leveret.admin.overview;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.web.form.FormAction;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.page.SilenceRow;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.Operation;
import io.leveret.model.api.SilenceOperations;
import io.leveret.model.control.SilenceRequest;
import io.leveret.model.view.SilenceKind;
import java.util.List;
import java.util.Map;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Serves the list of silenced diagnoses, and the forms that set and end a silence. */
@Page
class SilencePages {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    SilencePages(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    /** What the form is about to silence. */
    public record Subject(String vhost, String name, SilenceKind kind) {
        /** Returns the kinds among which the user must choose, because the link has named no reason. */
        public List<SilenceKind> choices() {
            return kind.coversAllReasons()
                    ? SilenceKind.REASONS.stream().map(SilenceKind::of).toList()
                    : List.of();
        }

        public String label() {
            return kind.coversAllReasons() ? kind.diagnosis().label() : kind.label();
        }
    }

    @GetMapping("/silences")
    String list(
            @RequestParam(defaultValue = "") String in,
            @RequestParam(defaultValue = "") String name,
            @RequestParam(defaultValue = "") String kind,
            @ModelAttribute("frame") PageFrame frame,
            Model model) {
        SilenceKind parsed = SilenceKind.parse(kind);
        if (parsed != null) {
            NoAccessException.requireVhostAccess(frame.user(), in);
            model.addAttribute("subject", new Subject(in, name, parsed));
        }
        model.addAttribute("silences", SilenceRow.all(queries, frame));
        return "overview/silences";
    }

    @PostMapping("/silences")
    String set(
            @RequestParam String in,
            @RequestParam String name,
            @RequestParam String kind,
            @RequestParam Map<String, String> fields,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        String seconds = fields.getOrDefault("seconds", "");
        if (!seconds.matches("[0-9]{0,9}")) {
            flash.addFlashAttribute("refused", "The duration must be a whole number of seconds.");
            return "redirect:" + Paths.silence(in, name, kind);
        }
        SilenceRequest request =
                new SilenceRequest(null, seconds.isEmpty() ? null : Integer.valueOf(seconds), fields.get("note"));
        return apply(
                SilenceOperations.set(in, name, kind).withBody(request),
                "“" + SilenceKind.labelOf(kind) + "” is silenced for " + name + ".",
                name + " was deleted, or a node runs an older release, which has no silences.",
                flash);
    }

    @PostMapping("/silences/end")
    String end(
            @RequestParam String in,
            @RequestParam String name,
            @RequestParam String kind,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        return apply(
                SilenceOperations.clear(in, name, kind),
                "“" + SilenceKind.labelOf(kind) + "” is reported again for " + name + ".",
                "The silence has already ended.",
                flash);
    }

    private String apply(Operation.Call<?> change, String done, String notFound, RedirectAttributes flash) {
        try {
            commands.apply(change);
            flash.addFlashAttribute("done", done);
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute(
                    "refused",
                    switch (e.status()) {
                        case 401 -> "This requires the configure permission on the queue or exchange.";
                        case 404 -> notFound;
                        default -> FormAction.toSentence(e.error().reason());
                    });
        }
        return "redirect:/silences";
    }
}
