package io.leveret.admin.vhost;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.web.page.Confirmation;
import io.leveret.admin.web.page.EffectList;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.DeletionOperations;
import io.leveret.model.api.Tag;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.control.VhostDeclaration;
import java.util.List;
import java.util.Map;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** The Admin &gt; Virtual hosts page, which lists, creates, protects and deletes vhosts. */
@Page
class VhostPages {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    VhostPages(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/vhosts")
    String list(@ModelAttribute("frame") PageFrame frame, Model model) {
        List<VhostRow> rows = queries.get(VhostOperations.LIST.at().allowCached()).stream()
                .filter(vhost -> frame.user().mayList(vhost.name()))
                .map(VhostRow::new)
                .toList();
        model.addAttribute("rows", rows);
        return "vhost/list";
    }

    @PostMapping("/vhosts")
    @RequiresTag(Tag.ADMINISTRATOR)
    String submit(
            @RequestParam Map<String, String> fields,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        String name = fields.getOrDefault("name", "");
        try {
            if ("delete".equals(fields.get("do"))) {
                if (Confirmation.needsPrompt(fields)) {
                    confirmDeletion(name, fields);
                }
                if (!name.equals(fields.get("confirm"))) {
                    flash.addFlashAttribute("refused", "The typed name is not the virtual host's name.");
                    return "redirect:/vhosts";
                }
                commands.apply(VhostOperations.DELETE.at(name));
                flash.addFlashAttribute("done", "Virtual host " + name + " is deleted with all its contents.");
            } else if ("protect".equals(fields.get("do"))) {
                commands.apply(VhostOperations.PROTECT.at(name));
                flash.addFlashAttribute("done", "Virtual host " + name + " is protected from deletion.");
            } else if ("unprotect".equals(fields.get("do"))) {
                Confirmation.of(
                                "Remove the deletion protection of " + name + "?",
                                "Any administrator can then delete this virtual host with all its messages.",
                                "Remove protection",
                                Paths.vhost(name))
                        .requireConfirmed(fields);
                commands.apply(VhostOperations.UNPROTECT.at(name));
                flash.addFlashAttribute("done", "Virtual host " + name + " is no longer protected from deletion.");
            } else {
                commands.apply(VhostOperations.SAVE
                        .at(name)
                        .withBody(new VhostDeclaration(fields.getOrDefault("description", ""), null, null, null)));
                flash.addFlashAttribute("done", "Virtual host " + name + " is saved.");
            }
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", e.error().reason());
        }
        return "redirect:" + Paths.returnPath(fields, name, "/vhosts");
    }

    private void confirmDeletion(String name, Map<String, String> fields) {
        Confirmation.of(
                        "Delete virtual host " + name + "?",
                        "A deleted virtual host and its contents cannot be restored.",
                        "Delete virtual host",
                        "/vhosts")
                .withEffects(EffectList.ofDeletion(queries, DeletionOperations.VHOST.at(name)))
                .withNameToType(name)
                .requireConfirmed(fields);
    }
}
