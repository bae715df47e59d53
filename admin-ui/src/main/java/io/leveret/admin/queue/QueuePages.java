package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ClusterClock;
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
import io.leveret.admin.web.page.TableList;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.QueueDeclaration;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.control.QueueValues;
import io.leveret.model.view.NodeView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Map;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Serves the queue list page, which shows problems first. */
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
            Map.entry("trend", QueueMeasure.GROWTH),
            Map.entry("in", QueueMeasure.PUBLISH_RATE),
            Map.entry("deliver", QueueMeasure.DELIVER_RATE),
            Map.entry("ack", QueueMeasure.ACK_RATE));

    private static final List<ColumnSelection.Column> AVAILABLE_COLUMNS = List.of(
            ColumnSelection.visibleByDefault("status", "Status"),
            ColumnSelection.visibleByDefault("type", "Type"),
            ColumnSelection.visibleByDefault("policy", "Policy"),
            ColumnSelection.hiddenByDefault("features", "Features"),
            ColumnSelection.visibleByDefault("replicas", "Replicas"),
            ColumnSelection.hiddenByDefault("leader", "Leader"),
            ColumnSelection.hiddenByDefault("mirrors", "Mirrors"),
            ColumnSelection.hiddenByDefault("safety", "Safety"),
            ColumnSelection.hiddenByDefault("state", "State"),
            ColumnSelection.visibleByDefault("consumers", "Consumers"),
            ColumnSelection.visibleByDefault("ready", "Ready"),
            ColumnSelection.visibleByDefault("unacked", "Unacked"),
            ColumnSelection.hiddenByDefault("retrying", "Retrying"),
            ColumnSelection.visibleByDefault("total", "Total"),
            ColumnSelection.hiddenByDefault("age", "Oldest"),
            ColumnSelection.hiddenByDefault("bytes", "Size"),
            ColumnSelection.hiddenByDefault("memory", "Memory"),
            ColumnSelection.visibleByDefault("trend", "Trend /s"),
            ColumnSelection.visibleByDefault("in", "Incoming /s"),
            ColumnSelection.visibleByDefault("deliver", "Deliver /s"),
            ColumnSelection.visibleByDefault("ack", "Ack /s"));

    private final BrokerCommands commands;
    private final QueueList queueList;
    private final ClusterClock clock;

    QueuePages(BrokerCommands commands, QueueList queueList, ClusterClock clock) {
        this.commands = commands;
        this.queueList = queueList;
        this.clock = clock;
    }

    @GetMapping("/queues")
    String list(@ModelAttribute("frame") PageFrame frame, HttpServletRequest request, Model model) {
        List<QueueSafety> groups = frame.assessSafety(queueList.groups());
        PageQuery query = PageQuery.of(request);
        QueueValues diagnoses = queueList.values(QueueMeasure.DIAGNOSIS);
        QueueFilters filters = new QueueFilters(groups, diagnoses);
        TableList<ListedQueue> page = ListedQueue.page(
                groups,
                group -> filters.matcher(group, query.parameters()),
                order(query.value("sort"), diagnoses),
                request);
        List<QueueRow> rows = queueList
                .rows(page.rows().stream().map(ListedQueue::key).toList())
                .stream()
                .map(queue -> new QueueRow(QueueSafety.of(queue, frame.cluster()), clock))
                .toList();
        ColumnSelection columns = ColumnSelection.of("queues", AVAILABLE_COLUMNS, request)
                .showIfAny("status", rows, QueueRow::hasStatus)
                .showIfAny("policy", rows, row -> row.queue().policy() != null);
        List<SharedRisk> sharedRisks = SharedRisk.of(rows);
        model.addAttribute("sharedRisks", sharedRisks);
        model.addAttribute("list", page.withRows(rows));
        model.addAttribute("rowsHtml", QueueTableRenderer.render(rows, sharedRisks, columns, frame.isWithVhosts()));
        model.addAttribute("quick", filters.links(frame.cluster(), query));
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
            boolean isNew = commands.apply(QueueOperations.DECLARE.at(in, name).withBody(declaration))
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

    private ListedQueue.Order order(String column, QueueValues diagnoses) {
        QueueMeasure measure = MEASURES.get(column);
        if (measure != null) {
            return ListedQueue.Order.byMetric(column, queueList.values(measure));
        }
        return switch (column) {
            case "", "status" -> ListedQueue.Order.byStatus(diagnoses);
            case "type" ->
                ListedQueue.Order.byGroup(column, group -> group.queue().type());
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
