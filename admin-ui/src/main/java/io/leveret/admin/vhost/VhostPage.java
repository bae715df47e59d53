package io.leveret.admin.vhost;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.web.page.LimitRow;
import io.leveret.admin.web.page.LimitUsage;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.model.api.UserOperations;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.view.UserView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestParam;

/** Serves the detail page of a vhost, with its limits and permissions. Its forms post to the limit and user pages. */
@Page
class VhostPage {
    private static final int NO_LIMIT = -1;

    private final BrokerQueries queries;
    private final QueueList queueList;

    VhostPage(BrokerQueries queries, QueueList queueList) {
        this.queries = queries;
        this.queueList = queueList;
    }

    @GetMapping("/vhosts/{vhost}")
    String vhost(@PathVariable String vhost, @ModelAttribute("frame") PageFrame frame, Model model) {
        NoAccessException.requireVhostAccess(frame.user(), vhost);
        model.addAttribute(
                "row", new VhostRow(queries.get(VhostOperations.GET.at(vhost).allowCached())));
        model.addAttribute("limits", limits(vhost));
        if (frame.isAdministrator()) {
            model.addAttribute("permissions", queries.get(VhostOperations.PERMISSIONS.at(vhost)));
            model.addAttribute("topics", queries.get(VhostOperations.TOPIC_PERMISSIONS.at(vhost)));
            model.addAttribute(
                    "users",
                    queries.get(UserOperations.LIST.at()).stream()
                            .map(UserView::name)
                            .toList());
        }
        return "vhost/page";
    }

    /** Serves the vhost page by query parameter, for vhost names that cannot appear in a URL path. */
    @GetMapping("/vhost")
    String vhostByQuery(@RequestParam String name, @ModelAttribute("frame") PageFrame frame, Model model) {
        return vhost(name, frame, model);
    }

    /** Returns a row for every kind of limit. Limits that are not set are included, to show the current usage. */
    private List<LimitRow> limits(String vhost) {
        Map<String, Integer> configured = new HashMap<>();
        queries.get(VhostOperations.LIMITS.at(vhost)).forEach(view -> configured.putAll(view.value()));
        LimitUsage usage = new LimitUsage(queries, queueList);
        return LimitRow.VHOST_LIMITS.stream()
                .map(limit -> new LimitRow(
                        "vhost", vhost, limit, configured.getOrDefault(limit, NO_LIMIT), usage.ofVhost(vhost, limit)))
                .toList();
    }
}
