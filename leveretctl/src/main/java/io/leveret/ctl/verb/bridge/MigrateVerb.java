package io.leveret.ctl.verb.bridge;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.Causes;
import io.leveret.model.api.DefinitionOperations;
import io.leveret.model.api.MigrationOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.view.DefinitionsView;
import io.leveret.model.view.MigrationFinding;
import io.leveret.model.view.MigrationReport;
import io.leveret.model.view.MigrationView;
import io.leveret.model.view.MigrationView.MovingQueue;
import io.leveret.model.view.MigrationView.RemainingClient;
import io.leveret.model.view.RabbitMqCompatibility;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** The {@code migrate} command, which migrates a running RabbitMQ cluster to this one. */
public final class MigrateVerb {
    private static final String FROM = "from";
    private static final String FILE = "file";
    private static final String AMQP = "amqp";
    private static final String ALL = "all";
    private static final String FORCE = "force";
    /** Conservative transfer rate for the time estimate, to allow for slow disks and networks. */
    private static final int MESSAGES_PER_SECOND = 5_000;

    private static final long MIB = 1 << 20;

    private MigrateVerb() {}

    public static List<Verb> all() {
        return List.of(Verb.of(
                        "migrate", Group.MIGRATION, "Migrates a running RabbitMQ cluster to this one", MigrateVerb::run)
                .withArguments("(check | start | status | drain [<pattern>] | back | finish)", 1, 2)
                .withOptions(
                        Option.withValue(
                                "--from",
                                "<uri>",
                                "check, start: the HTTP API of the source cluster, as http://user:password@host:15672. https takes ?cacertfile=, certfile= and keyfile="),
                        Option.withValue(
                                "--file", "<definitions>", "check: an exported definitions file in place of --from"),
                        Option.withValue("--amqp", "<uri,...>", "start: the AMQP URIs of the source cluster"),
                        Option.flag("--all", "check, start: also lists the objects that need no attention"),
                        Option.flag(
                                "--ignore-clients",
                                "finish: finishes although clients remain, but only if no message does"),
                        Option.flag("--force", "finish: abandons the migration, even if messages remain")));
    }

    private static void run(Invocation call) {
        switch (call.arg(0)) {
            case "check" -> check(call);
            case "start" -> start(call);
            case "status" -> status(call);
            case "drain" -> drain(call);
            case "back" -> reverse(call);
            case "finish" -> finish(call);
            default ->
                throw new UsageException("Error (argument validation): migrate has no step '" + call.arg(0)
                        + "'. The steps are check, start, status, drain, back and finish");
        }
    }

    /** Sends a request and returns the body. A 404 (no migration) is reported with the node's own message. */
    private static JsonNode send(Invocation call, Call<?> request) {
        Response response = call.request(request);
        return response.bodyOrThrow(CtlException.error(CtlException.DATA_ERROR, response.reason()));
    }

    private static void check(Invocation call) {
        Map<String, Object> body = new LinkedHashMap<>();
        String file = call.option(FILE);
        if (file != null) {
            body.put("definitions", readDefinitions(file));
        } else {
            body.put(FROM, sourceUri(call));
        }
        MigrationReport report =
                printReport(call, send(call, MigrationOperations.CHECK.at().withBody(body)));
        long impossible = count(report, MigrationFinding.IMPOSSIBLE);
        if (impossible > 0) {
            throw CtlException.error(
                    CtlException.DATA_ERROR,
                    (impossible == 1 ? "1 object" : impossible + " objects")
                            + " cannot move: see the result 'not possible' above. Nothing was changed.");
        }
        call.printInfo("Everything can move. Nothing was changed.");
    }

    private static JsonNode readDefinitions(String file) {
        try {
            return ControlClient.JSON.readTree(Files.readAllBytes(Path.of(file)));
        } catch (IOException e) {
            throw CtlException.error(CtlException.DATA_ERROR, Causes.cannotRead(file, e));
        } catch (JacksonException e) {
            throw CtlException.error(CtlException.DATA_ERROR, file + " is not JSON: " + e.getOriginalMessage());
        }
    }

    private static String sourceUri(Invocation call) {
        String from = call.option(FROM);
        if (from == null) {
            throw new UsageException("Error (argument validation): name the HTTP API of the source cluster:"
                    + " --from http://user:password@host:15672");
        }
        return from;
    }

    private static void start(Invocation call) {
        Map<String, Object> body = new LinkedHashMap<>();
        if (call.has(FROM)) {
            body.put(FROM, sourceUri(call));
        }
        String amqp = call.option(AMQP);
        if (amqp != null) {
            body.put(AMQP, List.of(amqp.split(",")));
        }
        MigrationReport report =
                printReport(call, send(call, MigrationOperations.START.at().withBody(body)));
        if (report.test() != null) {
            call.printInfo("The definitions are imported, and all queues are ready to migrate: " + report.test() + ".");
        }
        call.printInfo("Move the consumers now, then the publishers. See 'migrate status'.");
    }

    private static long count(MigrationReport report, String result) {
        return report.findings().stream()
                .filter(finding -> finding.result().equals(result))
                .count();
    }

    /** Prints the findings that need attention and a summary, and returns the parsed report. */
    private static MigrationReport printReport(Invocation call, JsonNode body) {
        MigrationReport report = ControlClient.JSON.treeToValue(body, MigrationReport.class);
        if (call.isJson()) {
            call.print(body);
            return report;
        }
        Listing listing = new Listing(call, List.of("kind", "vhost", "name", "result", "note"));
        Map<String, Integer> countsByKind = new TreeMap<>();
        for (MigrationFinding finding : report.findings()) {
            countsByKind.merge(finding.kind(), 1, Integer::sum);
            if (call.has(ALL) || finding.note() != null) {
                listing.add(Map.of(
                        "kind", toCell(finding.kind()),
                        "vhost", toCell(finding.vhost()),
                        "name", toCell(finding.name()),
                        "result", toCell(finding.result()),
                        "note", toCell(finding.note())));
            }
        }
        listing.printStream();
        String counts = countsByKind.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + entry.getValue())
                .collect(Collectors.joining(", "));
        call.printInfo(
                "Objects checked (" + counts + "): " + quantity(count(report, MigrationFinding.SAME), "stays", "stay")
                        + " the same, " + quantity(count(report, MigrationFinding.DIFFERENT), "differs", "differ")
                        + ", " + count(report, MigrationFinding.IMPOSSIBLE) + " cannot move.");
        if (!report.policyWarning().isEmpty()) {
            call.printInfo("Warning: " + report.policyWarning() + " The notes above say why, and how to prevent it.");
        }
        printEstimate(call, report);
        return report;
    }

    private static void printEstimate(Invocation call, MigrationReport report) {
        if (report.messages() == null && !call.has(FILE)) {
            call.printInfo(
                    "The source cluster has no statistics for some queues. 'migrate status' counts their messages.");
        } else if (report.messages() != null && report.bytes() != null) {
            String freeSpace = report.diskFree() == null
                    ? ""
                    : String.format(
                            Locale.ROOT,
                            "; the node here with the least space has %d MiB free",
                            report.diskFree() / MIB);
            call.printInfo(String.format(
                    Locale.ROOT,
                    "%s queued on the source cluster. That takes %d MiB for each replica%s. The move takes about %s.",
                    quantity(report.messages(), "message is", "messages are"),
                    report.bytes() / MIB,
                    freeSpace,
                    quantity(1 + report.messages() / MESSAGES_PER_SECOND / 60, "minute", "minutes")));
        }
    }

    private static String quantity(long count, String singular, String plural) {
        return count + " " + (count == 1 ? singular : plural);
    }

    private static JsonNode toCell(@Nullable Object value) {
        return ControlClient.JSON.valueToTree(value == null ? "" : value);
    }

    private static void status(Invocation call) {
        JsonNode body = send(call, MigrationOperations.STATUS.at());
        if (call.isJson()) {
            call.print(body);
            return;
        }
        MigrationView view = ControlClient.JSON.treeToValue(body, MigrationView.class);
        call.printInfo(
                view.direction().equals(MigrationView.BACK)
                        ? "Messages go back to " + view.source()
                        : "Messages come from " + view.source());
        if (view.error() != null) {
            call.print("Error: " + view.error());
        }
        view.faults().forEach(error -> call.print("Error: " + error));
        Listing queues = new Listing(
                call, List.of("vhost", "name", "left", "per_second", "seconds_left", "moved", "state", "reason"));
        for (MovingQueue queue : view.queues()) {
            queues.add(Map.of(
                    "vhost", toCell(queue.vhost()),
                    "name", toCell(queue.name()),
                    "left", toCell(Objects.requireNonNullElse(queue.left(), "unknown")),
                    "per_second", toCell(queue.perSecond()),
                    "seconds_left", toCell(queue.secondsLeft()),
                    "moved", toCell(queue.moved()),
                    "state", toCell(queue.state()),
                    "reason", toCell(queue.reason())));
        }
        queues.printStream();
        call.printInfo(view.clients().size() + " clients are still connected to "
                + (view.direction().equals(MigrationView.BACK) ? "this" : "the source") + " cluster"
                + (view.clients().isEmpty() ? "." : ":"));
        Listing clients = new Listing(call, List.of("client", "address", "user", "vhost", "protocol"));
        for (RemainingClient client : view.clients()) {
            clients.add(Map.of(
                    "client", toCell(client.name()),
                    "address", toCell(client.address()),
                    "user", toCell(client.user()),
                    "vhost", toCell(client.vhost()),
                    "protocol", toCell(client.protocol())));
        }
        clients.printStream();
    }

    private static void drain(Invocation call) {
        String pattern = call.args().size() > 1 ? call.arg(1) : ".*";
        send(call, MigrationOperations.DRAIN.at().withBody(Map.of("pattern", pattern)));
        call.printInfo("All messages of queues that match '" + pattern + "' are being drained. See 'migrate status'.");
    }

    private static void reverse(Invocation call) {
        send(call, MigrationOperations.REVERSE.at());
        Response export = call.request(DefinitionOperations.EXPORT.at());
        if (export.isOk()) {
            RabbitMqCompatibility.check(ControlClient.JSON.treeToValue(export.body(), DefinitionsView.class))
                    .forEach(call::warn);
        } else {
            call.warn("cannot check which settings RabbitMQ lacks: " + export.reason());
        }
        call.printInfo(
                "Messages now flow back to the source cluster, as its consumers ask for them. Move the clients back,"
                        + " then 'migrate drain'.");
    }

    private static void finish(Invocation call) {
        String flag = call.has(FORCE) ? FORCE : "ignore-clients";
        JsonNode body = send(call, MigrationOperations.FINISH.at().withFlag(flag, call.has(flag)));
        MigrationReport report = ControlClient.JSON.treeToValue(body, MigrationReport.class);
        for (MigrationFinding finding : report.findings()) {
            if (finding.result().equals(MigrationFinding.IMPOSSIBLE)) {
                String prefix = finding.vhost() == null ? "" : finding.name() + " in vhost " + finding.vhost() + ": ";
                call.print("Error: " + prefix + finding.note());
            }
        }
        String added = count(report, MigrationFinding.DIFFERENT) + " shovels and upstreams added.";
        if (report.doubt() == null) {
            call.printInfo(
                    "The migration is finished, with " + added + " The cluster that was left is empty. Stop it now.");
        } else {
            call.print("The migration is ended, with " + added + " Keep the data of the cluster that was left: "
                    + report.doubt() + ".");
        }
    }
}
