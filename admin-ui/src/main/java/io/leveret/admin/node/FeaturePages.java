package io.leveret.admin.node;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.web.form.FormAction;
import io.leveret.admin.web.page.Page;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.Tag;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** The Admin &gt; Feature flags page, which lists and enables feature flags. */
@Page
@RequiresTag(Tag.ADMINISTRATOR)
class FeaturePages {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    FeaturePages(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/feature-flags")
    String page(Model model) {
        model.addAttribute("flags", queries.get(ClusterOperations.LIST_FEATURES.at()));
        return "node/features";
    }

    @PostMapping("/feature-flags")
    String enable(@RequestParam String name, RedirectAttributes flash) {
        FormAction.run(flash, () -> {
            commands.apply(ClusterOperations.ENABLE_FEATURE.at(name));
            return "The feature flag " + name + " is enabled.";
        });
        return "redirect:/feature-flags";
    }
}
