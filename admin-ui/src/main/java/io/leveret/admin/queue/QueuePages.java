package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.form.InvalidFormFieldException;
import io.leveret.admin.web.form.SubmittedForm;
import io.leveret.admin.web.page.ColumnSelection;
import io.leveret.admin.web.page.ListedQueue;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.page.PageQuery;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.page.TableList;
import io.leveret.admin.web.page.Verdicts;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.PercentEncoding;
import io.leveret.model.control.QueueDeclaration;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.Verdict;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Serves the queue list page, whose quick filters show how many queues they match. */
@Page
class QueuePages {
    /** Maps each numeric column to its metric. */
    private static final Map<String, QueueMeasure> MEASURES = Map.ofEntries(
            Map.entry("consumers", QueueMeasure.CONSUMERS),
            Map.entry("ready", QueueMeasure.READY),
            Map.entry("unacked", QueueMeasure.UNACKED),
            Map.entry("total", QueueMeasure.MESSAGES),
            Map.entry("retrying", QueueMeasure.RETRYING),
            Map.entry("age", QueueMeasure.AGE),
            Map.entry("bytes", QueueMeasure.BYTES),
            Map.entry("memory", QueueMeasure.MEMORY),
            Map.entry("in", QueueMeasure.PUBLISH_RATE),
            Map.entry("deliver", QueueMeasure.DELIVER_RATE),
            Map.entry("ack", QueueMeasure.ACK_RATE));

    private static final List<ColumnSelection.Column> AVAILABLE_COLUMNS = List.of(
            ColumnSelection.visibleByDefault("features", "Features"),
            ColumnSelection.visibleByDefault("leader", "Leader"),
            ColumnSelection.visibleByDefault("mirrors", "Mirrors"),
            ColumnSelection.visibleByDefault("safety", "Safety"),
            ColumnSelection.visibleByDefault("state", "State"),
            ColumnSelection.visibleByDefault("consumers", "Consumers"),
            ColumnSelection.visibleByDefault("ready", "Ready"),
            ColumnSelection.visibleByDefault("unacked", "Unacked"),
            ColumnSelection.hiddenByDefault("retrying", "Retrying"),
            ColumnSelection.visibleByDefault("total", "Total"),
            ColumnSelection.hiddenByDefault("age", "Oldest"),
            ColumnSelection.hiddenByDefault("bytes", "Size"),
            ColumnSelection.hiddenByDefault("memory", "Memory"),
            ColumnSelection.visibleByDefault("in", "Incoming /s"),
            ColumnSelection.visibleByDefault("deliver", "Deliver /s"),
            ColumnSelection.visibleByDefault("ack", "Ack /s"));

    private final BrokerCommands commands;
    private final QueueList queueList;
    private final Clock clock;

    QueuePages(BrokerCommands commands, QueueList queueList, Clock clock) {

        this.commands = commands;
        this.queueList = queueList;
        this.clock = clock;
    }

    /** A link that filters the list, with the number of matching queues. */
    record QuickFilter(Pill pill, String link, boolean isCurrent) {}

    @GetMapping("/queues")
    String list(@ModelAttribute("frame") PageFrame frame, HttpServletRequest request, Model model) {
        List<QueueSafety> groups = frame.assessSafety(queueList.groups());
        PageQuery query = PageQuery.of(request);
        TableList<ListedQueue> page = ListedQueue.page(
                groups, group -> matches(group, query.parameters()), order(query.value("sort")), request);
        List<QueueRow> rows = queueList
                .rows(page.rows().stream().map(ListedQueue::key).toList())
                .stream()
                .map(queue -> new QueueRow(QueueSafety.of(queue, frame.cluster()), clock))
                .toList();
        ColumnSelection columns = ColumnSelection.of("queues", AVAILABLE_COLUMNS, request);
        model.addAttribute("list", page.withRows(rows));
        model.addAttribute("rowsHtml", QueueTableRenderer.render(rows, columns, frame.isWithVhosts()));
        model.addAttribute("quick", quickFilters(groups, frame.cluster(), request));
        model.addAttribute(
                "nodeNames",
                frame.cluster().nodes().stream()
                        .filter(NodeView::isRunning)
                        .map(NodeView::name)
                        .toList());
        model.addAttribute("editor", QueueHints.EDITOR);
        model.addAttribute("columns", columns);
        return "queue/list";
    }

    @PostMapping("/queues")
    String add(
            @RequestParam String in,
            @RequestParam String name,
            @RequestParam Map<String, String> fields,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        SubmittedForm form = SubmittedForm.of("add", fields);
        if (QueueHints.EDITOR.hasEditAction(form)) {
            QueueHints.EDITOR.applyEditAction(form).saveTo(flash);
            return "redirect:/queues";
        }
        String node = form.value("node");
        try {
            QueueDeclaration declaration = new QueueDeclaration(
                    !"false".equals(fields.get("durable")),
                    "true".equals(fields.get("autoDelete")),
                    QueueHints.EDITOR.parse(form),
                    node.isEmpty() ? null : node);
            boolean isNew = commands.apply(QueueMutations.declare(in, name, declaration))
                    .isCreated();
            flash.addFlashAttribute(
                    "done", isNew ? "Queue " + name + " is declared." : "Queue " + name + " already exists.");
            return "redirect:" + Paths.queue(in, name);
        } catch (InvalidFormFieldException e) {
            form.withError(e).saveTo(flash);
        } catch (BrokerRefusedException e) {
            form.withError(e).saveTo(flash);
        }
        return "redirect:/queues";
    }

    private static List<QuickFilter> quickFilters(
            List<QueueSafety> groups, ClusterState cluster, HttpServletRequest request) {
        List<QuickFilter> filters = new ArrayList<>();
        String current = PageQuery.toQueryString(PageQuery.of(request).without("sort dir page page_size"));
        filters.add(new QuickFilter(
                Pill.of(
                        "",
                        "All "
                                + Formats.number(groups.stream()
                                        .filter(group -> matches(group, Map.of()))
                                        .mapToLong(QueueSafety::count)
                                        .sum())),
                "?",
                current.isEmpty()));
        for (Verdict verdict : Verdict.values()) {
            if (!verdict.isFine()) {
                Pill pill = Verdicts.pill(verdict);
                addFilter(filters, current, groups, pill.kind(), pill.text(), "safety=" + verdict.word());
            }
        }
        addFilter(filters, current, groups, "busy", "Syncing", "mirror=syncing");
        addFilter(filters, current, groups, "bad", "Mirror down", "mirror=down");
        addFilter(filters, current, groups, "warn", "On hold", "deliveries=paused");
        addFilter(filters, current, groups, "", "Internal", "kind=internal");
        Map<String, Long> leaders = new TreeMap<>();
        for (QueueSafety group : groups) {
            String leader = String.valueOf(group.queue().leader());
            if (group.isLedBy(leader)) {
                leaders.merge(leader, (long) group.count(), Long::sum);
            }
        }
        leaders.forEach((node, count) -> filters.add(new QuickFilter(
                new Pill("leader", cluster.shortName(node) + " leads " + Formats.number(count), node),
                "?leader=" + PercentEncoding.encode(node),
                current.equals("leader=" + PercentEncoding.encode(node)))));
        return filters;
    }

    private static void addFilter(
            List<QuickFilter> filters,
            String current,
            List<QueueSafety> groups,
            String kind,
            String text,
            String query) {
        String[] pair = query.split("=", -1);
        long count = groups.stream()
                .filter(group -> matches(group, Map.of(pair[0], pair[1])))
                .mapToLong(QueueSafety::count)
                .sum();
        if (count > 0 || current.equals(query)) {
            filters.add(new QuickFilter(
                    Pill.of(kind, text + " " + Formats.number(count)), "?" + query, current.equals(query)));
        }
    }

    private static boolean matches(QueueSafety group, Map<String, String> parameters) {
        if (parameters.containsKey("deliveries") && group.queue().pause() == null) {
            return false;
        }
        // Internal queues are normally listed separately, but replication filters include them, as they hold data.
        if (Stream.of("safety", "reason", "leader", "mirror").noneMatch(parameters::containsKey)) {
            return QueueKind.of(group.queue().name()).isInternal() == "internal".equals(parameters.get("kind"));
        }
        String safety = parameters.get("safety");
        if (safety != null && !group.verdict().name().equalsIgnoreCase(safety)) {
            return false;
        }
        String reason = parameters.get("reason");
        if (reason != null
                && group.reasons().stream()
                        .noneMatch(candidate -> candidate.name().equalsIgnoreCase(reason))) {
            return false;
        }
        String leader = parameters.get("leader");
        if (leader != null && !group.isLedBy(leader)) {
            return false;
        }
        String mirror = parameters.get("mirror");
        if (mirror == null) {
            return true;
        }
        return mirror.equals("down") ? group.hasMirrorDown() : group.isSyncing();
    }

    private ListedQueue.Order order(String column) {
        QueueMeasure measure = MEASURES.get(column);
        if (measure != null) {
            return ListedQueue.Order.byMetric(column, queueList.values(measure));
        }
        return switch (column) {
            case "leader" ->
                ListedQueue.Order.byGroup(
                        column, group -> String.valueOf(group.queue().leader()));
            case "state" ->
                ListedQueue.Order.byGroup(
                        column, group -> new QueueRow(group, clock).state().text());
            case "safety" -> ListedQueue.Order.bySafety();
            default -> ListedQueue.Order.byName();
        };
    }
}
