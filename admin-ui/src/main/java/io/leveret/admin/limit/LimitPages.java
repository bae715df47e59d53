package io.leveret.admin.limit;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.web.page.LimitRow;
import io.leveret.admin.web.page.LimitUsage;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.Tag;
import io.leveret.model.api.UserOperations;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.control.Value;
import io.leveret.model.view.UserLimitsView;
import io.leveret.model.view.UserView;
import io.leveret.model.view.VhostLimitsView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** The Admin &gt; Limits page, which shows the limits of vhosts and users, each with its current usage. */
@Page
class LimitPages {
    private static final String VHOST = "vhost";
    private static final String USER = "user";
    private static final List<String> USER_LIMITS = List.of("max-connections", "max-channels");

    private final BrokerQueries queries;
    private final BrokerCommands commands;
    private final QueueList queueList;

    LimitPages(BrokerQueries queries, BrokerCommands commands, QueueList queueList) {
        this.queries = queries;
        this.commands = commands;
        this.queueList = queueList;
    }

    @GetMapping("/limits")
    @RequiresTag(Tag.ADMINISTRATOR)
    String limits(@ModelAttribute("frame") PageFrame frame, Model model) {
        LimitUsage usage = new LimitUsage(queries, queueList);
        List<LimitRow> vhosts = new ArrayList<>();
        for (VhostLimitsView view : queries.get(VhostOperations.ALL_LIMITS.at())) {
            view.value()
                    .forEach((limit, value) -> vhosts.add(
                            new LimitRow(VHOST, view.vhost(), limit, value, usage.ofVhost(view.vhost(), limit))));
        }
        List<LimitRow> users = new ArrayList<>();
        for (UserLimitsView view : queries.get(UserOperations.ALL_LIMITS.at())) {
            view.value()
                    .forEach((limit, value) ->
                            users.add(new LimitRow(USER, view.user(), limit, value, usage.ofUser(view.user(), limit))));
        }
        model.addAttribute(
                "vhostRows",
                vhosts.stream().filter(row -> frame.shows(row.owner())).toList());
        model.addAttribute("userRows", users);
        model.addAttribute("vhostLimits", LimitRow.VHOST_LIMITS);
        model.addAttribute("userLimits", USER_LIMITS);
        model.addAttribute(
                "users",
                queries.get(UserOperations.LIST.at()).stream()
                        .map(UserView::name)
                        .toList());
        return "limit/list";
    }

    @PostMapping("/limits")
    @RequiresTag(Tag.ADMINISTRATOR)
    String submit(
            @RequestParam Map<String, String> fields,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        String kind = fields.getOrDefault("kind", "");
        String owner = fields.getOrDefault("owner", "");
        String limit = fields.getOrDefault("limit", "");
        String value = fields.getOrDefault("value", "");
        String action = fields.getOrDefault("do", "");
        boolean isVhost = kind.equals(VHOST);
        String label = (isVhost ? "virtual host " : "user ") + owner;
        try {
            if (action.equals("clear")) {
                commands.apply(
                        isVhost
                                ? VhostOperations.CLEAR_LIMIT.at(owner, limit)
                                : UserOperations.CLEAR_LIMIT.at(owner, limit));
                flash.addFlashAttribute("done", "The limit " + limit + " of " + label + " is cleared.");
            } else if (!value.matches("-1|[0-9]{1,9}")) {
                flash.addFlashAttribute(
                        "refused", limit + " must be a whole number, or -1 for no limit, but it is “" + value + "”.");
            } else {
                Value number = new Value(Integer.valueOf(value));
                commands.apply(
                        isVhost
                                ? VhostOperations.SET_LIMIT.at(owner, limit).withBody(number)
                                : UserOperations.SET_LIMIT.at(owner, limit).withBody(number));
                flash.addFlashAttribute("done", "The limit " + limit + " of " + label + " is " + value + ".");
            }
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", e.error().reason());
        }
        return "redirect:" + Paths.returnPath(fields, owner, "/limits");
    }
}
