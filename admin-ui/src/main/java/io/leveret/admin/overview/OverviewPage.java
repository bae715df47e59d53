package io.leveret.admin.overview;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ClusterClock;
import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.history.History;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.page.ProblemCache;
import io.leveret.admin.web.page.ProblemSummary;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemSeverity;
import io.leveret.model.view.ListenerView;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.OverviewView;
import io.leveret.model.view.Verdict;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.RequestParam;

/** Serves the home page, with the list of problems, totals, charts and nodes. */
@Page
class OverviewPage {
    private static final int MAX_RECENT_CHANGES = 6;

    private final BrokerQueries queries;
    private final History history;
    private final Charts charts;
    private final QueueList queueList;
    private final ProblemCache problems;
    private final ClusterClock clock;

    OverviewPage(
            BrokerQueries queries,
            History history,
            Charts charts,
            QueueList queueList,
            ProblemCache problems,
            ClusterClock clock) {
        this.queries = queries;
        this.history = history;
        this.charts = charts;
        this.queueList = queueList;
        this.problems = problems;
        this.clock = clock;
    }

    /** One of the cluster totals. {@code note} is displayed below the number. */
    record Total(String name, String figure, String note) {}

    /** A protocol and its ports. */
    record Port(String protocol, String where) {}

    @GetMapping("/")
    String overview(
            @RequestParam(defaultValue = "10 minutes") String span,
            @ModelAttribute("frame") PageFrame frame,
            HttpServletRequest request,
            Model model) {
        OverviewView overview = queries.get(ClusterOperations.OVERVIEW.at().allowCached());
        ClusterState cluster = frame.cluster();
        List<QueueSafety> queues = frame.assessSafety(queueList.groups());
        ProblemSummary summary = problems.of(frame);
        Stream<Problem> notes = summary.list().problems().stream().filter(each -> each.level() == ProblemSeverity.INFO);
        model.addAttribute("summary", summary);
        model.addAttribute("problems", ProblemRow.all(summary.serious().stream(), frame, clock.instant()));
        model.addAttribute("notes", ProblemRow.all(notes, frame, clock.instant()));
        model.addAttribute("nodes", cluster.nodes().stream().map(NodeRow::new).toList());
        model.addAttribute("totals", totals(overview, queues));
        model.addAttribute("ports", ports(overview.listeners(), request));
        model.addAttribute("changes", frame.isAdministrator() ? history.newest(MAX_RECENT_CHANGES) : List.of());
        model.addAttribute("span", span);
        model.addAttribute("spans", Charts.spans(frame));
        model.addAttribute("charts", charts.of(span, frame, overview));
        return "overview/page";
    }

    private static List<Total> totals(OverviewView overview, List<QueueSafety> queues) {
        OverviewView.ObjectTotals objects = overview.objectTotals();
        MessageStats stats = overview.messageStats();
        long mirrored = queues.stream()
                .filter(queue -> queue.replicas().size() > 1
                        && !QueueKind.of(queue.queue().name()).isInternal())
                .mapToLong(QueueSafety::count)
                .sum();
        boolean isPartial = queues.stream()
                .map(QueueSafety::verdict)
                .anyMatch(verdict -> verdict == Verdict.DOWN || verdict == Verdict.PAUSED);
        boolean isIncomplete =
                queues.stream().anyMatch(queue -> !queue.messagesOn().isEmpty());
        return List.of(
                new Total(
                        "Ready",
                        Formats.number(overview.queueTotals().ready()),
                        isPartial ? "in responding queues" : isIncomplete ? "on running nodes" : ""),
                new Total("Unacked", Formats.number(overview.queueTotals().unacked()), ""),
                new Total("Incoming", rate(stats, MessageStats.Counter.PUBLISH), "per second"),
                new Total("Deliver", rate(stats, MessageStats.Counter.DELIVER_GET), "per second"),
                new Total("Connections", Formats.number(objects.connections()), ""),
                new Total("Channels", Formats.number(objects.channels()), ""),
                new Total("Exchanges", Formats.number(objects.exchanges()), ""),
                new Total("Queues", Formats.number(objects.queues()), Formats.number(mirrored) + " mirrored"),
                new Total("Consumers", Formats.number(objects.consumers()), ""));
    }

    private static String rate(MessageStats stats, MessageStats.Counter counter) {
        return Formats.rate(stats.perSecond(counter));
    }

    /** Lists the ports by protocol. The nodes' "http" listeners are labelled as the internal control API. */
    private static List<Port> ports(List<ListenerView> listeners, HttpServletRequest request) {
        Map<String, TreeSet<Integer>> byProtocol = new TreeMap<>();
        byProtocol.put(request.getScheme() + " (UI and HTTP API)", new TreeSet<>(List.of(request.getLocalPort())));
        listeners.forEach(listener -> byProtocol
                .computeIfAbsent(
                        listener.protocol().equals("http") ? "control API" : listener.protocol(),
                        protocol -> new TreeSet<>())
                .add(listener.port()));
        return byProtocol.entrySet().stream()
                .map(entry -> new Port(
                        entry.getKey(),
                        entry.getValue().stream().map(String::valueOf).collect(Collectors.joining(", "))))
                .toList();
    }
}
