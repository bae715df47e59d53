package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.Causes;
import io.leveret.model.view.MigrationFinding;
import io.leveret.model.view.MigrationReport;
import io.leveret.model.view.MigrationView;
import io.leveret.model.view.MigrationView.MovingQueue;
import io.leveret.model.view.MigrationView.RemainingClient;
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

/** {@code migrate}: moves a running RabbitMQ cluster to this one. */
final class MigrateVerb {
    private static final String FROM = "from";
    private static final String FILE = "file";
    private static final String AMQP = "amqp";
    private static final String ALL = "all";
    private static final String FORCE = "force";
    private static final String PATH = "/migration";
    /** A link moves more in practice. This leaves room for disks and networks that are slow. */
    private static final int MESSAGES_PER_SECOND = 5_000;

    private static final long MIB = 1 << 20;

    private MigrateVerb() {}

    static List<Verb> all() {
        return List.of(Verb.of(
                        "migrate", Group.MIGRATION, "Migrates a running RabbitMQ cluster to this one", MigrateVerb::run)
                .withArguments("(check | start | status | drain [<pattern>] | back | finish)", 1, 2)
                .withOptions(
                        Option.value(
                                "--from",
                                "<uri>",
                                "check, start: the HTTP API of the source cluster, as http://user:password@host:15672. https takes ?cacertfile=, certfile= and keyfile="),
                        Option.value(
                                "--file", "<definitions>", "check: an exported definitions file in place of --from"),
                        Option.value("--amqp", "<uri,...>", "start: the AMQP URIs of the source cluster"),
                        Option.flag("--all", "check, start: also lists the objects that need no attention"),
                        Option.flag(
                                "--ignore-clients",
                                "finish: finishes although clients remain, but only if no message does"),
                        Option.flag("--force", "finish: abandons the migration, even if messages remain")));
    }

    private static void run(Invocation call) {
        switch (call.argument(0)) {
            case "check" -> check(call);
            case "start" -> start(call);
            case "status" -> status(call);
            case "drain" -> drain(call);
            case "back" -> back(call);
            case "finish" -> finish(call);
            default ->
                throw new UsageException("Error (argument validation): migrate has no step '" + call.argument(0)
                        + "'. The steps are check, start, status, drain, back and finish");
        }
    }

    /** A missing migration has a reason of its own. */
    private static NodeResponse accepted(NodeResponse answer) {
        if (answer.isMissing()) {
            throw CtlException.error(CtlException.DATA, answer.reason());
        }
        return ControlClient.accepted(answer);
    }

    private static void check(Invocation call) {
        Map<String, Object> body = new LinkedHashMap<>();
        String file = call.option(FILE);
        if (file != null) {
            body.put("definitions", read(file));
        } else {
            body.put(FROM, from(call));
        }
        NodeResponse answer = call.client().ask("POST", PATH + "/check", body);
        MigrationReport report = report(call, accepted(answer));
        long impossible = count(report, MigrationFinding.IMPOSSIBLE);
        if (impossible > 0) {
            throw CtlException.error(
                    CtlException.DATA,
                    (impossible == 1 ? "1 object" : impossible + " objects")
                            + " cannot move: see the result 'not possible' above. Nothing was changed.");
        }
        call.say("Everything can move. Nothing was changed.");
    }

    private static JsonNode read(String file) {
        try {
            return ControlClient.JSON.readTree(Files.readAllBytes(Path.of(file)));
        } catch (IOException e) {
            throw CtlException.error(CtlException.DATA, Causes.cannotRead(file, e));
        } catch (JacksonException e) {
            throw CtlException.error(CtlException.DATA, file + " is not JSON: " + e.getOriginalMessage());
        }
    }

    private static String from(Invocation call) {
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
            body.put(FROM, from(call));
        }
        String amqp = call.option(AMQP);
        if (amqp != null) {
            body.put(AMQP, List.of(amqp.split(",")));
        }
        NodeResponse answer = call.client().ask("POST", PATH, body);
        MigrationReport report = report(call, accepted(answer));
        if (report.test() != null) {
            call.say("The definitions are imported, and all queues are ready to migrate: " + report.test() + ".");
        }
        call.say("Move the consumers now, then the publishers. See 'migrate status'.");
    }

    private static long count(MigrationReport report, String result) {
        return report.findings().stream()
                .filter(each -> each.result().equals(result))
                .count();
    }

    /** Prints what needs attention, and a summary. */
    private static MigrationReport report(Invocation call, NodeResponse answer) {
        MigrationReport report = ControlClient.JSON.treeToValue(answer.body(), MigrationReport.class);
        if (call.isJson()) {
            call.print(answer.body());
            return report;
        }
        Listing listing = new Listing(call, List.of("kind", "vhost", "name", "result", "note"));
        Map<String, Integer> kinds = new TreeMap<>();
        for (MigrationFinding each : report.findings()) {
            kinds.merge(each.kind(), 1, Integer::sum);
            if (call.has(ALL) || each.note() != null) {
                listing.add(Map.of(
                        "kind", text(each.kind()),
                        "vhost", text(each.vhost()),
                        "name", text(each.name()),
                        "result", text(each.result()),
                        "note", text(each.note())));
            }
        }
        listing.printStream();
        String counts = kinds.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue())
                .collect(Collectors.joining(", "));
        call.say("Objects checked (" + counts + "): " + count(report, MigrationFinding.SAME) + " stay the same, "
                + count(report, MigrationFinding.DIFFERENT) + " differ, "
                + count(report, MigrationFinding.IMPOSSIBLE) + " cannot move.");
        if (!report.policyWarning().isEmpty()) {
            call.say("Warning: " + report.policyWarning() + " The notes above say why, and how to prevent it.");
        }
        estimate(call, report);
        return report;
    }

    private static void estimate(Invocation call, MigrationReport report) {
        if (report.messages() == null && !call.has(FILE)) {
            call.say("The source cluster has no statistics for some queues. 'migrate status' counts their messages.");
        } else if (report.messages() != null && report.bytes() != null) {
            String free = report.diskFree() == null
                    ? ""
                    : String.format(
                            Locale.ROOT,
                            "; the node here with the least space has %d MiB free",
                            report.diskFree() / MIB);
            call.say(String.format(
                    Locale.ROOT,
                    "%d messages are queued on the source cluster. They take %d MiB for each replica%s. To move them takes about %d minutes.",
                    report.messages(),
                    report.bytes() / MIB,
                    free,
                    1 + report.messages() / MESSAGES_PER_SECOND / 60));
        }
    }

    private static JsonNode text(@Nullable Object value) {
        return ControlClient.JSON.valueToTree(value == null ? "" : value);
    }

    private static void status(Invocation call) {
        JsonNode body = accepted(call.client().ask("GET", PATH, null)).body();
        if (call.isJson()) {
            call.print(body);
            return;
        }
        MigrationView view = ControlClient.JSON.treeToValue(body, MigrationView.class);
        call.say(
                view.direction().equals(MigrationView.BACK)
                        ? "Messages go back to " + view.source()
                        : "Messages come from " + view.source());
        if (view.error() != null) {
            call.print("Error: " + view.error());
        }
        view.faults().forEach(each -> call.print("Error: " + each));
        Listing queues = new Listing(
                call, List.of("vhost", "name", "left", "per_second", "seconds_left", "moved", "state", "reason"));
        for (MovingQueue each : view.queues()) {
            queues.add(Map.of(
                    "vhost", text(each.vhost()),
                    "name", text(each.name()),
                    "left", text(Objects.requireNonNullElse(each.left(), "unknown")),
                    "per_second", text(each.perSecond()),
                    "seconds_left", text(each.secondsLeft()),
                    "moved", text(each.moved()),
                    "state", text(each.state()),
                    "reason", text(each.reason())));
        }
        queues.printStream();
        call.say(view.clients().size() + " clients are still connected to "
                + (view.direction().equals(MigrationView.BACK) ? "this" : "the source") + " cluster"
                + (view.clients().isEmpty() ? "." : ":"));
        Listing clients = new Listing(call, List.of("client", "address", "user", "vhost", "protocol"));
        for (RemainingClient each : view.clients()) {
            clients.add(Map.of(
                    "client", text(each.name()),
                    "address", text(each.address()),
                    "user", text(each.user()),
                    "vhost", text(each.vhost()),
                    "protocol", text(each.protocol())));
        }
        clients.printStream();
    }

    private static void drain(Invocation call) {
        String pattern = call.arguments().size() > 1 ? call.argument(1) : ".*";
        accepted(call.client().ask("POST", PATH + "/drain", Map.of("pattern", pattern)));
        call.say("All messages of queues that match '" + pattern + "' are being drained. See 'migrate status'.");
    }

    private static void back(Invocation call) {
        accepted(call.client().ask("POST", PATH + "/back", null));
        call.say("Messages now flow back to the source cluster, as its consumers ask for them. Move the clients back,"
                + " then 'migrate drain'.");
    }

    private static void finish(Invocation call) {
        String query = call.has(FORCE) ? "?force=true" : call.has("ignore-clients") ? "?ignore-clients=true" : "";
        NodeResponse answer = accepted(call.client().ask("DELETE", PATH + query, null));
        MigrationReport report = ControlClient.JSON.treeToValue(answer.body(), MigrationReport.class);
        for (MigrationFinding each : report.findings()) {
            if (each.result().equals(MigrationFinding.IMPOSSIBLE)) {
                String what = each.vhost() == null ? "" : each.name() + " in vhost " + each.vhost() + ": ";
                call.print("Error: " + what + each.note());
            }
        }
        String added = count(report, MigrationFinding.DIFFERENT) + " shovels and upstreams added.";
        if (report.doubt() == null) {
            call.say("The migration is finished, with " + added + " The cluster that was left is empty. Stop it now.");
        } else {
            call.print("The migration is ended, with " + added + " Keep the data of the cluster that was left: "
                    + report.doubt() + ".");
        }
    }
}
