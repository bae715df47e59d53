package io.leveret.admin.overview;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ClusterClock;
import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.web.form.FormAction;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.page.ProblemCache;
import io.leveret.admin.web.page.ProblemSummary;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.api.DiscardOperations;
import io.leveret.model.api.Operation;
import io.leveret.model.control.DiagnosisQuery;
import io.leveret.model.control.DiscardAcknowledgement;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.ProblemQuery;
import io.leveret.model.view.DiagnosisList;
import io.leveret.model.view.DiscardReport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Serves the evidence behind the overview's list: the problems with their objects, and the recent discards. */
@Page
class ProblemPages {
    private static final int MAX_OBJECTS_OF_ALL_KINDS = 20;
    private static final int MAX_DISCARDS = 1_000;

    private final ProblemCache problems;
    private final BrokerCommands commands;
    private final QueueList queueList;
    private final ClusterClock clock;

    ProblemPages(ProblemCache problems, BrokerCommands commands, QueueList queueList, ClusterClock clock) {
        this.problems = problems;
        this.commands = commands;
        this.queueList = queueList;
        this.clock = clock;
    }

    @GetMapping("/problems")
    String problems(
            @RequestParam(defaultValue = "") String kind, @ModelAttribute("frame") PageFrame frame, Model model) {
        ProblemQuery all = ProblemCache.query(frame.user(), frame.vhost());
        ProblemQuery query = kind.isEmpty()
                ? all.withLimit(MAX_OBJECTS_OF_ALL_KINDS)
                : new ProblemQuery(all.vhosts(), all.tags(), Set.of(kind), null, ProblemQuery.MAX_LIMIT);
        ProblemSummary summary = problems.fetch(query, frame.cluster());
        model.addAttribute("kind", kind);
        model.addAttribute("gap", summary.gap());
        model.addAttribute("problems", ProblemRow.all(summary.list().problems().stream(), frame, clock.instant()));
        return "overview/problems";
    }

    @GetMapping("/discards")
    String discards(@ModelAttribute("frame") PageFrame frame, Model model) {
        Set<String> vhosts = frame.vhosts().stream().filter(frame::shows).collect(Collectors.toSet());
        DiagnosisList list = queueList.diagnoses(new DiagnosisQuery(vhosts, MAX_DISCARDS));
        DiscardReport report = list.discards();
        List<DiscardRow> rows = report == null
                ? List.of()
                : report.items().stream().map(DiscardRow::new).toList();
        model.addAttribute("discards", rows);
        model.addAttribute("isFull", rows.size() >= MAX_DISCARDS);
        model.addAttribute(
                "isComplete",
                list.isComplete() && report != null && report.outdatedNodes().isEmpty());
        return "overview/discards";
    }

    @PostMapping("/discards/acknowledge")
    String acknowledge(
            @RequestParam String in,
            @RequestParam String name,
            @RequestParam Map<String, String> fields,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        boolean isExchange = ObjectType.EXCHANGE.word().equals(fields.get("type"));
        Operation.Call<Void> call = ObjectType.VHOST.word().equals(fields.get("type"))
                ? DiscardOperations.ACKNOWLEDGE_VHOST.at(in)
                : DiscardOperations.acknowledge(in, isExchange, name);
        try {
            commands.apply(call.withBody(new DiscardAcknowledgement(fields.get("reason"), fields.get("kind"))));
            flash.addFlashAttribute(
                    "done", "Acknowledged for " + Formats.exchange(name) + ". New losses are listed again.");
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute(
                    "refused",
                    e.status() == 404
                            ? "The entry has ended or changed, or the nodes need the upgrade to release 1.4.0."
                            : FormAction.toSentence(e.error().reason()));
        }
        return "discards".equals(fields.get("from")) ? "redirect:/discards" : "redirect:/";
    }
}
