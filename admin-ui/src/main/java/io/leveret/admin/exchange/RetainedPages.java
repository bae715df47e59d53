package io.leveret.admin.exchange;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.web.page.Confirmation;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.model.PercentEncoding;
import io.leveret.model.api.MqttOperations;
import io.leveret.model.api.Operation;
import io.leveret.model.view.RetainedList;
import java.util.Map;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Serves the page that lists and deletes retained MQTT messages. */
@Page
class RetainedPages {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    RetainedPages(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/retained")
    String list(
            @RequestParam(defaultValue = "") String in,
            @RequestParam(defaultValue = "#") String filter,
            @RequestParam(defaultValue = "") String after,
            @ModelAttribute("frame") PageFrame frame,
            Model model) {
        String vhost = in.isEmpty()
                ? frame.vhosts().stream().filter(frame::shows).findFirst().orElse("/")
                : in;
        NoAccessException.requireVhostAccess(frame.user(), vhost);
        model.addAttribute("vhost", vhost).addAttribute("filter", filter).addAttribute("after", after);
        try {
            Operation.Call<RetainedList> call = MqttOperations.LIST_RETAINED
                    .at(vhost)
                    .with("filter", filter)
                    .with("after", after);
            model.addAttribute("retained", queries.get(call));
        } catch (BrokerRefusedException e) {
            model.addAttribute("failure", e.error().reason());
        }
        return "exchange/retained";
    }

    @PostMapping("/retained")
    String delete(
            @RequestParam String in,
            @RequestParam String topic,
            @RequestParam Map<String, String> fields,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        String back = "/retained?in=" + PercentEncoding.encode(in)
                + "&filter=" + PercentEncoding.encode(fields.getOrDefault("filter", ""))
                + "&after=" + PercentEncoding.encode(fields.getOrDefault("after", ""));
        Confirmation.of(
                        "Delete the retained message of " + topic + "?",
                        "New subscribers get no value for this topic until a client publishes one. Current subscribers are not notified.",
                        "Delete retained message",
                        back)
                .requireConfirmed(fields);
        try {
            commands.apply(MqttOperations.DELETE_RETAINED.at(in, topic));
            flash.addFlashAttribute("done", "The retained message of " + topic + " is deleted.");
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", e.error().reason());
        }
        return "redirect:" + back;
    }
}
