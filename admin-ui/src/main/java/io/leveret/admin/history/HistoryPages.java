package io.leveret.admin.history;

import io.leveret.admin.security.Tag;
import io.leveret.admin.web.Frame;
import io.leveret.admin.web.Page;
import java.util.List;
import java.util.Set;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.RequestParam;

/** Admin &gt; History: lists the changes with their differences. */
@Page
class HistoryPages {
    private static final int SHOWN = 200;

    /** The kinds of objects that every user of their virtual host may see. */
    private static final Set<String> SEEN_BY_ALL =
            Set.of("queue", "exchange", "binding", "policy", "operator policy", "vhost", "vhost limit");

    private final History history;

    HistoryPages(History history) {
        this.history = history;
    }

    @GetMapping("/history")
    String list(
            @RequestParam(defaultValue = "") String kind,
            @RequestParam(defaultValue = "") String vhost,
            @RequestParam(defaultValue = "") String name,
            @ModelAttribute("frame") Frame frame,
            Model model) {
        List<ChangeRow> rows = kind.isEmpty() ? history.newest(SHOWN) : history.of(kind, vhost, name, SHOWN);
        model.addAttribute(
                "rows", rows.stream().filter(row -> isVisible(row, frame)).toList());
        model.addAttribute("object", kind.isEmpty() ? "" : kind + " " + name + (vhost.isEmpty() ? "" : " in " + vhost));
        return "history/list";
    }

    /** Whether the user may see the object itself, in the HTTP API and the other pages. */
    private static boolean isVisible(ChangeRow row, Frame frame) {
        String kind = row.change().kind();
        String vhost = row.change().vhost();
        return frame.isAdministrator()
                || (!vhost.isEmpty()
                        && frame.user().maySee(vhost)
                        && (SEEN_BY_ALL.contains(kind)
                                || (kind.endsWith(" parameter") && frame.user().has(Tag.POLICYMAKER))));
    }
}
