package io.leveret.admin.node;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.web.form.FormAction;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Json;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.api.Tag;
import io.leveret.model.view.BrokenLink;
import io.leveret.model.view.MaintenanceView;
import java.util.List;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;
import tools.jackson.databind.JsonNode;

/** The Admin &gt; Maintenance page, which drains and revives nodes, and resets statistics. */
@Page
@RequiresTag(Tag.ADMINISTRATOR)
class MaintenancePages {
    private static final String REDIRECT = "redirect:/maintenance";

    private final BrokerQueries queries;
    private final BrokerCommands commands;
    private final NodeActions actions;

    MaintenancePages(BrokerQueries queries, BrokerCommands commands, NodeActions actions) {
        this.queries = queries;
        this.commands = commands;
        this.actions = actions;
    }

    /** Shows the page. If {@code drain} names a node, the page asks for confirmation to drain it. */
    @GetMapping("/maintenance")
    String page(@RequestParam(defaultValue = "") String drain, @ModelAttribute("frame") PageFrame frame, Model model) {
        JsonNode statusByNode = queries.get(NodeOperations.ALL_MAINTENANCE.at(), JsonNode.class);
        List<MaintenanceRow> rows = queries.get(NodeOperations.LIST.at()).stream()
                .map(node -> new MaintenanceRow(
                        node,
                        statusByNode.has(node.name())
                                ? Json.fromTree(statusByNode.get(node.name()), MaintenanceView.class)
                                : null))
                .toList();
        List<MaintenanceRow> serving =
                rows.stream().filter(MaintenanceRow::isServing).toList();
        model.addAttribute("rows", rows);
        model.addAttribute(
                "asked",
                serving.stream()
                        .filter(row -> row.node().name().equals(drain))
                        .findFirst()
                        .orElse(null));
        model.addAttribute("last", serving.size() == 1);
        model.addAttribute(
                "networkProblems",
                frame.cluster().brokenLinks().stream().map(BrokenLink::describe).toList());
        return "node/maintenance";
    }

    @PostMapping("/maintenance/drain")
    String drain(@RequestParam String node, RedirectAttributes flash) {
        FormAction.run(flash, () -> {
            commands.apply(NodeOperations.DRAIN.at(node));
            return node + " is being drained. The table shows what is left on it.";
        });
        return REDIRECT;
    }

    @PostMapping("/maintenance/revive")
    String revive(@RequestParam String node, RedirectAttributes flash) {
        FormAction.run(flash, () -> {
            commands.apply(NodeOperations.REVIVE.at(node));
            return node + " accepts clients again, and takes back the queues that it led.";
        });
        return REDIRECT;
    }

    @PostMapping("/maintenance/reset")
    String reset(@RequestParam(defaultValue = "") String node, RedirectAttributes flash) {
        FormAction.run(flash, () -> {
            if (node.isEmpty()) {
                actions.resetStats();
                return "The statistics of all nodes are reset.";
            }
            commands.apply(NodeOperations.RESET_STATS.at(node));
            return "The statistics of " + node + " are reset.";
        });
        return REDIRECT;
    }
}
