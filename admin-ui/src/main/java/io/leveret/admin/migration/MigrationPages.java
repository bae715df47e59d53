package io.leveret.admin.migration;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.web.form.FormAction;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.text.Json;
import io.leveret.model.api.MigrationOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.Tag;
import io.leveret.model.control.DrainRequest;
import io.leveret.model.view.MigrationFinding;
import io.leveret.model.view.MigrationReport;
import io.leveret.model.view.MigrationView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** The Admin &gt; Migration page, which checks a source cluster, starts a migration and shows its progress. */
@Page
class MigrationPages {
    private static final String VIEW = "migration/list";

    private final BrokerQueries queries;
    private final BrokerCommands commands;

    MigrationPages(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/migration")
    @RequiresTag(Tag.ADMINISTRATOR)
    String migration(Model model) {
        Optional<MigrationView> migration = queries.find(MigrationOperations.STATUS.at());
        model.addAttribute("migration", migration.orElse(null));
        model.addAttribute(
                "rows",
                migration.map(MigrationView::queues).orElse(List.of()).stream()
                        .map(QueueRow::new)
                        .toList());
        return VIEW;
    }

    @PostMapping("/migration")
    @RequiresTag(Tag.ADMINISTRATOR)
    String submit(
            @RequestParam(name = "do") String step,
            @RequestParam(defaultValue = "") String from,
            @RequestParam(defaultValue = ".*") String pattern,
            @RequestParam Map<String, String> fields,
            Model model,
            RedirectAttributes flash) {
        boolean force = Boolean.parseBoolean(fields.get("force"));
        boolean ignoreClients = Boolean.parseBoolean(fields.get("ignore-clients"));
        String amqp = fields.getOrDefault("amqp", "");
        try {
            if (step.equals("check")) {
                MigrationReport report =
                        queries.get(MigrationOperations.CHECK.at().withBody(Map.of("from", from.strip())));
                model.addAttribute("report", report);
                return migration(model);
            }
            String message = switch (step) {
                case "start" -> {
                    List<String> brokers =
                            amqp.isBlank() ? List.of() : List.of(amqp.strip().split("[,\\s]+"));
                    start(
                            MigrationOperations.START.at().withBody(Map.of("from", from.strip(), "amqp", brokers)),
                            flash);
                    yield "The definitions are imported, and all queues are ready to migrate. Move the consumers now, then"
                            + " the publishers.";
                }
                case "drain" -> {
                    commands.apply(MigrationOperations.DRAIN.at().withBody(new DrainRequest(pattern)));
                    yield "These queues are being drained.";
                }
                case "back" -> {
                    commands.apply(MigrationOperations.REVERSE.at());
                    yield "Messages now flow back to the source cluster.";
                }
                default ->
                    finish(
                            MigrationOperations.FINISH
                                    .at()
                                    .withFlag("ignore-clients", ignoreClients)
                                    .withFlag("force", force),
                            flash);
            };
            flash.addFlashAttribute("done", message);
        } catch (BrokerRefusedException e) {
            String reason = FormAction.toSentence(e.error().reason());
            if (step.equals("check")) {
                flash.addFlashAttribute("refused", reason);
            } else {
                // A step changes both clusters, and the error does not say which of its changes succeeded.
                flash.addFlashAttribute(
                        "unfinished",
                        reason + " The step may be partly done: check the status below before you repeat it.");
            }
        }
        return "redirect:/migration";
    }

    private void start(Call<MigrationReport> step, RedirectAttributes flash) {
        String warning = applyStep(step).policyWarning();
        if (!warning.isEmpty()) {
            flash.addFlashAttribute(
                    "unfinished",
                    warning + " Before you move clients, see 'leveretctl migrate check' for the reasons.");
        }
    }

    private MigrationReport applyStep(Call<MigrationReport> step) {
        return Json.fromTree(Json.parse(commands.apply(step).body()), MigrationReport.class);
    }

    private String finish(Call<MigrationReport> step, RedirectAttributes flash) {
        MigrationReport report = applyStep(step);
        List<String> notMoved = report.findings().stream()
                .filter(finding -> finding.result().equals(MigrationFinding.IMPOSSIBLE))
                .map(finding -> (finding.vhost() == null ? "" : finding.name() + " in vhost " + finding.vhost() + ": ")
                        + finding.note())
                .toList();
        if (!notMoved.isEmpty()) {
            flash.addFlashAttribute("unfinished", "Some definitions did not move: " + String.join("; ", notMoved));
        }
        return report.doubt() == null
                ? "The migration is finished. The cluster that was left is empty. Stop it now."
                : "The migration is ended. Keep the data of the cluster that was left: " + report.doubt() + ".";
    }
}
