package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.web.form.FormAction;
import io.leveret.admin.web.form.InvalidFormFieldException;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.PercentEncoding;
import io.leveret.model.api.MessageOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.api.Tag;
import io.leveret.model.control.LeaderRequest;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.MoveView;
import io.leveret.model.view.QueueFigures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Serves the pages for moving messages and tailing a queue, and handles the button that moves its leader. */
@Page
class QueueActionPages {
    private final BrokerQueries queries;
    private final BrokerCommands commands;
    private final MessageBrowser browser;

    QueueActionPages(BrokerQueries queries, BrokerCommands commands, MessageBrowser browser) {
        this.browser = browser;
        this.queries = queries;
        this.commands = commands;
    }

    /** Lists a queue's message moves. {@code started} is the id of a new one: if it is missing, its node failed. */
    @GetMapping("/queue/moves")
    String moves(
            @RequestParam String in,
            @RequestParam String name,
            @RequestParam(defaultValue = "") String started,
            @ModelAttribute("frame") PageFrame frame,
            Model model) {
        preparePage(in, name, frame, model);
        QueueFigures stats = queries.get(QueueOperations.GET.at(in, name)).figures();
        List<MoveView> moves = queries.get(MessageOperations.MOVES.at(in, name));
        model.addAttribute("ready", Formats.number(stats == null ? null : stats.ready()));
        model.addAttribute(
                "moves",
                moves.stream()
                        .filter(move -> !(move.request().isDryRun() && move.hasEnded()))
                        .map(move -> new MoveRow(in, move))
                        .toList());
        model.addAttribute(
                "vanished",
                !started.isEmpty() && moves.stream().noneMatch(move -> move.id().equals(started)));
        return "queue/moves";
    }

    @PostMapping("/queue/moves")
    String move(
            @RequestParam String in,
            @RequestParam String name,
            @RequestParam Map<String, String> fields,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        String redirect = "redirect:" + Paths.moves(in, name);
        String action = fields.getOrDefault("do", "");
        String destination = fields.getOrDefault("destination", "");
        String count = fields.getOrDefault("count", "").strip();
        String rate = fields.getOrDefault("rate", "");
        String error;
        try {
            MoveRequest request = new MoveRequest(
                    action,
                    destination.isEmpty() ? null : destination,
                    parseLimit(count, "Max messages", "all ready messages"),
                    null,
                    null,
                    parseRate(rate),
                    false);
            return redirect + "&started="
                    + PercentEncoding.encode(
                            browser.startMove(in, name, request).id());
        } catch (InvalidFormFieldException e) {
            error = e.getMessage();
        } catch (BrokerRefusedException e) {
            error = describeMoveRefusal(e);
        }
        flash.addFlashAttribute("refused", error)
                .addFlashAttribute("tried", action)
                .addFlashAttribute("destination", destination)
                .addFlashAttribute("count", count)
                .addFlashAttribute("rate", rate);
        return redirect;
    }

    static @Nullable Integer parseRate(String text) {
        return parseLimit(text.strip(), "Messages per second", "no limit");
    }

    private static @Nullable Integer parseLimit(String text, String label, String meaningIfEmpty) {
        if (!text.matches("[0-9]{0,9}")) {
            throw new InvalidFormFieldException(
                    label,
                    "“" + label + "” must be a whole number below a billion. Leave it empty for " + meaningIfEmpty
                            + ".");
        }
        return text.isEmpty() ? null : Integer.valueOf(text);
    }

    static String describeMoveRefusal(BrokerRefusedException refusal) {
        return refusal.status() == 401
                ? "This requires read permission on the queue and, to move messages, write permission on amq.default."
                : FormAction.toSentence(refusal.error().reason());
    }

    @PostMapping("/queue/moves/cancel")
    String cancel(
            @RequestParam String in,
            @RequestParam String name,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        FormAction.run(flash, () -> {
            commands.apply(MessageOperations.CANCEL_MOVE.at(in, name));
            return "The move is cancelled. Messages that have left the queue do not come back.";
        });
        return "redirect:" + Paths.moves(in, name);
    }

    @GetMapping("/queue/tail")
    String tail(
            @RequestParam String in, @RequestParam String name, @ModelAttribute("frame") PageFrame frame, Model model) {
        List<TailRow> rows = new ArrayList<>();
        preparePage(in, name, frame, model);
        queries.get(MessageOperations.TAIL.at(in, name)).forEach(message -> rows.add(0, new TailRow(message)));
        model.addAttribute("rows", rows);
        return "queue/tail";
    }

    @PostMapping("/queue/leader")
    @RequiresTag(Tag.ADMINISTRATOR)
    String moveLeader(
            @RequestParam String in, @RequestParam String name, @RequestParam String node, RedirectAttributes flash) {
        FormAction.run(flash, () -> {
            commands.apply(QueueOperations.MOVE_LEADER.at(in, name).withBody(new LeaderRequest(node)));
            return node + " leads the queue now.";
        });
        return "redirect:" + Paths.queue(in, name);
    }

    static void preparePage(String vhost, String name, PageFrame frame, Model model) {
        NoAccessException.requireVhostAccess(frame.user(), vhost);
        model.addAttribute("vhost", vhost)
                .addAttribute("name", name)
                .addAttribute("queueLink", Paths.queue(vhost, name))
                .addAttribute("isInternal", QueueKind.of(name).isInternal())
                .addAttribute("isStore", QueueKind.of(name).isCompacted());
    }
}
