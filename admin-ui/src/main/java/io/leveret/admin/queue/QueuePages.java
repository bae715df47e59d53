package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.ColumnChoice;
import io.leveret.admin.web.FormFaultException;
import io.leveret.admin.web.Frame;
import io.leveret.admin.web.NoAccessException;
import io.leveret.admin.web.Page;
import io.leveret.admin.web.PageQuery;
import io.leveret.admin.web.Paths;
import io.leveret.admin.web.Pill;
import io.leveret.admin.web.TableList;
import io.leveret.admin.web.TypedForm;
import io.leveret.admin.web.Verdicts;
import io.leveret.admin.web.Words;
import io.leveret.model.control.QueueDeclaration;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.QueueFigures;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** The list of queues, with quick filters that show how many queues they match. */
@Page
class QueuePages {
    private static final TableList.Columns<QueueRow> COLUMNS = new TableList.Columns<>(
            Map.ofEntries(
                    Map.entry("name", byName()),
                    by("leader", row -> String.valueOf(row.queue().leader())),
                    by("safety", row -> row.safety().verdict()),
                    by("state", row -> row.state().text()),
                    by("consumers", row -> row.sortFigure(QueueFigures::consumers)),
                    by("ready", row -> row.sortFigure(QueueFigures::ready)),
                    by("unacked", row -> row.sortFigure(QueueFigures::unacked)),
                    by("total", row -> row.sortFigure(QueueFigures::messages)),
                    by("bytes", row -> row.sortFigure(QueueFigures::bytes)),
                    by("memory", row -> row.sortFigure(QueueFigures::memory)),
                    by("in", row -> row.sortRate(MessageStats.Counter.PUBLISH)),
                    by("deliver", row -> row.sortRate(MessageStats.Counter.DELIVER_GET)),
                    by("ack", row -> row.sortRate(MessageStats.Counter.ACK))),
            "name",
            (row, text, parameters) -> text.test(row.name()) && passesQuick(row, parameters));

    private static final List<ColumnChoice.Column> OFFERED = List.of(
            ColumnChoice.usual("leader", "Leader"),
            ColumnChoice.usual("mirrors", "Mirrors"),
            ColumnChoice.usual("safety", "Safety"),
            ColumnChoice.usual("state", "State"),
            ColumnChoice.extra("consumers", "Consumers"),
            ColumnChoice.usual("ready", "Ready"),
            ColumnChoice.usual("unacked", "Unacked"),
            ColumnChoice.usual("total", "Total"),
            ColumnChoice.extra("bytes", "Size"),
            ColumnChoice.extra("memory", "Memory"),
            ColumnChoice.usual("in", "Incoming /s"),
            ColumnChoice.usual("deliver", "Deliver /s"),
            ColumnChoice.usual("ack", "Ack /s"));

    private final BrokerQueries queries;
    private final BrokerCommands commands;
    private final QueueList queueList;
    private final Clock clock;

    QueuePages(BrokerQueries queries, BrokerCommands commands, QueueList queueList, Clock clock) {
        this.queries = queries;
        this.commands = commands;
        this.queueList = queueList;
        this.clock = clock;
    }

    /** A link that filters the list, with the number of matching queues. */
    record Quick(Pill pill, String link, boolean isCurrent) {}

    @GetMapping("/queues")
    String list(@ModelAttribute("frame") Frame frame, HttpServletRequest request, Model model) {
        List<QueueRow> rows = queueList.all().stream()
                .filter(queue -> frame.shows(queue.vhost()))
                .map(queue -> new QueueRow(QueueSafety.of(queue, frame.cluster()), clock))
                .toList();
        model.addAttribute("list", TableList.of(rows, COLUMNS, request));
        model.addAttribute("quick", quick(rows, request));
        model.addAttribute(
                "nodeNames",
                queries.list(ControlPath.of("nodes"), NodeView.class).stream()
                        .filter(NodeView::isRunning)
                        .map(NodeView::name)
                        .toList());
        model.addAttribute("editor", QueueHints.EDITOR);
        model.addAttribute("columns", ColumnChoice.of("queues", OFFERED, request));
        return "queue/list";
    }

    @PostMapping("/queues")
    String add(
            @RequestParam String in,
            @RequestParam String name,
            @RequestParam Map<String, String> fields,
            @ModelAttribute("frame") Frame frame,
            RedirectAttributes flash) {
        NoAccessException.unlessVisible(frame.user(), in);
        TypedForm form = TypedForm.of("add", fields);
        if (QueueHints.EDITOR.isPressed(form)) {
            QueueHints.EDITOR.pressed(form).keep(flash);
            return "redirect:/queues";
        }
        String node = form.value("node");
        try {
            QueueDeclaration declaration = new QueueDeclaration(
                    !"false".equals(fields.get("durable")),
                    "true".equals(fields.get("autoDelete")),
                    QueueHints.EDITOR.read(form),
                    node.isEmpty() ? null : node);
            boolean isNew = commands.apply(QueueMutations.declare(in, name, declaration))
                    .isCreated();
            flash.addFlashAttribute(
                    "done", isNew ? "Queue " + name + " is declared." : "Queue " + name + " already exists.");
            return "redirect:" + Paths.queue(in, name);
        } catch (FormFaultException wrong) {
            form.refused(wrong).keep(flash);
        } catch (BrokerRefusedException refused) {
            form.refused(refused).keep(flash);
        }
        return "redirect:/queues";
    }

    private static List<Quick> quick(List<QueueRow> rows, HttpServletRequest request) {
        List<Quick> quick = new ArrayList<>();
        String now = PageQuery.text(PageQuery.of(request).without("sort dir page page_size"));
        quick.add(new Quick(Pill.of("", "All " + Words.number(rows.size())), "?", now.isEmpty()));
        for (QueueSafety.Verdict verdict : QueueSafety.Verdict.values()) {
            if (!verdict.isFine()) {
                Pill pill = Verdicts.pill(verdict);
                addQuick(
                        quick,
                        now,
                        rows,
                        pill.kind(),
                        pill.text(),
                        "safety=" + verdict.name().toLowerCase(Locale.ROOT));
            }
        }
        addQuick(quick, now, rows, "busy", "Syncing", "mirror=syncing");
        addQuick(quick, now, rows, "bad", "Mirror down", "mirror=down");
        Map<String, Long> leaders = new TreeMap<>();
        rows.forEach(row -> leaders.merge(String.valueOf(row.queue().leader()), 1L, Long::sum));
        leaders.forEach((node, count) -> quick.add(new Quick(
                new Pill("leader", Words.shortNode(node) + " leads " + Words.number(count), node),
                "?leader=" + Paths.encoded(node),
                now.equals("leader=" + Paths.encoded(node)))));
        return quick;
    }

    private static void addQuick(
            List<Quick> quick, String now, List<QueueRow> rows, String kind, String text, String query) {
        String[] pair = query.split("=", -1);
        long count = rows.stream()
                .filter(row -> passesQuick(row, Map.of(pair[0], pair[1])))
                .count();
        if (count > 0 || now.equals(query)) {
            quick.add(new Quick(Pill.of(kind, text + " " + Words.number(count)), "?" + query, now.equals(query)));
        }
    }

    private static boolean passesQuick(QueueRow row, Map<String, String> parameters) {
        String safety = parameters.get("safety");
        if (safety != null && !row.safety().verdict().name().equalsIgnoreCase(safety)) {
            return false;
        }
        String reason = parameters.get("reason");
        if (reason != null && !row.safety().reason().name().equalsIgnoreCase(reason)) {
            return false;
        }
        String leader = parameters.get("leader");
        if (leader != null && !leader.equals(row.queue().leader())) {
            return false;
        }
        String mirror = parameters.get("mirror");
        if (mirror == null) {
            return true;
        }
        return mirror.equals("down")
                ? row.safety().hasMirrorDown()
                : row.safety().isSyncing();
    }

    private static Comparator<QueueRow> byName() {
        return Comparator.comparing(QueueRow::name).thenComparing(QueueRow::vhost);
    }

    private static <V extends Comparable<V>> Map.Entry<String, Comparator<QueueRow>> by(
            String column, Function<QueueRow, V> value) {
        return Map.entry(column, Comparator.comparing(value).thenComparing(byName()));
    }
}
