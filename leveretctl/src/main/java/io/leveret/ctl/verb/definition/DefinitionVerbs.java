package io.leveret.ctl.verb.definition;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.Causes;
import io.leveret.model.api.DefinitionOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.json.LenientJson;
import io.leveret.model.json.NotJsonException;
import io.leveret.model.json.StableJson;
import io.leveret.model.view.DefinitionsView;
import io.leveret.model.view.ImportProgress;
import io.leveret.model.view.ImportReport;
import io.leveret.model.view.RabbitMqCompatibility;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Commands that export and import definitions. */
public final class DefinitionVerbs {
    private static final Pattern NO_VHOST = Pattern.compile("(?i)v(?:irtual )?host '([^']*)' does not exist");

    private static final int PROGRESS_INTERVAL_SECONDS = 2;

    /** Smaller imports print no progress, so that their output matches RabbitMQ's even on a slow machine. */
    private static final int MIN_CHANGES_FOR_PROGRESS = 1_000;

    private DefinitionVerbs() {}

    public static List<Verb> all() {
        return List.of(
                Verb.of("export_definitions", Group.DEFINITIONS, "Exports definitions in JSON", DefinitionVerbs::export)
                        .withArguments("<file_path | \"-\">")
                        .withOptions(
                                Option.withValue("--format", "<format>", "Only json is supported"),
                                Option.flag(
                                        "--stable",
                                        "Writes sorted, indented JSON for git, without clients' temporary queues and exchanges"),
                                Option.flag(
                                        "--for-rabbitmq",
                                        "Warns of what RabbitMQ 3.13 refuses, skips or treats differently")),
                Verb.of(
                                "import_definitions",
                                Group.DEFINITIONS,
                                "Imports definitions in JSON",
                                DefinitionVerbs::importFile)
                        .withArguments("[<file_path | \"-\">]", 0, 1)
                        .withOptions(
                                Option.flag("--dry-run", "Reports what the import would do, and changes nothing"),
                                Option.flag("--report", "Reports the result for each object"),
                                Option.ignored("--format", "<format>"),
                                Option.ignored("--skip-if-unchanged", "")));
    }

    private static void export(Invocation call) {
        Path dir = Path.of(call.arg(0)).toAbsolutePath().getParent();
        boolean toStdout = call.arg(0).equals("-");
        if (!toStdout && (dir == null || !Files.isDirectory(dir))) {
            throw UsageException.badArgument("Directory " + dir + " does not exist");
        }
        if (!call.options().getOrDefault("format", "json").equalsIgnoreCase("json")) {
            throw UsageException.badArgument("only the format json is written");
        }
        JsonNode definitions = call.send(DefinitionOperations.EXPORT.at().withFlag("stable", call.has("stable")));
        if (call.has("for-rabbitmq")) {
            RabbitMqCompatibility.check(ControlClient.JSON.treeToValue(definitions, DefinitionsView.class))
                    .forEach(call::warn);
        }
        String text = call.has("stable")
                ? StableJson.format(
                        ControlClient.JSON.treeToValue(definitions, Object.class),
                        ControlClient.JSON::writeValueAsString)
                : definitions.toString();
        if (toStdout) {
            text.lines().forEach(call::print);
            return;
        }
        call.printInfo("Exporting definitions in JSON to a file at \"" + call.arg(0) + "\" ...");
        try {
            Files.writeString(Path.of(call.arg(0)), text);
        } catch (IOException e) {
            throw CtlException.error(CtlException.SOFTWARE, "cannot write " + call.arg(0) + ": " + Causes.describe(e));
        }
    }

    private static void importFile(Invocation call) {
        boolean fromStdin = call.args().isEmpty() || call.arg(0).equals("-");
        if (!fromStdin && !Files.isReadable(Path.of(call.arg(0)))) {
            throw UsageException.badArgument("File " + call.arg(0) + " does not exist");
        }
        call.announce(
                fromStdin
                        ? "Importing definitions in JSON from standard input ..."
                        : "Importing definitions in JSON from a file at \"" + call.arg(0) + "\" ...");
        Call<?> request = DefinitionOperations.IMPORT.at().with(call.has("dry-run") ? "dry-run" : "report", "true");
        Response response = sendWithProgress(call, request.withBody(parse(read(fromStdin ? "-" : call.arg(0)))));
        if (!response.isOk()) {
            Matcher vhost = NO_VHOST.matcher(response.reason());
            if (response.reason().lines().count() == 1 && vhost.find()) {
                throw CtlException.noVhost(vhost.group(1));
            }
            throw CtlException.error(CtlException.UNAVAILABLE, response.reason());
        }
        if (call.isJson()) {
            call.print(response.body().toString());
        } else {
            printReport(call, ControlClient.JSON.treeToValue(response.body(), ImportReport.class));
        }
    }

    static Response sendWithProgress(Invocation call, Call<?> request) {
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "import progress"));
        // If a progress request fails, progress reporting stops, but the import continues.
        Future<?> progressTask = timer.scheduleWithFixedDelay(
                () -> printProgress(call), PROGRESS_INTERVAL_SECONDS, PROGRESS_INTERVAL_SECONDS, TimeUnit.SECONDS);
        try {
            return call.request(request);
        } finally {
            progressTask.cancel(true);
            timer.shutdown();
        }
    }

    private static void printProgress(Invocation call) {
        for (JsonNode json : call.send(PeerOperations.IMPORTS.at())) {
            ImportProgress progress = ControlClient.JSON.treeToValue(json, ImportProgress.class);
            if (progress.total() >= MIN_CHANGES_FOR_PROGRESS
                    && !Thread.currentThread().isInterrupted()) {
                call.printInfo(progress.done() + " of " + progress.total() + " changes are made ...");
            }
        }
    }

    private static void printReport(Invocation call, ImportReport report) {
        List<SettingsChange> effects = Objects.requireNonNullElse(report.effects(), List.of());
        if (call.has("dry-run") || call.has("report")) {
            report.objects().forEach(object -> call.print(object.line()));
            EffectFormatter.ANY_VHOST.lines(effects).forEach(call::print);
            call.print((report.isImported() ? "Imported: " : "Nothing was changed. An import would give: ")
                    + report.summary() + ".");
        } else {
            report.remarks().forEach(call::printInfo);
            EffectFormatter.ANY_VHOST.warnings(effects).forEach(call::warn);
            // Print RabbitMQ's message, which scripts expect, although the import has already completed.
            call.printInfo(
                    "Successfully started definition import. This process is asynchronous and can take some time.");
        }
    }

    /** Reads a file, or standard input for "-". */
    static byte[] read(String path) {
        try {
            return path.equals("-") ? System.in.readAllBytes() : Files.readAllBytes(Path.of(path));
        } catch (IOException e) {
            throw CtlException.error(CtlException.DATA_ERROR, Causes.cannotRead(path, e));
        }
    }

    static Map<?, ?> parse(byte[] file) {
        String error;
        try {
            if (LenientJson.read(file) instanceof Map<?, ?> definitions) {
                return definitions;
            }
            error = "expected an object in braces";
        } catch (NotJsonException e) {
            error = String.valueOf(e.getMessage());
        }
        throw CtlException.error(
                CtlException.DATA_ERROR, "Failed to deserialise input (format: JSON) (error: " + error + ")");
    }
}
