package io.leveret.admin.federation;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.web.page.Confirmation;
import io.leveret.admin.web.page.EffectList;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.api.BridgeOperations;
import io.leveret.model.api.DeletionOperations;
import io.leveret.model.api.ParameterOperations;
import io.leveret.model.api.Tag;
import io.leveret.model.control.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** The Admin &gt; Federation page, which lists the federation links and upstreams, and can add an upstream. */
@Page
class FederationPages {
    private static final List<String> STRING_KEYS = List.of("uri", "exchange", "queue", "ack-mode");
    private static final List<String> NUMERIC_KEYS = List.of("max-hops", "expires");

    private final BrokerQueries queries;
    private final BrokerCommands commands;

    FederationPages(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/federation")
    @RequiresTag(Tag.POLICYMAKER)
    String federation(@ModelAttribute("frame") PageFrame frame, Model model) {
        model.addAttribute(
                "rows",
                queries.get(BridgeOperations.LINKS.at()).stream()
                        .filter(link -> frame.shows(link.vhost()))
                        .map(link -> new LinkRow(link, frame.cluster()))
                        .toList());
        model.addAttribute(
                "upstreams",
                queries.get(ParameterOperations.LIST_OF_COMPONENT.at("federation-upstream")).stream()
                        .filter(parameter -> frame.shows(parameter.vhost()))
                        .toList());
        return "federation/list";
    }

    @PostMapping("/federation")
    @RequiresTag(Tag.POLICYMAKER)
    String submit(
            @RequestParam Map<String, String> fields,
            @RequestParam String vhost,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requirePolicyAccess(frame.user(), vhost);
        String name = fields.getOrDefault("name", "");
        try {
            switch (fields.getOrDefault("do", "")) {
                case "delete" -> {
                    EffectList effects = EffectList.ofDeletion(
                            queries, DeletionOperations.PARAMETER.at("federation-upstream", vhost, name));
                    String title = "Delete upstream " + Formats.qualified(name, vhost) + "?";
                    List<String> consequences = effects.isUnknown()
                            ? List.of("Messages that the other broker holds for federated exchanges are deleted, "
                                    + "unless resource-cleanup-mode is never.")
                            : List.of();
                    new Confirmation(title, consequences, List.of(), "Delete upstream", "/federation")
                            .withEffects(effects)
                            .requireConfirmed(fields);
                    commands.apply(ParameterOperations.CLEAR.at("federation-upstream", vhost, name));
                    flash.addFlashAttribute("done", "The upstream " + name + " is deleted.");
                }
                case "restart" -> {
                    commands.apply(BridgeOperations.RESTART_LINK.at(vhost, name));
                    flash.addFlashAttribute("done", "The federation link is restarting.");
                }
                default -> save(fields, vhost, name.strip(), flash);
            }
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", e.error().reason());
        }
        return "redirect:/federation";
    }

    private void save(Map<String, String> fields, String vhost, String name, RedirectAttributes flash) {
        if (name.isEmpty()) {
            flash.addFlashAttribute("refused", "An upstream needs a name.");
            return;
        }
        Map<String, Object> definition = new LinkedHashMap<>();
        STRING_KEYS.forEach(key -> {
            String value = fields.getOrDefault(key, "").strip();
            if (!value.isEmpty()) {
                definition.put(key, value);
            }
        });
        for (String key : NUMERIC_KEYS) {
            String value = fields.getOrDefault(key, "").strip();
            if (!value.isEmpty() && !value.matches("[0-9]{1,15}")) {
                flash.addFlashAttribute("refused", key + " must be a number.");
                return;
            } else if (!value.isEmpty()) {
                definition.put(key, Long.parseLong(value));
            }
        }
        commands.apply(
                ParameterOperations.SET.at("federation-upstream", vhost, name).withBody(new Value(definition)));
        flash.addFlashAttribute("done", "The upstream " + name + " is saved.");
    }
}
