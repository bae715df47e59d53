package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.Tag;
import io.leveret.model.control.SyncRequest;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Handles the "Synchronise now" button on the overview and policy pages. */
@Page
class MirrorSyncPage {
    private final BrokerCommands commands;

    MirrorSyncPage(BrokerCommands commands) {
        this.commands = commands;
    }

    /** Starts synchronising the mirrors of all queues of a vhost and policy. An empty value matches any. */
    @PostMapping("/synchronise")
    @RequiresTag(Tag.ADMINISTRATOR)
    String synchronise(
            @RequestParam(name = "in", defaultValue = "") String vhost,
            @RequestParam(defaultValue = "") String policy,
            @RequestParam(defaultValue = "") String from,
            RedirectAttributes flash) {
        Call<?> sync = ClusterOperations.SYNC_MIRRORS
                .at()
                .withBody(new SyncRequest(vhost.isEmpty() ? null : vhost, policy.isEmpty() ? null : policy));
        try {
            flashResult(Json.fromTree(Json.parse(commands.apply(sync).body()), SyncRequest.Result.class), flash);
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", e.error().reason());
        }
        return from.equals("policies") ? "redirect:/policies" : "redirect:/";
    }

    private static void flashResult(SyncRequest.Result result, RedirectAttributes flash) {
        String message = "Synchronisation has started for " + Formats.count(result.started(), "queue");
        if (result.notStarted() > 0) {
            flash.addFlashAttribute(
                    "unfinished",
                    message + ", but not for " + Formats.number(result.notStarted())
                            + " whose leader did not respond or runs an earlier release. Try again, or synchronise"
                            + " each on its own page.");
        } else {
            flash.addFlashAttribute(
                    "done", result.started() == 0 ? "No mirror is waiting for synchronisation." : message + ".");
        }
    }
}
