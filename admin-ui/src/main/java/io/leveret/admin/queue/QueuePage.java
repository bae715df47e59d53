package io.leveret.admin.queue;

import io.leveret.admin.cluster.BindingMutations;
import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.CommandAnswer;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.chart.ObjectCharts;
import io.leveret.admin.web.form.FormFaultException;
import io.leveret.admin.web.form.FormMessage;
import io.leveret.admin.web.form.FormPairs;
import io.leveret.admin.web.form.TypedForm;
import io.leveret.admin.web.page.Frame;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.Question;
import io.leveret.admin.web.text.Json;
import io.leveret.admin.web.text.Paths;
import io.leveret.admin.web.text.Words;
import io.leveret.model.control.BindingDeclaration;
import io.leveret.model.control.FetchRequest;
import io.leveret.model.control.QueueAction;
import io.leveret.model.view.BindingView;
import io.leveret.model.view.PastView;
import io.leveret.model.view.PolicyView;
import io.leveret.model.view.QueueView;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;
import tools.jackson.databind.JsonNode;

/** The page of one queue: its copies, effective policy, consumers and bindings, and the actions on it. */
@Page
class QueuePage {
    private static final int FETCH_MAX = 100;

    private final BrokerQueries queries;
    private final BrokerCommands commands;
    private final Clock clock;

    QueuePage(BrokerQueries queries, BrokerCommands commands, Clock clock) {
        this.queries = queries;
        this.commands = commands;
        this.clock = clock;
    }

    @GetMapping("/queues/{in}/{name}")
    String queue(
            @PathVariable String in, @PathVariable String name, @ModelAttribute("frame") Frame frame, Model model) {
        return page(in, name, frame, model);
    }

    /** Takes the name from the query, for names that cannot be part of a path. */
    @GetMapping("/queue")
    String oddQueue(
            @RequestParam("vhost") String in,
            @RequestParam String name,
            @ModelAttribute("frame") Frame frame,
            Model model) {
        return page(in, name, frame, model);
    }

    /**
     * Handles all forms of the page. The queue's name is a form field, because not every name can be part of a path.
     */
    @PostMapping("/queue")
    String change(
            @RequestParam String in,
            @RequestParam String name,
            @RequestParam("do") String what,
            @RequestParam Map<String, String> fields,
            @ModelAttribute("frame") Frame frame,
            RedirectAttributes flash) {
        NoAccessException.unlessVisible(frame.user(), in);
        String back = "redirect:" + Paths.queue(in, name);
        TypedForm form = TypedForm.of(what, fields);
        form.keep(flash);
        try {
            switch (what) {
                case "sync", "cancel_sync" -> synchronise(in, name, what, frame, flash);
                case "publish" -> publish(in, name, fields, flash);
                case "get" -> fetch(in, name, fields, flash);
                case "bind" -> bind(in, name, fields, flash);
                case "unbind" -> unbind(in, name, fields, flash);
                case "purge" -> purge(in, name, fields, flash);
                case "delete" -> back = delete(in, name, fields, flash);
                default -> flash.addFlashAttribute("refused", "There is no action “" + what + "”.");
            }
        } catch (FormFaultException wrong) {
            form.refused(wrong).keep(flash);
        } catch (BrokerRefusedException refused) {
            flash.addFlashAttribute("refused", refused.error().reason());
        }
        return back;
    }

    private String page(String in, String name, Frame frame, Model model) {
        NoAccessException.unlessVisible(frame.user(), in);
        QueueView queue = queries.get(QueueMutations.path(in, name), QueueView.class);
        QueueRow row = new QueueRow(QueueSafety.of(queue, frame.cluster()), clock);
        model.addAttribute("row", row);
        model.addAttribute("copies", row.copies().stream().map(CopyRow::new).toList());
        model.addAttribute(
                "effective",
                PolicyExplanation.of(
                        queue,
                        policy("policies", in, queue.policy()),
                        policy("operator-policies", in, queue.operatorPolicy())));
        model.addAttribute(
                "bindings", queries.list(QueueMutations.path(in, name).plus("bindings"), BindingView.class));
        model.addAttribute("consumers", queue.consumerDetails() == null ? List.of() : queue.consumerDetails());
        model.addAttribute("past", ObjectCharts.of(queries, frame, PastView.Kind.QUEUE, in, name));
        return "queue/page";
    }

    private @Nullable PolicyView policy(String path, String vhost, @Nullable String name) {
        return name == null
                ? null
                : queries.find(ControlPath.of(path, vhost, name), PolicyView.class)
                        .orElse(null);
    }

    private void synchronise(String in, String name, String what, Frame frame, RedirectAttributes flash) {
        NoAccessException.unless(frame.user(), Tag.ADMINISTRATOR);
        commands.apply(QueueMutations.act(in, name, what));
        flash.addFlashAttribute(
                "done",
                what.equals(QueueAction.SYNC) ? "Synchronisation has started." : "Synchronisation is cancelled.");
    }

    private void publish(String in, String name, Map<String, String> fields, RedirectAttributes flash) {
        CommandAnswer answer = commands.apply(QueueMutations.publish(in, name, FormMessage.of(fields, name)));
        JsonNode outcome = Json.parse(answer.body());
        if (!outcome.path("routed").asBoolean(false)) {
            flash.addFlashAttribute("refused", "The message was routed to no queue.");
        } else if (outcome.path("confirmed").asBoolean(true)) {
            flash.addFlashAttribute(
                    "done", outcome.has("confirmed") ? "Published and confirmed by the queue." : "Published.");
        } else {
            flash.addFlashAttribute(
                    "unfinished", "The queue did not confirm the message. The queue may have it or not.");
        }
    }

    private void fetch(String in, String name, Map<String, String> fields, RedirectAttributes flash) {
        String count = fields.getOrDefault("count", "1");
        int wanted = count.matches("[0-9]{1,6}") ? Math.max(1, Math.min(FETCH_MAX, Integer.parseInt(count))) : 1;
        String mode = fields.getOrDefault("ackmode", "ack_requeue_true");
        FetchRequest request =
                new FetchRequest(wanted, mode, fields.getOrDefault("encoding", "auto"), FetchedRow.PAYLOAD_BYTES_MAX);
        if (!mode.endsWith("_requeue_true")) {
            beforeRemoving(in, name, mode, wanted).askUnlessConfirmed(fields);
        }
        CommandAnswer answer = commands.apply(QueueMutations.fetch(in, name, request));
        List<FetchedRow> messages = FetchedRow.all(answer.body());
        flash.addFlashAttribute("messages", messages);
    }

    private static Question beforeRemoving(String in, String name, String mode, int count) {
        boolean isTaken = mode.startsWith("ack");
        String action = (isTaken ? "Take up to " : "Drop up to ") + Words.count(count, "message");
        return new Question(
                action + " from " + name + "?",
                List.of(
                        isTaken
                                ? "The messages leave the queue for good. No consumer gets them."
                                : "The messages go to the queue’s dead-letter exchange. Without one they are lost.",
                        "The next page shows them once, and of each payload only the first "
                                + Words.bytes(FetchedRow.PAYLOAD_BYTES_MAX) + "."),
                List.of(),
                action,
                Paths.queue(in, name));
    }

    private void bind(String in, String name, Map<String, String> fields, RedirectAttributes flash) {
        String source = fields.getOrDefault("source", "");
        BindingDeclaration declaration =
                new BindingDeclaration(fields.getOrDefault("routing_key", ""), FormPairs.of(fields, "arguments"));
        commands.apply(BindingMutations.bind(in, source, "q", name, declaration));
        flash.addFlashAttribute("done", "Bound to " + source + ".");
    }

    private void unbind(String in, String name, Map<String, String> fields, RedirectAttributes flash) {
        String source = fields.getOrDefault("source", "");
        Question.beforeUnbinding(source, name, Paths.queue(in, name)).askUnlessConfirmed(fields);
        commands.apply(BindingMutations.unbind(in, source, "q", name, fields.getOrDefault("key", "~")));
        flash.addFlashAttribute("done", "Unbound from " + source + ".");
    }

    private void purge(String in, String name, Map<String, String> fields, RedirectAttributes flash) {
        if (!isConfirmed(name, fields, flash)) {
            return;
        }
        commands.apply(QueueMutations.purge(in, name));
        flash.addFlashAttribute("done", "The ready messages are deleted. Unacked messages stay.");
    }

    private String delete(String in, String name, Map<String, String> fields, RedirectAttributes flash) {
        if (!isConfirmed(name, fields, flash)) {
            return "redirect:" + Paths.queue(in, name);
        }
        commands.apply(QueueMutations.delete(in, name, false, false));
        flash.addFlashAttribute("done", "Queue " + name + " in " + in + " is deleted.");
        flash.addFlashAttribute("doneLink", Paths.history("queue", in, name));
        return "redirect:/queues";
    }

    private static boolean isConfirmed(String name, Map<String, String> fields, RedirectAttributes flash) {
        if (name.equals(fields.get("confirm"))) {
            return true;
        }
        flash.addFlashAttribute("refused", "The typed name is not the queue's name.");
        return false;
    }
}
