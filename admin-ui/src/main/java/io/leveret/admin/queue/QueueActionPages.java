package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.form.FormAction;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.PercentEncoding;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.MoveView;
import io.leveret.model.view.QueueFigures;
import io.leveret.model.view.QueueView;
import io.leveret.model.view.TailedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    QueueActionPages(BrokerQueries queries, BrokerCommands commands) {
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
        ControlPath path = preparePage(in, name, frame, model);
        QueueFigures stats = queries.get(path, QueueView.class).figures();
        List<MoveView> moves = queries.list(path.plus("moves"), MoveView.class);
        model.addAttribute("ready", Formats.number(stats == null ? null : stats.ready()));
        model.addAttribute(
                "moves", moves.stream().map(move -> new MoveRow(in, move)).toList());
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
        String error = "“Max messages” must be a whole number below a billion. Leave it empty for all ready messages.";
        if (count.matches("[0-9]{0,9}")) {
            MoveRequest request = new MoveRequest(
                    action,
                    destination.isEmpty() ? null : destination,
                    count.isEmpty() ? null : Integer.valueOf(count));
            try {
                String json =
                        commands.apply(QueueMutations.move(in, name, request)).body();
                return redirect + "&started="
                        + PercentEncoding.encode(Json.parse(json).path("id").asString(""));
            } catch (BrokerRefusedException e) {
                error = e.status() == 401
                        ? "This requires read permission on the queue and write permission on amq.default."
                        : FormAction.toSentence(e.error().reason());
            }
        }
        flash.addFlashAttribute("refused", error)
                .addFlashAttribute("tried", action)
                .addFlashAttribute("destination", destination)
                .addFlashAttribute("count", count);
        return redirect;
    }

    @PostMapping("/queue/moves/cancel")
    String cancel(
            @RequestParam String in,
            @RequestParam String name,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        FormAction.run(flash, () -> {
            commands.apply(QueueMutations.cancelMove(in, name));
            return "The move is cancelled. Messages that have moved do not come back.";
        });
        return "redirect:" + Paths.moves(in, name);
    }

    @GetMapping("/queue/tail")
    String tail(
            @RequestParam String in, @RequestParam String name, @ModelAttribute("frame") PageFrame frame, Model model) {
        List<TailRow> rows = new ArrayList<>();
        queries.list(preparePage(in, name, frame, model).plus("tail"), TailedMessage.class)
                .forEach(message -> rows.add(0, new TailRow(message)));
        model.addAttribute("rows", rows);
        return "queue/tail";
    }

    @PostMapping("/queue/leader")
    @RequiresTag(Tag.ADMINISTRATOR)
    String moveLeader(
            @RequestParam String in, @RequestParam String name, @RequestParam String node, RedirectAttributes flash) {
        FormAction.run(flash, () -> {
            commands.apply(QueueMutations.moveLeader(in, name, node));
            return node + " leads the queue now.";
        });
        return "redirect:" + Paths.queue(in, name);
    }

    private static ControlPath preparePage(String vhost, String name, PageFrame frame, Model model) {
        NoAccessException.requireVhostAccess(frame.user(), vhost);
        model.addAttribute("vhost", vhost)
                .addAttribute("name", name)
                .addAttribute("queueLink", Paths.queue(vhost, name));
        return QueueMutations.path(vhost, name);
    }
}
