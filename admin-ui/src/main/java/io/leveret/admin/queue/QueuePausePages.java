package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.web.form.FormAction;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.PauseRequest;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Handles the forms that pause and resume a queue. */
@Page
class QueuePausePages {
    private final BrokerCommands commands;

    QueuePausePages(BrokerCommands commands) {
        this.commands = commands;
    }

    @PostMapping("/queue/pause")
    String pause(
            @RequestParam String in,
            @RequestParam String name,
            @RequestParam(defaultValue = "") String seconds,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        if (seconds.matches("[0-9]{0,9}")) {
            PauseRequest request = new PauseRequest(null, seconds.isEmpty() ? null : Integer.valueOf(seconds));
            apply(QueueOperations.PAUSE.at(in, name).withBody(request), flash);
        } else {
            flash.addFlashAttribute("refused", "The duration must be a whole number of seconds.");
        }
        return "redirect:" + Paths.queue(in, name);
    }

    @PostMapping("/queue/resume")
    String resume(
            @RequestParam String in,
            @RequestParam String name,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        if (apply(QueueOperations.RESUME.at(in, name), flash)) {
            flash.addFlashAttribute("done", "Deliveries have resumed.");
        }
        return "redirect:" + Paths.queue(in, name);
    }

    private boolean apply(Call<?> change, RedirectAttributes flash) {
        try {
            commands.apply(change);
            return true;
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute(
                    "refused",
                    switch (e.status()) {
                        case 401 -> "This requires the configure permission on the queue.";
                        case 404 ->
                            "The queue was deleted, or a node runs an older release, which cannot pause deliveries.";
                        default -> FormAction.toSentence(e.error().reason());
                    });
            return false;
        }
    }
}
