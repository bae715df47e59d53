package io.leveret.admin.history;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Json;
import io.leveret.admin.web.text.RefusalTexts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Admin &gt; History: lists the changes with their differences. */
@Page
class HistoryPages {
    private static final int SHOWN = 200;

    /** The kinds of objects that every user of their virtual host may see. */
    private static final Set<String> SEEN_BY_ALL =
            Set.of("queue", "exchange", "binding", "policy", "operator policy", "vhost", "vhost limit");

    private final History history;
    private final ChangeRepository changes;
    private final BrokerCommands commands;

    HistoryPages(History history, ChangeRepository changes, BrokerCommands commands) {
        this.history = history;
        this.changes = changes;
        this.commands = commands;
    }

    @GetMapping("/history")
    String list(
            @RequestParam(defaultValue = "") String kind,
            @RequestParam(defaultValue = "") String vhost,
            @RequestParam(defaultValue = "") String name,
            @ModelAttribute("frame") PageFrame frame,
            Model model) {
        List<ChangeRow> rows = kind.isEmpty() ? history.newest(SHOWN) : history.of(kind, vhost, name, SHOWN);
        model.addAttribute(
                "rows", rows.stream().filter(row -> isVisible(row, frame)).toList());
        model.addAttribute("object", kind.isEmpty() ? "" : kind + " " + name + (vhost.isEmpty() ? "" : " in " + vhost));
        return "history/list";
    }

    /**
     * Sets a policy back to what it was before a change in this admin's history, without a question. It is for scripts:
     * the buttons carry a {@link PolicyVersion}.
     */
    @PostMapping("/history/{id}/undo")
    String undo(@PathVariable long id, @ModelAttribute("frame") PageFrame frame, RedirectAttributes flash) {
        ChangeRow row = changes.findById(id).map(ChangeRow::new).orElse(null);
        if (row == null || !row.mayRollBack()) {
            flash.addFlashAttribute(
                    "refused", "Change " + id + " is not a completed change of a policy in this history.");
            return "redirect:/history";
        }
        Change change = row.change();
        if (change.kind().equals("policy")) {
            NoAccessException.unlessPolicies(frame.user(), change.vhost());
        } else {
            NoAccessException.unless(frame.user(), Tag.ADMINISTRATOR);
        }
        ControlPath path = ControlPath.of(row.earlier().path(), change.vhost(), change.name());
        Map<String, Object> before = Json.object(change.before());
        try {
            commands.apply(
                    before.isEmpty()
                            ? Mutation.delete(change.kind(), change.vhost(), change.name(), path)
                            : Mutation.put(change.kind(), change.vhost(), change.name(), path, before));
            flash.addFlashAttribute(
                    "done", "Policy " + change.name() + " in " + change.vhost() + " is as it was before.");
        } catch (BrokerRefusedException refused) {
            flash.addFlashAttribute(
                    "refused", RefusalTexts.inWords(refused.error().reason()));
        }
        return "redirect:" + row.objectLink();
    }

    /** Whether the user may see the object itself, in the HTTP API and the other pages. */
    private static boolean isVisible(ChangeRow row, PageFrame frame) {
        String kind = row.change().kind();
        String vhost = row.change().vhost();
        return frame.isAdministrator()
                || (!vhost.isEmpty()
                        && frame.user().maySee(vhost)
                        && (SEEN_BY_ALL.contains(kind)
                                || (kind.endsWith(" parameter") && frame.user().has(Tag.POLICYMAKER))));
    }
}
