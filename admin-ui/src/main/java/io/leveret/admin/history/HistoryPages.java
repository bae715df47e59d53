package io.leveret.admin.history;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.ErrorMessages;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.api.Tag;
import io.leveret.model.timeline.TimelineEntry.Action;
import io.leveret.model.timeline.TimelineQuery;
import java.util.List;
import java.util.Map;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** The Timeline page, which lists changes and cluster events. {@code /history} is its path before release 1.4.0. */
@Page
class HistoryPages {
    private final History history;
    private final BrokerCommands commands;

    HistoryPages(History history, BrokerCommands commands) {
        this.history = history;
        this.commands = commands;
    }

    @GetMapping({"/timeline", "/history"})
    String list(@ModelAttribute("frame") PageFrame frame, Model model) {
        HistoryFilters filters = new HistoryFilters(frame.query());
        model.addAttribute("filters", filters);
        TimelineQuery query;
        try {
            query = history.parseQuery(filters.withDefaults());
        } catch (IllegalArgumentException e) {
            model.addAttribute("problem", e.getMessage() + ".");
            return "history/list";
        }
        History.Listing listing = history.listVisible(frame.user(), query, true);
        List<ChangeRow> rows = listing.rows();
        model.addAttribute("rows", rows)
                .addAttribute("isStale", !listing.isCurrent())
                .addAttribute("hiddenTraffic", listing.page().hiddenTraffic())
                .addAttribute(
                        "next",
                        listing.page().hasMore()
                                ? TimelineQuery.cursorOf(
                                        rows.get(rows.size() - 1).entry())
                                : null);
        return "history/list";
    }

    /** Reverts a policy change without confirmation, for scripts. The UI submits a {@link PolicyVersion} instead. */
    @PostMapping({"/timeline/{id}/undo", "/history/{id}/undo"})
    String undo(@PathVariable String id, @ModelAttribute("frame") PageFrame frame, RedirectAttributes flash) {
        ChangeRow row = history.findById(id).orElse(null);
        if (row == null || !row.mayRollBack()) {
            flash.addFlashAttribute(
                    "refused", "Change " + id + " is not a completed change of a policy in the timeline.");
            return "redirect:/timeline";
        }
        Action change = row.entry().action();
        if (change.kind().equals("policy")) {
            NoAccessException.requirePolicyAccess(frame.user(), change.vhost());
        } else {
            NoAccessException.requireTag(frame.user(), Tag.ADMINISTRATOR);
        }
        PolicyOperations policies = PolicyOperations.forPath(row.earlier().path());
        Map<String, Object> before = Json.parseObject(row.entry().result().before());
        try {
            commands.apply(
                    before.isEmpty()
                            ? policies.delete.at(change.vhost(), change.name())
                            : policies.save.at(change.vhost(), change.name()).withBody(before));
            flash.addFlashAttribute(
                    "done", "Policy " + Formats.qualified(change.name(), change.vhost()) + " is as it was before.");
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", ErrorMessages.inWords(e.error().reason()));
        }
        return "redirect:" + row.objectLink();
    }
}
