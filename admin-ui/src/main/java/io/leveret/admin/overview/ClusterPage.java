package io.leveret.admin.overview;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ClusterClock;
import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.web.chart.CurrentValues;
import io.leveret.admin.web.chart.ObjectCharts;
import io.leveret.admin.web.page.Confirmation;
import io.leveret.admin.web.page.ListedQueue;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.page.PageQuery;
import io.leveret.admin.web.page.TableList;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.Tag;
import io.leveret.model.control.QueueMoves;
import io.leveret.model.control.RebalancePlan;
import io.leveret.model.control.WhatIf;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemSeverity;
import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.NamedView;
import io.leveret.model.view.NodeView;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Serves the Cluster page, with replica placement and cluster-wide actions, and the node pages. */
@Page
class ClusterPage {
    private static final int MAX_PLACEMENT_ROWS = 30;

    private final BrokerQueries queries;
    private final BrokerCommands commands;
    private final QueueList queueList;
    private final Clock clock;
    private final ClusterClock clusterClock;

    ClusterPage(
            BrokerQueries queries,
            BrokerCommands commands,
            QueueList queueList,
            Clock clock,
            ClusterClock clusterClock) {
        this.queries = queries;
        this.commands = commands;
        this.queueList = queueList;
        this.clock = clock;
        this.clusterClock = clusterClock;
    }

    @GetMapping("/cluster")
    @RequiresTag(Tag.MONITORING)
    String cluster(@ModelAttribute("frame") PageFrame frame, HttpServletRequest request, Model model) {
        List<NodeView> nodes = queries.get(NodeOperations.LIST.at());
        List<QueueSafety> groups = frame.assessSafety(queueList.groups());
        addProblems(object -> object.vhost() == null, frame, model);
        model.addAttribute("losses", LossRow.all(groups, frame.cluster()));
        model.addAttribute("survivors", LossRow.describeSurvivors(groups, frame.cluster()));
        List<PlacementRow> placements = PlacementRow.of(groups, nodes, clock);
        model.addAttribute(
                "placements", placements.stream().limit(MAX_PLACEMENT_ROWS).toList());
        model.addAttribute("placementCount", placements.size());
        model.addAttribute("list", buildMatrix(groups, nodes, request));
        model.addAttribute("nodes", nodes.stream().map(NodeRow::new).toList());
        model.addAttribute(
                "nodeNames",
                nodes.stream()
                        .map(node -> frame.cluster().shortName(node.name()))
                        .toList());
        model.addAttribute(
                "zones",
                nodes.stream()
                        .map(NodeView::zone)
                        .filter(Objects::nonNull)
                        .distinct()
                        .sorted()
                        .toList());
        addWhatIf(frame, request, model);
        return "cluster/page";
    }

    private void addWhatIf(PageFrame frame, HttpServletRequest request, Model model) {
        List<String> nodes = List.of(Objects.requireNonNullElse(request.getParameterValues("without"), new String[0]));
        String scenario = request.getParameter("if");
        model.addAttribute("without", nodes);
        String zone = request.getParameter("zone");
        if (zone != null) {
            addForecast("lose zone " + zone, NodeOperations.WHAT_IF.at().with("lose-zone", zone), frame, model);
        } else if (scenario != null && nodes.isEmpty()) {
            model.addAttribute("noForecast", "Choose at least one node.");
        } else if (scenario != null) {
            String verb = scenario.equals("stop") ? "stop" : "lose";
            addForecast(verb, NodeOperations.WHAT_IF.at().with(verb, String.join(",", nodes)), frame, model);
        }
    }

    private void addForecast(String scenario, Call<WhatIf> call, PageFrame frame, Model model) {
        model.addAttribute("departure", scenario);
        try {
            model.addAttribute("forecast", queries.get(call).naming(frame::shows));
        } catch (BrokerRefusedException e) {
            model.addAttribute("noForecast", "No forecast: " + e.error().reason());
        }
    }

    private TableList<RiskRow> buildMatrix(List<QueueSafety> groups, List<NodeView> nodes, HttpServletRequest request) {
        PageQuery query = PageQuery.of(request);
        String leader = query.value("leader");
        String placementKey = query.value("copies");
        Predicate<QueueSafety> matchesLeader = group -> leader.isEmpty() || group.isLedBy(leader);
        Predicate<QueueSafety> matchesPlacement = group -> placementKey.isEmpty()
                || placementKey.equals(
                        PlacementRow.Layout.of(group, nodes, clock).key());
        ListedQueue.Order order =
                query.value("sort").equals("name") ? ListedQueue.Order.byName() : ListedQueue.Order.bySafety();
        TableList<ListedQueue> page = ListedQueue.page(
                groups,
                group -> {
                    boolean matches = matchesLeader.and(matchesPlacement).test(group);
                    return name -> matches;
                },
                order,
                request);
        return page.withRows(page.rows().stream()
                .map(queue -> RiskRow.of(queue, nodes, clock))
                .toList());
    }

    @PostMapping("/cluster")
    @RequiresTag(Tag.ADMINISTRATOR)
    String submit(
            @RequestParam Map<String, String> fields,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        try {
            switch (fields.getOrDefault("do", "")) {
                case "rebalance" -> rebalance(fields, frame, flash);
                case "name" -> rename(fields.getOrDefault("name", "").strip(), flash);
                case "forget" -> forgetNode(fields, flash);
                default -> flash.addFlashAttribute("refused", "There is no such action.");
            }
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", e.error().reason());
        }
        return "redirect:/cluster";
    }

    private void rebalance(Map<String, String> fields, PageFrame frame, RedirectAttributes flash) {
        boolean leadersOnly = fields.containsKey("leaders_only");
        if (!Confirmation.isConfirmed(fields)) {
            rebalanceConfirmation(frame.cluster(), leadersOnly).requireConfirmed(fields);
        }
        commands.apply(ClusterOperations.REBALANCE.at().withFlag("leaders-only", leadersOnly));
        flash.addFlashAttribute("done", "Rebalancing has started. This page shows where the replicas and leaders are.");
    }

    private Confirmation rebalanceConfirmation(ClusterState cluster, boolean leadersOnly) {
        // Nodes of release 1.0.0 have no plan endpoint, and rebalance only queue leaders.
        RebalancePlan plan = queries.find(ClusterOperations.PLAN.at().withFlag("leaders-only", leadersOnly))
                .orElseGet(() ->
                        new RebalancePlan(List.of(), queries.get(ClusterOperations.PLAN_LEADERS.at()), List.of()));
        String replicas = formatTotal(plan.replicas(), "replica");
        String leaders = formatTotal(plan.leaders(), "leader");
        List<String> consequences = new ArrayList<>();
        consequences.add(
                plan.replicas().isEmpty()
                        ? "No data is copied."
                        : replicas + " would be copied to another node, and removed only when the copy is in sync.");
        consequences.add(leaders + " would move, each to a mirror in sync.");
        consequences.addAll(plan.notes());
        return new Confirmation(
                "Rebalance queues?",
                consequences,
                Stream.concat(
                                describeMoves(plan.replicas(), "replica", cluster),
                                describeMoves(plan.leaders(), "leader", cluster))
                        .toList(),
                "Rebalance, move " + (plan.replicas().isEmpty() ? "" : replicas + " and ") + leaders,
                "/cluster");
    }

    private static String formatTotal(List<QueueMoves> moves, String noun) {
        return Formats.count(moves.stream().mapToLong(QueueMoves::queues).sum(), noun);
    }

    private static Stream<String> describeMoves(List<QueueMoves> moves, String noun, ClusterState cluster) {
        return moves.stream()
                .map(move -> cluster.shortName(move.from()) + " → " + cluster.shortName(move.to()) + ": "
                        + Formats.count(move.queues(), noun));
    }

    private void rename(String name, RedirectAttributes flash) {
        if (name.isEmpty()) {
            flash.addFlashAttribute("refused", "A cluster needs a name.");
            return;
        }
        commands.apply(ClusterOperations.SET_NAME.at().withBody(new NamedView(name)));
        flash.addFlashAttribute("done", "The name of the cluster is " + name + ".");
    }

    private void forgetNode(Map<String, String> fields, RedirectAttributes flash) {
        String node = fields.getOrDefault("node", "");
        Confirmation.of(
                        "Forget node " + node + "?",
                        "The cluster removes its vote and all its queue replicas. It refuses if only this node has "
                                + "some confirmed messages. The node keeps its data, but can only return as a new node, "
                                + "which sets its messages aside. If its disk is intact, start it instead.",
                        "Forget node",
                        "/cluster")
                .requireConfirmed(fields);
        commands.apply(NodeOperations.FORGET.at(node));
        flash.addFlashAttribute("done", "Node " + node + " is removed from the cluster.");
    }

    @GetMapping("/nodes/{name}")
    @RequiresTag(Tag.MONITORING)
    String node(@PathVariable String name, @ModelAttribute("frame") PageFrame frame, Model model) {
        NodeView node = queries.get(NodeOperations.GET.at(name));
        model.addAttribute("row", new NodeRow(node));
        model.addAttribute("one", node);
        // The name of a link consists of those of its two nodes.
        addProblems(
                object -> object.hasType(ObjectType.CLUSTER)
                        ? object.level() != ProblemSeverity.INFO
                        : object.vhost() == null
                                && List.of(object.name().split(" ")).contains(name),
                frame,
                model);
        model.addAttribute("detail", new NodeDetail(node));
        model.addAttribute(
                "past", ObjectCharts.of(queries, frame, MetricHistoryView.Kind.NODE, "", name, CurrentValues.of(node)));
        return "node/page";
    }

    private void addProblems(Predicate<AffectedObject> isRelated, PageFrame frame, Model model) {
        Stream<Problem> related = frame.problems().list().problems().stream()
                .filter(problem -> Stream.concat(Stream.of(problem), problem.symptoms().stream())
                        .flatMap(each -> each.objects().stream())
                        .anyMatch(isRelated));
        model.addAttribute("problems", ProblemRow.all(related, frame, clusterClock.instant()));
    }
}
