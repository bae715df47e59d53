package io.leveret.admin.shovel;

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
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** The Admin &gt; Shovels page, which lists the shovels with their states, and has a form to add or edit one. */
@Page
class ShovelPages {
    private static final String PAUSED = "paused";

    private final BrokerQueries queries;
    private final BrokerCommands commands;

    ShovelPages(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/shovels")
    @RequiresTag(Tag.POLICYMAKER)
    String shovels(
            @RequestParam(required = false) @Nullable String edit,
            @RequestParam(name = "in", defaultValue = "/") String vhost,
            @ModelAttribute("frame") PageFrame frame,
            Model model) {
        if (edit != null) {
            NoAccessException.requirePolicyAccess(frame.user(), vhost);
        }
        model.addAttribute(
                "form", edit == null ? ShovelForm.NEW : new ShovelForm(vhost, edit, fetchDefinition(vhost, edit)));
        model.addAttribute(
                "rows",
                queries.get(BridgeOperations.SHOVELS.at()).stream()
                        .filter(shovel -> frame.shows(shovel.vhost()))
                        .map(shovel -> new ShovelRow(shovel, frame.cluster()))
                        .toList());
        return "shovel/list";
    }

    @PostMapping("/shovels")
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
                    Confirmation.of(
                                    "Delete shovel " + Formats.qualified(name, vhost) + "?",
                                    "The timeline does not keep the passwords of its URIs. To stop it for a while, pause it.",
                                    "Delete shovel",
                                    "/shovels")
                            .withEffects(EffectList.ofDeletion(
                                    queries, DeletionOperations.PARAMETER.at("shovel", vhost, name)))
                            .requireConfirmed(fields);
                    commands.apply(ParameterOperations.CLEAR.at("shovel", vhost, name));
                    flashSuccess(flash, name, "is deleted");
                }
                case "restart" -> {
                    commands.apply(BridgeOperations.RESTART_SHOVEL.at(vhost, name));
                    flashSuccess(flash, name, "is restarting");
                }
                case "pause" -> {
                    setPaused(vhost, name, true);
                    flashSuccess(flash, name, "is paused");
                }
                case "resume" -> {
                    setPaused(vhost, name, false);
                    flashSuccess(flash, name, "is resumed");
                }
                default -> save(fields, vhost, fields.containsKey("editing") ? name : name.strip(), flash);
            }
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", e.error().reason());
        }
        return "redirect:/shovels";
    }

    private static void flashSuccess(RedirectAttributes flash, String name, String outcome) {
        flash.addFlashAttribute("done", "The shovel " + name + " " + outcome + ".");
    }

    private void save(Map<String, String> fields, String vhost, String name, RedirectAttributes flash) {
        if (name.isEmpty()) {
            flash.addFlashAttribute("refused", "A shovel needs a name.");
            return;
        }
        Map<String, Object> definition;
        try {
            definition = new ShovelForm(
                            vhost, name, fields.containsKey("editing") ? fetchDefinition(vhost, name) : Map.of())
                    .merge(fields);
        } catch (IllegalArgumentException e) {
            flash.addFlashAttribute("refused", e.getMessage());
            return;
        }
        put(vhost, name, definition);
        flashSuccess(flash, name, "is saved");
    }

    private Map<String, Object> fetchDefinition(String vhost, String name) {
        Object value =
                queries.get(ParameterOperations.GET.at("shovel", vhost, name)).value();
        Map<String, Object> definition = new LinkedHashMap<>();
        if (value instanceof Map<?, ?> stored) {
            stored.forEach((key, element) -> definition.put(String.valueOf(key), element));
        }
        return definition;
    }

    private void setPaused(String vhost, String name, boolean isPaused) {
        Map<String, Object> definition = fetchDefinition(vhost, name);
        definition.remove(PAUSED);
        if (isPaused) {
            definition.put(PAUSED, true);
        }
        put(vhost, name, definition);
    }

    private void put(String vhost, String name, Map<String, Object> definition) {
        commands.apply(ParameterOperations.SET.at("shovel", vhost, name).withBody(new Value(definition)));
    }
}
