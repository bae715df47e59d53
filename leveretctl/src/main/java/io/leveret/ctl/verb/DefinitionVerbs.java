package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.Causes;
import io.leveret.model.json.LenientJson;
import io.leveret.model.json.NotJsonException;
import io.leveret.model.view.ImportProgress;
import io.leveret.model.view.ImportReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Commands that export and import definitions. */
final class DefinitionVerbs {
    private static final Pattern NO_VHOST = Pattern.compile("(?i)v(?:irtual )?host '([^']*)' does not exist");

    private static final int PROGRESS_INTERVAL_SECONDS = 2;

    /** Smaller imports print no progress, so that their output matches RabbitMQ's even on a slow machine. */
    private static final int MIN_CHANGES_FOR_PROGRESS = 1_000;

    private DefinitionVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of("export_definitions", Group.DEFINITIONS, "Exports definitions in JSON", DefinitionVerbs::export)
                        .withArguments("<file_path | \"-\">")
                        .withOptions(Option.withValue("--format", "<format>", "Only json is supported")),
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

    private static void export(Invocation invocation) {
        Path directory = Path.of(invocation.argument(0)).toAbsolutePath().getParent();
        boolean toStdout = invocation.argument(0).equals("-");
        if (!toStdout && (directory == null || !Files.isDirectory(directory))) {
            throw UsageException.badArgument("Directory " + directory + " does not exist");
        }
        if (!invocation.options().getOrDefault("format", "json").equalsIgnoreCase("json")) {
            throw UsageException.badArgument("only the format json is written");
        }
        JsonNode definitions = invocation.client().get("/definitions");
        if (toStdout) {
            invocation.print(definitions.toString());
            return;
        }
        invocation.printInfo("Exporting definitions in JSON to a file at \"" + invocation.argument(0) + "\" ...");
        try {
            Files.writeString(Path.of(invocation.argument(0)), definitions.toString());
        } catch (IOException e) {
            throw CtlException.error(
                    CtlException.SOFTWARE, "cannot write " + invocation.argument(0) + ": " + Causes.describe(e));
        }
    }

    private static void importFile(Invocation invocation) {
        boolean fromStdin =
                invocation.arguments().isEmpty() || invocation.argument(0).equals("-");
        if (!fromStdin && !Files.isReadable(Path.of(invocation.argument(0)))) {
            throw UsageException.badArgument("File " + invocation.argument(0) + " does not exist");
        }
        invocation.announce(
                fromStdin
                        ? "Importing definitions in JSON from standard input ..."
                        : "Importing definitions in JSON from a file at \"" + invocation.argument(0) + "\" ...");
        String path = invocation.has("dry-run") ? "/definitions?dry-run=true" : "/definitions?report=true";
        NodeResponse response = sendWithProgress(invocation, path, read(invocation, fromStdin));
        if (!response.isOk()) {
            Matcher vhost = NO_VHOST.matcher(response.reason());
            if (response.reason().lines().count() == 1 && vhost.find()) {
                throw CtlException.noVhost(vhost.group(1));
            }
            throw CtlException.error(CtlException.UNAVAILABLE, response.reason());
        }
        if (invocation.isJson()) {
            invocation.print(response.body().toString());
        } else {
            printReport(invocation, ControlClient.JSON.treeToValue(response.body(), ImportReport.class));
        }
    }

    private static NodeResponse sendWithProgress(Invocation invocation, String path, Map<?, ?> definitions) {
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "import progress"));
        // A failed progress request stops only the progress reports.
        Future<?> progressTask = timer.scheduleWithFixedDelay(
                () -> printProgress(invocation),
                PROGRESS_INTERVAL_SECONDS,
                PROGRESS_INTERVAL_SECONDS,
                TimeUnit.SECONDS);
        try {
            return invocation.request("POST", path, definitions);
        } finally {
            progressTask.cancel(true);
            timer.shutdown();
        }
    }

    private static void printProgress(Invocation invocation) {
        for (JsonNode element : invocation.client().get("/node/imports")) {
            ImportProgress progress = ControlClient.JSON.treeToValue(element, ImportProgress.class);
            if (progress.total() >= MIN_CHANGES_FOR_PROGRESS
                    && !Thread.currentThread().isInterrupted()) {
                invocation.printInfo(progress.done() + " of " + progress.total() + " changes are made ...");
            }
        }
    }

    private static void printReport(Invocation invocation, ImportReport report) {
        if (invocation.has("dry-run") || invocation.has("report")) {
            report.objects().forEach(object -> invocation.print(object.line()));
            invocation.print((report.isImported() ? "Imported: " : "Nothing was changed. An import would give: ")
                    + report.summary() + ".");
        } else {
            report.remarks().forEach(invocation::printInfo);
            // Scripts expect this message from RabbitMQ, although the import has already completed.
            invocation.printInfo(
                    "Successfully started definition import. This process is asynchronous and can take some time.");
        }
    }

    private static Map<?, ?> read(Invocation invocation, boolean fromStdin) {
        String error;
        try {
            byte[] file = fromStdin ? System.in.readAllBytes() : Files.readAllBytes(Path.of(invocation.argument(0)));
            if (LenientJson.read(file) instanceof Map<?, ?> definitions) {
                return definitions;
            }
            error = "expected an object in braces";
        } catch (IOException | NotJsonException e) {
            error = String.valueOf(e.getMessage());
        }
        throw CtlException.error(
                CtlException.DATA_ERROR, "Failed to deserialise input (format: JSON) (error: " + error + ")");
    }
}
